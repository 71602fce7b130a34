package volume

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestFailedBuildLosesNothing: the log is incomplete, and the volume has no space for a second index. With space, all vectors come back.
func TestFailedBuildLosesNothing(t *testing.T) {
	t.Parallel()
	skip.Slow(t)
	program := server.Require(t, testVersion)
	for name, tc := range map[string]struct {
		file   string
		damage func([]byte) []byte
		aside  bool
	}{
		// The number of labels that were given away has two bytes, and gets too low.
		"UsableIndexStays": {"index_metadata.pickle", func(text []byte) []byte {
			text[strings.Index(string(text), "total_elements_added")+len("total_elements_added")+2]--
			return text
		}, false},
		"TornIndexIsSetAside": {"link_lists.bin", func(text []byte) []byte { return text[:10] }, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			data, want := documents(t, program, false)
			changeFile(t, filepath.Join(indexOf(t, data), tc.file), tc.damage)
			folder, _ := smallVolume(t)
			must(t, os.CopyFS(folder, os.DirFS(data)))
			index := indexOf(t, folder)
			before := listing(t, index)
			disk, err := filesystem.Read(folder)
			must(t, err)
			must(t, os.WriteFile(filepath.Join(folder, filler), make([]byte, int(disk.Free)-200_000), 0o600))

			status, err := Prepare(t.Context(), folder, options())
			if err != nil || status.State != v1alpha1.VolumeIndexDamaged || !strings.Contains(status.Message, "no space") {
				t.Errorf("want a damaged index, and the cause, got %+v: %v", status, err)
			}
			if tc.aside {
				index = hnsw.Aside(index)[0]
			}
			if !cmp.Equal(before, listing(t, index)) {
				t.Error("the index has changed")
			}
			must(t, os.Remove(filepath.Join(folder, filler)))
			status, err = Prepare(t.Context(), folder, options())
			if err != nil || status.State != v1alpha1.VolumeIndexRebuilt || !strings.Contains(status.Message, "can be old or torn") {
				t.Errorf("with space: want a new index, and a warning, got %+v: %v", status, err)
			}
			compareContent(t, program, folder, want)
		})
	}
}

// TestWarningSurvivesInterruption between the write into the log and the report.
func TestWarningSurvivesInterruption(t *testing.T) {
	t.Parallel()
	folder, _ := documents(t, server.Require(t, testVersion), false)
	must(t, os.Chtimes(filepath.Join(indexOf(t, folder), "index_metadata.pickle"), time.Time{}, time.Now().Add(-time.Hour)))
	v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	_, err = prepare(t.Context(), v, options(), state.State{}, 0)
	must(t, errors.Join(err, v.Close()))
	if !warns(t, folder, options()) {
		t.Error("want a warning about the old index")
	}
}

// TestOldVectorsAreNotHidden: the log has only the last vectors, and shows that the index has older ones.
func TestOldVectorsAreNotHidden(t *testing.T) {
	t.Parallel()
	folder, _ := documents(t, server.Require(t, testVersion), true)
	execute(t, folder, `DELETE FROM embeddings_queue WHERE seq_id <= 100`)
	changeVectors(t, indexOf(t, folder), 1000)
	options := options()
	options.KeepLog = false
	for start := range 2 {
		if status, err := Prepare(t.Context(), folder, options); err != nil || status.State != v1alpha1.VolumeIndexDamaged {
			t.Errorf("start %d: want a damaged index, got %+v: %v", start+1, status, err)
		}
	}
}

// TestLostUpdateKeepsEarlierVector: without the agent, the server would read the vector from the log.
func TestLostUpdateKeepsEarlierVector(t *testing.T) {
	t.Parallel()
	program := server.Require(t, testVersion)
	folder, want := documents(t, program, true)
	execute(t, folder, fmt.Sprintf(`DELETE FROM embeddings_queue WHERE operation = %d`, chromadb.OpUpdate))
	must(t, os.RemoveAll(indexOf(t, folder)))
	status, err := Prepare(t.Context(), folder, options())
	if err != nil || status.State != v1alpha1.VolumeIndexRebuilt || !strings.Contains(status.Message, "can be old") {
		t.Errorf("want a new index with a warning, got %+v: %v", status, err)
	}
	compareContent(t, program, folder, want)
}
