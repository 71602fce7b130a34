package profile

import (
	"cmp"
	"encoding/json"
	"net"
	"net/url"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"
)

// A Section is the key under which a component reads its settings in Chroma's config file.
type Section string

// The sections. The frontend has a file of its own, without sections.
const (
	Frontend         Section = ""
	Query            Section = "query_service"
	Compaction       Section = "compaction_service"
	Log              Section = "log_service"
	GarbageCollector Section = "garbage_collector"
	WorkQueue        Section = "work_queue_service"
	FnConsumer       Section = "fn_consumer_service"
)

const (
	// nowhere is the collector of a component that must export nothing. It is the discard port of its own Pod.
	nowhere = "http://127.0.0.1:9"
	// lastTenant sorts after every name. Chroma collects the logs only of the tenants up to this one.
	lastTenant = "\U0010FFFF"
	// shutdownSeconds lets the other components read the new MemberList before a stopping Pod refuses them.
	shutdownSeconds = 10
)

// A Config is a config file of the chart, decoded. It never changes.
type Config struct{ encoded map[Section]json.RawMessage }

// ParseConfig decodes a file that is compiled in.
func ParseConfig(text string) Config {
	whole, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		panic(err)
	}
	config := Config{encoded: map[Section]json.RawMessage{}}
	if err := json.Unmarshal(whole, &config.encoded); err != nil {
		panic(err)
	}
	config.encoded[Frontend] = whole
	return config
}

// Config returns the file of a component, with only its own section. It is JSON, which quotes each placeholder.
func (p Production) Config(chart Config, section Section, memory resource.Quantity) string {
	var own tree
	decoder := json.NewDecoder(strings.NewReader(string(chart.encoded[section])))
	decoder.UseNumber()
	_ = decoder.Decode(&own) // ParseConfig has encoded it.

	file := tree{string(section): own}
	collector := cmp.Or(p.Collector, nowhere)
	share := func(percent int64) int64 { return max(1, memory.Value()/mebibyte*percent/100) }
	switch section {
	case Frontend:
		file = own
		p.editFrontend(own)
	case Log:
		own.set("max_encoding_message_size", largestPull)
		own.set("opentelemetry.endpoint", collector)
		own.set("opentelemetry.filters", nil)
		own.set("cache.memory.capacity", share(15)*mebibyte)
		own.set("grpc_shutdown_grace_period_seconds", shutdownSeconds)
	case Query:
		own.set("log.grpc.max_decoding_message_size", largestPull)
		editIndexCaches(own, share(25), share(10))
		const disk = "blockfile_provider.arrow.block_manager_config.block_cache_config.disk."
		own.set(disk+"dir", cachePath+"blocks")
		own.set(disk+"mem", share(25))
		own.set(disk+"shards", shardsFor(share(25)))
		own.set(disk+"disk", p.diskCache(memory))
		own.set(disk+"file_size", 64)
		own.set(disk+"buffer_pool", 64)
		own.set("fragment_fetcher_cache.memory.capacity", share(5)*mebibyte)
		own.set("grpc_shutdown_grace_period_seconds", shutdownSeconds)
	case Compaction, FnConsumer:
		own.set("log.grpc.max_decoding_message_size", largestPull)
		editIndexCaches(own, share(15), share(10))
		own.setCache("blockfile_provider.arrow.block_manager_config.block_cache_config.lru", share(15))
	case GarbageCollector:
		editGarbageCollector(own)
	case WorkQueue:
	}
	if own["otel_endpoint"] != nil {
		own.set("otel_endpoint", collector)
		own.set("otel_filters", nil)
	}
	text, _ := json.MarshalIndent(file, "", "  ") //nolint:errchkjson // It was decoded from JSON.
	return string(text) + "\n"
}

func (p Production) editFrontend(file tree) {
	limit := cmp.Or(p.MaxRequests, DefaultMaxRequests)
	file.set("scorecard", []tree{
		{"patterns": []string{"op:read", "collection:*"}, "score": limit},
		{"patterns": []string{"op:write", "collection:*"}, "score": limit},
	})
	file.set("circuit_breaker.requests", max(1000, 4*limit))
	// The frontend stores nothing, but creates an empty database here.
	file.set("persist_path", cachePath+"frontend")
	// These tiers reserve the first four query services for a tenant of Chroma's developers.
	file.set("executor.distributed.tiers", nil)
	file.set("open_telemetry.endpoint", p.Collector)
	file.set("open_telemetry.filters", nil)
	if p.Collector == "" {
		file.set("open_telemetry", nil)
		file.set("stdout_tracing", true)
	}
}

func editIndexCaches(section tree, hnsw, usearch int64) {
	section.set("hnsw_provider.hnsw_temporary_path", cachePath+"hnsw")
	section.setCache("hnsw_provider.hnsw_cache_config.memory", hnsw)
	section.setCache("spann_provider.usearch_provider.cache_config.memory", usearch)
}

// shardsFor returns the number of shards for a cache with a size in MiB. Each shard gets an equal part, and keeps one
// entry even if that is larger. So a part must be large enough for several blocks of 8 MiB.
func shardsFor(size int64) int64 { return min(max(1, size/64), 64) }

// hostOf returns the host and port of a collector.
func hostOf(collector string) string {
	address, err := url.Parse(collector)
	if err != nil {
		return ""
	}
	return net.JoinHostPort(address.Hostname(), cmp.Or(address.Port(), "80"))
}

// A tree is a decoded object of a config file.
type tree map[string]any

// set a value at a path with dots. Nil removes it. All keys but the last must exist.
func (t tree) set(path string, value any) {
	key, rest, nested := strings.Cut(path, ".")
	switch {
	case nested:
		tree(t[key].(map[string]any)).set(rest, value) //nolint:forcetypeassert // A test edits the files of all versions.
	case value == nil:
		delete(t, key)
	default:
		t[key] = value
	}
}

// setCache sets the size of a cache whose entries Chroma weighs in MiB.
func (t tree) setCache(path string, size int64) {
	t.set(path+".capacity", size)
	t.set(path+".shards", shardsFor(size))
}
