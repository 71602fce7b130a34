package volume

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestTruncatedDatabaseKeepsIndex(t *testing.T) {
	skip.Slow(t)
	data, _ := documents(t, server.Require(t, testVersion), true)
	info, err := os.Stat(filepath.Join(data, sqlite.Database))
	must(t, err)
	sizes := []int64{info.Size() - 1, info.Size() - 2673}
	for range 20 {
		sizes = append(sizes, 1+rand.New(rand.NewPCG(uint64(len(sizes)), 1)).Int64N(info.Size()-1))
	}
	for _, size := range sizes {
		folder := t.TempDir()
		must(t, os.CopyFS(folder, os.DirFS(data)))
		must(t, os.Truncate(filepath.Join(folder, sqlite.Database), size))
		indexes, err := filepath.Glob(filepath.Join(folder, "*", "header.bin"))
		must(t, err)
		before := listing(t, filepath.Dir(indexes[0]))
		if status, err := Prepare(t.Context(), folder, options()); err == nil {
			t.Errorf("%d of %d bytes: want an error, got %+v", size, info.Size(), status)
		}
		if diff := cmp.Diff(before, listing(t, filepath.Dir(indexes[0]))); diff != "" {
			t.Errorf("%d of %d bytes: the index has changed:\n%s", size, info.Size(), diff)
		}
	}
}
