// Package sizing estimates what a single-node server needs when it has loaded all indexes. The server loads an index at
// the first request to its collection, and keeps it. It also estimates the compactors of distributed Chroma.
//
// # The memory of a compactor
//
// SPANN stores each vector in up to eight posting lists, and a few hundred writes touch nearly all blocks of these lists. A compaction
// keeps each changed block in memory until it has committed all of them. The same holds for the index of the documents. So the memory
// follows the size of the collection, and adds up over the collections that are compacted at the same time. A backup's fork is one of
// them. The profile limits the caches. These further settings of Chroma would bound the rest only at too high a price:
//
//   - max_compaction_size: a smaller compaction still touches nearly all blocks, and indexing gets slower.
//   - max_concurrent_jobs: it bounds only the sum. One large collection would delay all others for minutes.
//   - shard_size: it bounds one collection, but changes the stored segments, and Chroma's chart never sets it. Each page of a listing then
//     reads all earlier records of each shard.
package sizing
