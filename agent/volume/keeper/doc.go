// Package keeper works on a volume while the server runs. It keeps and compacts the log, notices a stalled or restarted
// server, and describes the data. It never writes a vector index.
//
// # A stalled server
//
// Chroma stops all writes at an entry of its log that it cannot apply. Before the next start, the agent removes a chroma:document that is
// no text, and drops the write of a record with more than 5,461 keys or list items. It notices no such stall in an unknown format.
//
// A write lock that stays taken, and a server that hangs, count as stalls too. The agent treats both as faults.
//
// # A killed server
//
// After a kill, the kubelet restarts only the server's container, so prepare does not run. The next server can finish a torn index with
// wrong vectors. So watch counts the server's starts every five seconds, and suspects each index that is unfinished or was written since
// the last count. It reports ServerStalled, and the function replaces the Pod.
//
//   - With an incomplete log, wrong vectors can stay. Only the next Pod warns of them.
//   - If the Pod has no container report, the function does not learn of the kill.
//   - watch suspects nothing while the state is NotChecked or DatabaseDamaged. On NFS, it needs the clocks of the Node and the storage to
//     agree.
package keeper
