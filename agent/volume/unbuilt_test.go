package volume

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// TestUnbuiltIndexKeepsLog: only the log has some vectors, until the memory limit is large enough to build the index.
func TestUnbuiltIndexKeepsLog(t *testing.T) {
	t.Parallel()
	program := server.Require(t, testVersion)
	data, _ := documents(t, program, true)
	limit, err := repair.MemoryLimit()
	must(t, err)
	for name, tc := range map[string]struct{ keepLog, full bool }{"WithoutKeepLog": {}, "FullVolume": {keepLog: true, full: true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder, occupy := smallVolume(t)
			must(t, os.CopyFS(folder, os.DirFS(data)))
			prepare := func(links int64, keepLog bool, want v1alpha1.VolumeState) {
				t.Helper()
				v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
				must(t, err)
				err = v.Exec(t.Context(), `UPDATE collections SET schema_str =
					json_set(schema_str, '$.keys."#embedding".float_list.vector_index.config.hnsw.max_neighbors', ?)`, links)
				must(t, err)
				must(t, v.Close())
				options := options()
				options.KeepLog = keepLog
				if status, err := Prepare(t.Context(), folder, options); err != nil || status.State != want {
					t.Fatalf("want %s, got %+v: %v", want, status, err)
				}
			}
			files, err := filepath.Glob(filepath.Join(folder, "*", "header.bin"))
			must(t, err)
			index := filepath.Dir(files[0])
			changeVectors(t, index, 1000)
			must(t, os.WriteFile(index+repair.Attempted, fmt.Appendf(nil, "boot a, memory limit %d", limit), 0o600))
			if tc.full {
				occupy()
			}
			prepare(limit, tc.keepLog, v1alpha1.VolumeIndexNotBuilt)

			running := server.Start(t, program, server.Options{Volume: folder})
			must(t, Keep(t.Context(), folder))
			chroma := client.New(running.URL)
			collection, err := chroma.Collection(t.Context(), "documents")
			must(t, err)
			// After each write, the server deletes what it takes for indexed.
			must(t, chroma.Delete(t.Context(), collection.ID, client.Selection{IDs: []string{"5"}}))
			server.StopClean(t, running)
			must(t, os.RemoveAll(filepath.Join(folder, filler)))
			prepare(16, true, v1alpha1.VolumeIndexRebuilt)
		})
	}
}
