package volume_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestCollectionWithoutNeighborsIsRepaired(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	const zero = `{"hnsw":{"max_neighbors":0}}`
	for name, tc := range map[string]struct {
		version    string
		collection client.Collection
		modified   bool
	}{
		"Configuration":         {version: testVersion, collection: client.Collection{Configuration: []byte(zero)}},
		"Metadata":              {version: testVersion, collection: client.Collection{Metadata: map[string]any{"hnsw:M": 0}}},
		"Modified":              {version: testVersion, modified: true},
		"IndexOnDisk":           {version: testVersion, collection: client.Collection{Metadata: map[string]any{"hnsw:M": 0, "hnsw:sync_threshold": 2}}},
		"WithoutSchema":         {version: "1.1.1", collection: client.Collection{Configuration: []byte(zero)}},
		"MetadataWithoutSchema": {version: "1.1.1", collection: client.Collection{Metadata: map[string]any{"hnsw:M": 0}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			onlyCurrent(t, tc.version)
			n, ctx := &notes{t: t, folder: t.TempDir()}, t.Context()
			n.serve(tc.version, n.folder)
			must(t, keeper.Keep(ctx, n.folder))
			tc.collection.Name = "notes"
			c, err := n.chroma.CreateCollection(ctx, tc.collection)
			must(t, err)
			add := func(id string, x float32) error {
				return n.chroma.Upsert(ctx, c.ID, client.Records{IDs: []string{id}, Embeddings: [][]float32{{x}}})
			}
			_, _, _ = add("a", 1), add("a", 1), add("b", 2) // The server can write an index of one record, and crashes.
			if tc.modified {
				n.modify("notes", map[string]any{"new_configuration": map[string]any{"hnsw": map[string]int{"max_neighbors": 0}}})
			}
			_ = n.running.Kill()
			message := n.serve(tc.version, n.folder).Message
			must(t, add("b", 2))
			must(t, add("c", 3))
			found, err := n.chroma.Query(ctx, c.ID, client.Query{Embeddings: [][]float32{{0}}, Results: 5})
			must(t, err)
			want := []any{`The agent set max_neighbors of "notes" to 16, because 0 crashes the server.`, []string{"a", "b", "c"}}
			if diff := cmp.Diff(want, []any{message, found.IDs[0]}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
