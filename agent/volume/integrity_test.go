package volume_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestNULCharacterIsNoDamage(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	running := server.Start(t, server.Require(t, testVersion), server.Options{Volume: folder})
	chroma := client.New(running.URL)
	collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
	must(t, err)
	must(t, chroma.Add(t.Context(), collection.ID, client.Records{
		IDs: []string{"a"}, Embeddings: [][]float32{{1}}, Documents: []*string{new("text from\x00a PDF file")},
	}))
	server.StopClean(t, running)
	if contents, err := snapshot.Verify(t.Context(), folder); err != nil || contents.Records != 1 {
		t.Errorf("want a copy with one record, got %+v: %v", contents, err)
	}
}

// TestDamagedDatabaseIsLeftAlone: a user asks for a check, and a page of a table is lost.
func TestDamagedDatabaseIsLeftAlone(t *testing.T) {
	program := server.Require(t, testVersion)
	for table := range map[string]bool{"segments": true, "embedding_metadata": true, "embedding_fulltext_search_data": true} {
		t.Run(table, func(t *testing.T) {
			quickCases(t, "segments")
			folder, _ := documents(t, program, true)
			v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
			must(t, err)
			page := 0
			must(t, v.Each(t.Context(), func(row sqlite.Scanner) error { return row.Scan(&page) }, `SELECT rootpage FROM sqlite_schema WHERE name = ?`, table))
			must(t, v.Close())
			database, damaged := filepath.Join(folder, sqlite.Database), []byte(nil)
			changeFile(t, database, func(text []byte) []byte {
				clear(text[(page-1)*4096:][:4096])
				damaged = text
				return text
			})
			if _, err := snapshot.Verify(t.Context(), folder); !errors.Is(err, snapshot.ErrNotRestorable) {
				t.Errorf("Verify(...): want %v, got %v", snapshot.ErrNotRestorable, err)
			}
			must(t, keeper.CheckAll(folder))
			for start := range 2 {
				if status, err := prepare.Run(t.Context(), folder, options()); err != nil || status.State != v1alpha1.VolumeDatabaseDamaged {
					t.Errorf("start %d: want a damaged database, got %+v: %v", start+1, status, err)
				}
			}
			if text, err := os.ReadFile(database); err != nil || !bytes.Equal(text, damaged) || len(listing(t, indexOf(t, folder))) != 5 {
				t.Errorf("the data has changed: %v", err)
			}
		})
	}
}

func TestEachStepShowsItsProgress(t *testing.T) {
	t.Parallel()
	folder, _ := documents(t, server.Require(t, testVersion), false)
	must(t, os.Truncate(filepath.Join(indexOf(t, folder), "link_lists.bin"), 10))
	must(t, keeper.CheckAll(folder))
	var steps []string
	options := options()
	options.Progress = func(p report.Progress) {
		if step := string(p.Step) + " " + p.Collection; len(steps) == 0 || steps[len(steps)-1] != step {
			steps = append(steps, step)
		}
		if p.Done > p.Total || p.Total == 0 {
			t.Errorf("want a part of a total, got %+v", p)
		}
	}
	if status, err := prepare.Run(t.Context(), folder, options); err != nil || status.State != v1alpha1.VolumeIndexRebuilt {
		t.Errorf("want a new index from the vectors of the torn one, got %+v: %v", status, err)
	}
	if diff := cmp.Diff([]string{"CheckDatabase ", "CheckIndexes ", "CompleteLog documents", "BuildIndex documents", "CompleteHistory "}, steps); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestTruncatedDatabaseKeepsIndex(t *testing.T) {
	skip.Below(t, level.All)
	data, _ := documents(t, server.Require(t, testVersion), true)
	info, err := os.Stat(filepath.Join(data, sqlite.Database))
	must(t, err)
	sizes := []int64{info.Size() - 1, info.Size() - 2673}
	for range 20 {
		sizes = append(sizes, 1+rand.New(rand.NewPCG(uint64(len(sizes)), 1)).Int64N(info.Size()-1))
	}
	for _, size := range sizes {
		folder := t.TempDir()
		copyVolume(t, data, folder)
		must(t, os.Truncate(filepath.Join(folder, sqlite.Database), size))
		indexes, err := filepath.Glob(filepath.Join(folder, "*", "header.bin"))
		must(t, err)
		before := listing(t, filepath.Dir(indexes[0]))
		if status, err := prepare.Run(t.Context(), folder, options()); err == nil {
			t.Errorf("%d of %d bytes: want an error, got %+v", size, info.Size(), status)
		}
		if diff := cmp.Diff(before, listing(t, filepath.Dir(indexes[0]))); diff != "" {
			t.Errorf("%d of %d bytes: the index has changed:\n%s", size, info.Size(), diff)
		}
	}
}
