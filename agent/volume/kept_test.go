package volume

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
)

func TestRepairKeepsFilesOfUsers(t *testing.T) {
	t.Parallel()
	data, _ := documents(t, server.Require(t, testVersion), true)
	segment := filepath.Base(indexOf(t, data))
	damage := func(t *testing.T, index string) {
		t.Helper()
		must(t, os.Truncate(filepath.Join(index, "header.bin"), 0))
	}
	first := []string{".kept/notes"}
	for name, tc := range map[string]struct {
		files []string
		step  func(t *testing.T, index string)
		want  []string
	}{
		"Intact":      {files: []string{"/notes"}, want: []string{"/notes"}},
		"Rebuilt":     {files: []string{"/notes"}, step: damage, want: first},
		"SecondTime":  {files: []string{"/notes", ".kept/notes"}, step: damage, want: []string{".kept/notes", ".kept-2/notes"}},
		"Interrupted": {files: []string{".old.tmp/notes", ".old.tmp/header.bin"}, want: first},
		"SetAside":    {files: []string{".damaged/notes", ".damaged/header.bin"}, want: first},
		"Blocked":     {files: []string{"/notes"}, step: func(t *testing.T, index string) { t.Helper(); must(t, hnsw.Block(index)) }, want: first},
		"LeftToServer": {files: []string{"/notes"}, want: first, step: func(t *testing.T, index string) {
			t.Helper()
			v, err := chromadb.Open(t.Context(), filepath.Dir(index), sqlite.OpenStopped)
			must(t, err)
			must(t, repair.DeleteIndex(v, check(t, v)["documents"]))
			must(t, v.Close())
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder := copyOf(t, data)
			index := filepath.Join(folder, segment)
			for _, file := range tc.files {
				putFiles(t, folder, "mine", []string{segment + file})
			}
			if tc.step != nil {
				tc.step(t, index)
			}
			for range 2 {
				status, err := Prepare(t.Context(), folder, options())
				if err != nil || status.State != v1alpha1.VolumeIntact && status.State != v1alpha1.VolumeIndexRebuilt {
					t.Fatalf("want protected data, got %+v: %v", status, err)
				}
			}
			got, err := filepath.Glob(index + "*/notes")
			must(t, err)
			for i := range got {
				got[i] = got[i][len(index):]
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
