// Package applications tests Python applications with limited tokens, through the gateway and the agent. make applications-test runs it.
package applications
