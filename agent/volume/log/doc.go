// Package log compacts the log of writes, completes its entries, and goes back in time with it.
//
// # Compaction
//
// Beside the running server, the agent replaces the old entries of each record by one entry with the whole record, and removes the entries
// of deleted records. The same transaction moves the start of the history. So a power failure or a backup can come at any time.
//
// A quiet collection keeps its last writes, up to its sync_threshold, because Chroma reads them again at its next start. A record with
// more than 2 MiB of document and metadata is merged only while the server is stopped: by compact, or on a full volume. The agent compacts
// nothing while the log is incomplete, or for an unknown version. Its temporary file has about 70 bytes for each record.
package log
