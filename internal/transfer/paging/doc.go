// Package paging lists all items of a server that has only pages by offset, while clients change the list.
//
// In distributed Chroma, a compaction shuffles the records that it indexes, so the pages of a listing can miss some. The package therefore
// lists again until it has a proof. Without writes, as in a fork, the proof is the count. With writes, no compaction may have moved a
// record that is older than the listing. Each frontend caches for two seconds what is indexed, so a large listing waits that long before
// its pages, and with writes also after them. TestDistributedServersReorder shows the loss without that proof.
package paging
