// Package applications runs the code of other projects through the gateway and the agent: Python applications,
// a page in a browser, and Chroma's own tests. It also tests copies. make applications-test runs it.
package applications
