package filters_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// observedFile has the filters whose answers differed between Chroma 1.5.9 and distributed Chroma 93652ec. Each answer
// has a digit for each record that was found.
const observedFile = "testdata/observed.txt"

// records are enough for a compaction.
const records = 10

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// UPDATE=1 writes the file.
func TestServersAnswerAsObserved(t *testing.T) {
	skip.Below(t, level.Merge)
	address := os.Getenv("CHROMA_DISTRIBUTED_URL")
	if address == "" {
		skip.CannotRunf(t, "Set CHROMA_DISTRIBUTED_URL to the frontend of a distributed Chroma without tokens")
	}
	all := documentFilters()
	for _, c := range columns() {
		all = append(all, c.ownFilters()...)
		for _, example := range c.examples() {
			all = append(all, example.filter)
		}
	}
	all = slices.Compact(slices.Sorted(slices.Values(all)))
	single := load(t, server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: t.TempDir()}).URL)
	indexed, fresh := load(t, address), load(t, address)
	for deadline := time.Now().Add(3 * time.Minute); !indexed.isIndexed(); time.Sleep(time.Second) {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting for the compaction")
		}
	}
	time.Sleep(3 * time.Second) // A frontend keeps the old version of a collection for two seconds.
	var got strings.Builder
	fmt.Fprintf(&got, "filter (%d were tried) | single node | before indexing | after indexing\n", len(all))
	for _, filter := range all {
		before := fresh.find(filter)
		for fresh.isIndexed() {
			fresh = load(t, address)
			before = fresh.find(filter)
		}
		if want, after := single.find(filter), indexed.find(filter); want != before || want != after {
			fmt.Fprintf(&got, "%s | %s | %s | %s\n", filter, want, before, after)
		}
	}
	golden.CompareFile(t, observedFile, got.String())
}

// A collection with all columns.
type collection struct {
	t      *testing.T
	chroma *client.Client
	path   string
}

func load(t *testing.T, address string) collection {
	t.Helper()
	chroma := client.New(address)
	created, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "filters-" + rand.Text()})
	must(t, err)
	t.Cleanup(func() { must(t, chroma.DeleteCollection(context.WithoutCancel(t.Context()), created.Name)) })
	body, texts := map[string][]any{"documents": make([]any, records)}, strings.Fields(documents().values)
	for i, text := range texts {
		body["documents"][i] = json.RawMessage(text)
	}
	for i := range records {
		metadata := transfer.Metadata{"other": json.RawMessage("1")}
		for _, c := range columns() {
			if values := strings.Fields(c.values); i < len(values) {
				metadata[c.key] = json.RawMessage(values[i])
			}
		}
		body["ids"], body["metadatas"] = append(body["ids"], strconv.Itoa(i)), append(body["metadatas"], metadata)
		body["embeddings"] = append(body["embeddings"], []int{i, 1})
	}
	path := "/tenants/default_tenant/databases/default_database/collections/" + created.ID
	must(t, chroma.Call(t.Context(), http.MethodPost, path+"/add", body, nil))
	return collection{t: t, chroma: chroma, path: path}
}

func (c collection) isIndexed() bool {
	var status struct {
		Indexed int `json:"num_indexed_ops"`
	}
	must(c.t, c.chroma.Call(c.t.Context(), http.MethodGet, c.path+"/indexing_status", nil, &status))
	return status.Indexed >= records
}

func (c collection) find(filter string) string {
	field, condition, _ := strings.Cut(filter, "=")
	body := map[string]any{field: json.RawMessage(condition), "include": []string{}}
	var found client.Records
	if err := c.chroma.Call(c.t.Context(), http.MethodPost, c.path+"/get", body, &found); err != nil {
		c.t.Fatalf("%s: %v", filter, err)
	}
	slices.Sort(found.IDs)
	return "[" + strings.Join(found.IDs, "") + "]"
}
