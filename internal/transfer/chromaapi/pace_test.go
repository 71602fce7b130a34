package chromaapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// The compactor of this server indexes 10,000 writes at each second look at its backlog.
func TestWritesWaitForLongBacklog(t *testing.T) {
	var written, indexed, looks, longest int
	node := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if !strings.HasSuffix(request.URL.Path, "/indexing_status") {
			written += 1000
			longest = max(longest, written-indexed)
		} else if written-indexed > longestBacklog {
			looks++
			indexed += 10_000 * (1 - looks%2)
		}
		fmt.Fprintf(response, `{"num_indexed_ops": %d, "total_ops": %d}`, indexed, written)
	}))
	defer node.Close()
	to := records{server: New(Config{URL: node.URL}), path: "/collection", can: abilities{MaxBatchSize: 1000}}
	for range 25 {
		if err := to.Add(t.Context(), make([]transfer.Record, 1000)); err != nil {
			t.Fatal(err)
		}
		if err := to.Delete(t.Context(), make([]string, 1000)); err != nil {
			t.Fatal(err)
		}
	}
	if written != 50_000 || longest != 20_000 {
		t.Errorf("want 50,000 writes and a backlog of up to 20,000, got %d and %d", written, longest)
	}
}
