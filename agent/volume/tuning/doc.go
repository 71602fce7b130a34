// Package tuning gives Chroma's database the indexes that it lacks, and parks its unused full-text index. No answer changes, because each
// statement has its own order.
//
// Avoid plans with a lookup for each record, like a skip-scan: a lookup costs ten times as much in Chroma's server as in the sqlite3
// shell. A stored volume can have statistics that change the plans of the agent. So check the plan of a new query on embeddings with them,
// as TestAgentUsesIndex does. A larger page cache does not help.
//
// fulltext.go parks the full-text index: embedding_fulltext_search becomes an ordinary table with the same rows. That takes one short
// transaction at any size. Each start then deletes the old words for up to 5 s, and an erasure deletes all of them. Code that writes
// documents must work with both forms, so use chromadb.Tables.
//
// Before you add a format to IsTunable, check in its source that no statement reads the full-text index with MATCH, or with LIKE without
// ESCAPE. Then run make bench BENCH=requests CHROMA=<version>.
//
// The larger costs of an import are in Chroma, and the agent leaves them alone:
//
//   - Inserting the vectors takes more than half of the time with large batches, and grows with the collection. Another ef_construction
//     would change the answers.
//   - Each write reads the log back to the last save of the index, which is up to 1,000 entries. That slows down small batches. With a
//     later position in the log, a crash would lose vectors.
//   - Each save of the index writes all IDs again. Clients can see sync_threshold.
//   - The SQL index of the metadata also has each document. Chroma's filters by a string cannot use an index that leaves out the
//     documents.
//
// Pages of 8 or 16 KiB make the files about 15 % smaller, but each small write then costs more space in the WAL.
package tuning
