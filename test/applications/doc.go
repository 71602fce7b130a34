// Package applications tests Python applications with limited tokens, through the gateway and the agent, and on copies.
// make applications-test runs it.
package applications
