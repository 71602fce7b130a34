// Package overlap keeps the requests to one collection apart where Chroma lacks a lock.
//
// A single node first reads the IDs that match from SQLite, and then looks each one up in the vector index. A write
// changes SQLite first, and then the index. No lock covers both steps, so a read can miss an ID that was deleted or
// added in between. SQLite's WAL mode makes that likely, because a write no longer waits for the running reads.
// The read can also succeed with a wrong record: Chroma reads the contents last, when the record can be deleted, or no
// longer match the filter.
//
// The first write sets the dimension of a collection. If two such writes run together with different dimensions, Chroma
// accepts both, and cuts the longer vectors.
//
// So the proxy sends one write at a time to a collection without a dimension.
//
// # Repeated reads
//
// The proxy sends a read again if a write to its collection ran meanwhile, and the read has failed or returns a record that such a write
// has changed. SQLite has the number of each record's last write, so that takes one lookup for each ID. Without a write, a failed read
// would fail again. During the second attempt, the writes to that collection wait, so it succeeds however many writes there are. A read
// whose body does not fit into memory waits for its turn before its only attempt. The gateway repeats no such read, because only the proxy
// sees all writes.
//
// These fixes would need no proxy, but do more harm:
//
//   - SQLite's rollback journal: a backup stops all writes, and a power failure can undo the last transaction.
//   - SQLite's shared cache, through sqlitedb.url: the failures end, but each read waits for the reads of all other tenants.
//   - A trigger: it cannot see the readers, so it cannot wait for them.
package overlap
