package agent

import (
	"io"
	"net/http"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestMetricsNeedNoToken(t *testing.T) {
	skip.Below(t, level.Merge)
	folder := t.TempDir()
	prepare(t, folder, version)
	running := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
	chroma := client.New(running.URL)
	collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
	if err != nil {
		t.Fatal(err)
	}
	add(t, chroma, collection.ID, 0, 500)
	// A deleted collection leaves free pages.
	deleted, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "deleted"})
	if err != nil {
		t.Fatal(err)
	}
	add(t, chroma, deleted.ID, 0, 500)
	if err := chroma.DeleteCollection(t.Context(), "deleted"); err != nil {
		t.Fatal(err)
	}
	server.StopClean(t, running)
	prepare(t, folder, version)
	proxy := server.FreeAddress(t)
	url, stop := watch(t, folder, "--tokens="+t.TempDir(), "--proxy="+proxy)
	defer stop()
	running = server.Start(t, server.Require(t, version), server.Options{Volume: folder})
	defer server.StopClean(t, running)
	if _, err := client.New("http://" + proxy).Collections(t.Context()); err == nil {
		t.Error("want the proxy to refuse a request without a token")
	}
	want := `# HELP chroma_client_requests_total Number of requests, by the name of the token and by read or write.
# TYPE chroma_client_requests_total counter
chroma_client_requests_total{client="(none)",kind="read"} 1
# HELP chroma_collections Number of collections.
# TYPE chroma_collections gauge
chroma_collections 1
# HELP chroma_compact_reclaimable_bytes Estimate of the space that kubectl chroma compact would free.
# TYPE chroma_compact_reclaimable_bytes gauge
chroma_compact_reclaimable_bytes N
# HELP chroma_compact_required_bytes Estimate of the free space that kubectl chroma compact needs.
# TYPE chroma_compact_required_bytes gauge
chroma_compact_required_bytes N
# HELP chroma_database_free_bytes Free pages of the database. The log can use them, the indexes cannot.
# TYPE chroma_database_free_bytes gauge
chroma_database_free_bytes N
# HELP chroma_deleted_index_memory_bytes Estimate of the memory that deleted collections still hold.
# TYPE chroma_deleted_index_memory_bytes gauge
chroma_deleted_index_memory_bytes 0
# HELP chroma_filtered_searches_total Number of searches with a filter, by who has answered: agent or server.
# TYPE chroma_filtered_searches_total counter
chroma_filtered_searches_total{by="agent"} 0
chroma_filtered_searches_total{by="server"} 0
# HELP chroma_history_shortened Whether the agent has shortened the history for lack of space.
# TYPE chroma_history_shortened gauge
chroma_history_shortened 0
# HELP chroma_history_start_timestamp_seconds First second that a backup could restore now.
# TYPE chroma_history_start_timestamp_seconds gauge
chroma_history_start_timestamp_seconds N
# HELP chroma_index_memory_bytes Estimate of the memory that the server needs for all indexes.
# TYPE chroma_index_memory_bytes gauge
chroma_index_memory_bytes N
# HELP chroma_info Version of the server.
# TYPE chroma_info gauge
chroma_info{product="chroma",version="1.5.9"} 1
# HELP chroma_last_check_timestamp_seconds When the agent last checked the data.
# TYPE chroma_last_check_timestamp_seconds gauge
chroma_last_check_timestamp_seconds N
# HELP chroma_log_compaction_enabled Whether the agent compacts the log.
# TYPE chroma_log_compaction_enabled gauge
chroma_log_compaction_enabled 1
# HELP chroma_log_size_bytes Space that Chroma's write-ahead log uses.
# TYPE chroma_log_size_bytes gauge
chroma_log_size_bytes N
# HELP chroma_records Number of records in all collections.
# TYPE chroma_records gauge
chroma_records 500
# HELP chroma_request_duration_seconds Duration of the requests of clients, by operation and HTTP status.
# TYPE chroma_request_duration_seconds histogram
chroma_request_duration_seconds_count{operation="list_collections",status="401"} 1
# HELP chroma_server_fault Whether the agent refuses all writes for this cause.
# TYPE chroma_server_fault gauge
chroma_server_fault{cause="DiskError"} 0
chroma_server_fault{cause="DiskFull"} 0
chroma_server_fault{cause="NoAnswer"} 0
chroma_server_fault{cause="QuotaExceeded"} 0
chroma_server_fault{cause="WriteLock"} 0
# HELP chroma_volume_free_bytes Free space of the volume.
# TYPE chroma_volume_free_bytes gauge
chroma_volume_free_bytes N
# HELP chroma_volume_size_bytes Size of the volume.
# TYPE chroma_volume_size_bytes gauge
chroma_volume_size_bytes N
`
	positive, duration := regexp.MustCompile(`(?m)^(\w+_(?:bytes|seconds)) [1-9]\S*$`), regexp.MustCompile(`(?m)^\w+_(?:bucket|sum)\{.*\n`)
	if diff := cmp.Diff(want, positive.ReplaceAllString(duration.ReplaceAllString(scrape(t, url), ""), "$1 N")); diff != "" {
		t.Errorf("GET /metrics: -want, +got:\n%s", diff)
	}
}

func scrape(t *testing.T, url string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+report.PathMetrics, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
