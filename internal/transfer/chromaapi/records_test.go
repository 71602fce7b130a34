package chromaapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Two pages of half a million IDs got a server with a million records killed, at the limit that create gives.
func TestPageOfIDsFitsReserve(t *testing.T) {
	for count, want := range map[int]int{100: 16_384, 1_000_000: 125_000, 100_000_000: 524_288} {
		var asked struct {
			Limit int `json:"limit"`
		}
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if path.Base(r.URL.Path) == "count" {
				fmt.Fprint(w, count)
				return
			}
			http.Error(w, fmt.Sprint("only the request counts: ", json.NewDecoder(r.Body).Decode(&asked)), http.StatusBadRequest)
		}))
		collection := records{server: New(Config{URL: node.URL}), path: "/collections/a", can: abilities{MaxBatchSize: 5461}}
		err := collection.IDs(t.Context(), func([]string) error { return nil })
		node.Close()
		if diff := cmp.Diff(want, asked.Limit); diff != "" {
			t.Errorf("%d records, %v: -want, +got:\n%s", count, err, diff)
		}
	}
}
