package volume_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestServersUseBuiltIndex writes to collections whose indexes this package has built.
func TestServersUseBuiltIndex(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for _, version := range []string{"1.1.1", "1.4.1", testVersion} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			program := server.Require(t, version)
			names := []string{"plain", "cosine", "product"}
			folder, _, want := writeData(t, program, true, names)
			v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
			must(t, err)
			for _, c := range check(t, v) {
				must(t, os.Truncate(filepath.Join(chromadb.IndexFolder(v, &c.Collection), "header.bin"), 0))
			}
			for name, c := range check(t, v) {
				must(t, repair.BuildIndex(t.Context(), v, c))
				if c := check(t, v)[name]; c.Index != repair.IndexIntact {
					t.Errorf("%s: want an intact index, got %s: %s", name, c.Index, c.Damage)
				}
			}
			must(t, v.Close())
			compareContent(t, program, folder, want)

			running := server.Start(t, program, server.Options{Volume: folder})
			for name := range want {
				// These write the index again, and change and delete old records.
				fill(t, client.New(running.URL), name, 600)
				fill(t, client.New(running.URL), name, 2400)
				want[name] = contentOf(t, client.New(running.URL), name)
			}
			server.StopClean(t, running)
			v, err = chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
			must(t, err)
			for name, c := range check(t, v) {
				if c.Index != repair.IndexIntact || c.Records != len(want[name]) {
					t.Errorf("%s: want an intact index for %d records, got %s for %d: %s", name, len(want[name]), c.Index, c.Records, c.Damage)
				}
			}
			must(t, v.Close())
			compareContent(t, program, folder, want)
		})
	}
}
