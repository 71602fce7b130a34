// Package twin sends the same traffic to Chroma alone and to Chroma with the built agent, and compares what the clients
// get and what the processes use.
package twin
