// Package volume has what three packages share that look after the data of a single-node Chroma: prepare works while
// the server is stopped, keeper while it runs, and snapshot on a copy. docs/development/agent.md has the design.
//
// chroma.sqlite3 has the records and a log of all writes, and survives a power failure. The vector index of each
// collection does not: Chroma never syncs its files. If the log is complete, a damaged index can be built again. So the
// agent keeps the log. It merges old entries to keep the log small, and uses the others to go back in time.
//
// After the agent has run, the server returns everything that it would have returned without it. An index is taken away
// only for a better one, or if the server cannot use it. Files of an unknown format stay.
package volume
