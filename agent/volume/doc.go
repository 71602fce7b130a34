// Package volume looks after the data of a single-node Chroma: it prepares a volume for the next server, keeps the log beside a running one,
// and copies the data. docs/development/agent.md has the design.
//
// chroma.sqlite3 has the records and a log of all writes, and survives a power failure. The vector index of each collection does not: Chroma
// never syncs its files. If the log is complete, a damaged index can be built again. So this package keeps the log. It merges old entries to
// keep the log small, and uses the others to go back in time.
//
// After this package has run, the server returns everything that it would have returned without it. An index is taken away only for a better
// one, or if the server cannot use it. Files of an unknown format stay. Every step can be interrupted and repeated.
package volume
