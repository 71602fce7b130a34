// Package intake decides which writes distributed Chroma can index. Chroma itself acknowledges the others too.
//
// # The backlog
//
// Each proxy, copy and restore lets 16 MiB of large records wait in a collection. That is the least of 1/96 of the compactor's memory
// limit, and 1/16 of the limits of the query service and the log. A write counts if its records have on average more than about 3 KB
// without their vectors.
//
// The proxy reads its limit from a file in the frontend's ConfigMap, so new limits of other components restart no frontend. It measures a
// write on its way to the frontend, and keeps back only the last bytes until it has decided. After 90 seconds, one write may exceed the
// limit, because only a write starts a compaction after the loss of a log.
//
// A copy or a restore also limits the number of writes. After each 5,000 records, it waits while more than 15,000 are not indexed. If that
// lasts for ten minutes, it stops waiting for this collection.
package intake
