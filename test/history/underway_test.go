package history

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestWriteUnderWayIsRestoredWhole backs up between the two transactions of a write. The first adds it to the log, and
// the second stores both the record and its new key in the schema.
func TestWriteUnderWayIsRestoredWhole(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	type state struct{ HasRecord, HasKey bool }
	for _, version := range []string{"1.5.9", server.VecturaDB} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			h, tenants := &history{t: t, folder: t.TempDir(), version: version, keepLog: true}, []string{"default_tenant"}
			h.prepare(h.folder)
			s := h.serveWithAgent(h.folder)
			created, err := s.client().CreateCollection(t.Context(), client.Collection{Name: "docs"})
			must(t, err)
			add := func(key string) error {
				body := map[string]any{"ids": []string{key}, "embeddings": [][]int{{1}}, "metadatas": []map[string]int{{key: 1}}}
				return s.client().Call(t.Context(), http.MethodPost, docs.path(created.ID)+"/add", body, nil)
			}
			stateOf := func(folder string, c catalog) state {
				return state{
					HasRecord: strings.Contains(sqlite3(t, folder, `SELECT embedding_id FROM embeddings`), "late-key"),
					HasKey:    strings.Contains(fmt.Sprint(c.definitions[created.ID]["schema"]), "late-key"),
				}
			}
			must(t, add("first-key"))
			sqlite3(t, h.folder, `CREATE TRIGGER hold BEFORE UPDATE OF schema_str ON collections
				BEGIN SELECT RAISE(ABORT, 'held'); END`)
			if add("late-key") == nil {
				t.Fatal("want the trigger to stop the write")
			}
			sqlite3(t, h.folder, `DROP TRIGGER hold`)
			restored := backUp(t, h.folder).unpack(t)
			s.stop()

			h.prepare(restored)
			s = h.serveWithAgent(restored)
			got := []state{stateOf(restored, s.catalog(tenants)), stateOf(restored, s.appliedCatalog(tenants))}
			if diff := cmp.Diff([]state{{false, false}, {true, true}}, got); diff != "" {
				t.Errorf("before and after the first read: -want, +got:\n%s", diff)
			}
		})
	}
}
