package profile

// largestPull from the log is the largest message that gRPC can frame. A pull has 1,000 entries, and Chroma's default
// is that of one write, so two writes could make a collection unreadable. Fewer entries would slow down each read: the
// log decodes a whole file for each pull.
const largestPull int64 = 1<<32 - 1

const (
	// versionsWithGarbage is one more than the collector keeps.
	versionsWithGarbage = 3
	// graceSeconds of a deleted collection, instead of a day. Meanwhile, each run reads it and all its relatives, and
	// each backup leaves a deleted fork of each collection. Chroma has no call that undoes a deletion.
	graceSeconds = 300
	// collectionsInRun fit into the sysdb's answer of 4 MiB, also with long names. A larger answer stops the collector.
	collectionsInRun = 2500
)

// editGarbageCollector lets it read only the collections that have garbage, so that idle ones displace no deleted one.
// Its root_cache_config would not help: the collector reads around this cache.
func editGarbageCollector(section tree) {
	section.set("enable_log_gc_for_tenant_threshold", lastTenant)
	section.set("filter_min_versions_if_alive", versionsWithGarbage)
	section.set("collection_soft_delete_grace_period_seconds", graceSeconds)
	section.set("max_collections_to_gc", collectionsInRun)
}

// Backlog returns how many bytes of large records each writer lets wait in a collection, for these limits of memory.
// A compactor needs about 32 bytes for each character of a document, so two frontends leave it a third for its caches.
// The others have several copies for each read.
func Backlog(compactor, query, log int64) int64 { return min(compactor/96, query/16, log/16) }
