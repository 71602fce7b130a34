// Package repair checks the indexes and the log of a stopped server, completes the log, and builds damaged indexes again.
//
// # What it repairs
//
//   - If the agent finds a damaged index, it builds a new one from the log, and from the vectors that only the damaged index has.
//   - If the agent finds vectors that are nowhere, it reports IndexDamaged, and keeps a replaced index as *.damaged until the collection
//     has all vectors again.
//   - If the agent finds IDs of another time or collection, and a log that lacks vectors, it reports IndexDamaged, and takes no vectors.
//   - If the agent finds indexes without their database, or older than a database that does not know them, it renames them to lost-*, and
//     keeps them until their database returns.
//   - If the agent finds files of an unknown format, it leaves them unchanged, and reports NotChecked.
//
// Without the log, nothing shows whether a vector in an index is old or torn. So the agent stores a warning before it takes such a vector.
// The warning survives errors and kills, and ends with the first Pod that starts a server.
//
// A cosine index has the lengths of its vectors in length.bin. The agent marks a lost length with a negative number, so that IndexDamaged
// lasts until a client upserts the record.
//
// The server is down during the check. So the agent compares only the sizes, times and headers of the files if they must have all writes:
//
//   - after a restart on the same node, whose page cache has them
//   - after an orderly stop, because watch then syncs the indexes and notes a digest of their files. It gives up after 15 s.
//
// Otherwise, and after kubectl chroma repair, the agent compares every vector.
//
// # Changed settings of Chroma 0.x
//
// If a client changes an HNSW setting of a collection that Chroma 0.x created, Chroma uses l2 from its next start on. The proxy refuses
// that change, but a volume can come from a server without the proxy. A cosine index has normalized vectors, and the server then returns
// these. The agent keeps such an index, because a new one would not bring the distance back. The written vectors stay in a complete log,
// so a restore or compact builds a new index from them.
//
// # Emptied collections
//
// Deleted records stay in Chroma's index. After a client deletes all records and adds new ones, a search can end among the deleted ones.
// Chroma also writes an updated vector to the disk only if such a search finds another record. Otherwise the old vector returns after a
// restart.
//
// So each new Pod compares every vector of the indexes with deleted records, or with only one record. It builds an index again if a vector
// is old, if a search can begin where no link leads to a record, or if more than 2 % of the records are unreachable.
//
// To keep a drain short, these checks have a budget of about 100,000 vectors with 384 dimensions, and begin with the smallest collection.
// The faults therefore remain beyond the budget, and until the next Pod. They also remain without room for a new index, or if the log
// lacks the writes.
package repair
