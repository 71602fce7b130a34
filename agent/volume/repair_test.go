package volume_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestFailedBuildLosesNothing: the log is incomplete, and the volume has no space for a second index. With space, all vectors come back.
func TestFailedBuildLosesNothing(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	program := server.Require(t, testVersion)
	for name, tc := range map[string]struct {
		file   string
		damage func([]byte) []byte
		aside  bool
		want   v1alpha1.VolumeState
	}{
		// The number of labels that were given away has two bytes, and gets too low.
		"UsableIndexStays": {"index_metadata.pickle", func(text []byte) []byte {
			text[strings.Index(string(text), "total_elements_added")+len("total_elements_added")+2]--
			return text
		}, false, v1alpha1.VolumeIndexNotBuilt},
		"TornIndexIsSetAside": {"link_lists.bin", func(text []byte) []byte { return text[:10] }, true, v1alpha1.VolumeIndexDamaged},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			data, want := documents(t, program, false)
			changeFile(t, filepath.Join(indexOf(t, data), tc.file), tc.damage)
			folder, _ := smallVolume(t)
			copyVolume(t, data, folder)
			index := indexOf(t, folder)
			before := listing(t, index)
			disk, err := filesystem.Read(folder)
			must(t, err)
			must(t, os.WriteFile(filepath.Join(folder, filler), make([]byte, int(disk.Free)-200_000), 0o600))

			status, err := prepare.Run(t.Context(), folder, options())
			if err != nil || status.State != tc.want || !strings.Contains(status.Message, "need 1.5 MiB of free space") {
				t.Errorf("want %s, and the space that it needs, got %+v: %v", tc.want, status, err)
			}
			if tc.aside {
				index = hnsw.Aside(index)[0]
			}
			if !cmp.Equal(before, listing(t, index)) {
				t.Error("the index has changed")
			}
			must(t, os.Remove(filepath.Join(folder, filler)))
			status, err = prepare.Run(t.Context(), folder, options())
			if err != nil || status.State != v1alpha1.VolumeIndexRebuilt || !strings.Contains(status.Message, "can be old or torn") {
				t.Errorf("with space: want a new index, and a warning, got %+v: %v", status, err)
			}
			compareContent(t, program, folder, want)
		})
	}
}

// TestOldVectorsAreNotHidden: the log has only the last vectors, and shows that the index has older ones.
func TestOldVectorsAreNotHidden(t *testing.T) {
	t.Parallel()
	folder, _ := documents(t, server.Require(t, testVersion), true)
	execute(t, folder, fmt.Sprint(`DELETE FROM embeddings_queue WHERE seq_id <= `, scaled(100)))
	changeVectors(t, indexOf(t, folder), 1000)
	options := options()
	options.KeepLog = false
	for start := range 2 {
		if status, err := prepare.Run(t.Context(), folder, options); err != nil || status.State != v1alpha1.VolumeIndexDamaged {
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
	status, err := prepare.Run(t.Context(), folder, options())
	if err != nil || status.State != v1alpha1.VolumeIndexRebuilt || !strings.Contains(status.Message, "can be old") {
		t.Errorf("want a new index with a warning, got %+v: %v", status, err)
	}
	compareContent(t, program, folder, want)
}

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
			quickCases(t, "Rebuilt", "SetAside")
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
				status, err := prepare.Run(t.Context(), folder, options())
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

// TestUnbuiltIndexKeepsLog: only the log has some vectors, until the memory limit is large enough to build the index.
func TestUnbuiltIndexKeepsLog(t *testing.T) {
	t.Parallel()
	program := server.Require(t, testVersion)
	data, contents := documents(t, program, true)
	records := int64(len(contents["documents"]))
	limit, err := repair.MemoryLimit()
	must(t, err)
	for name, tc := range map[string]struct{ keepLog, full bool }{"WithoutKeepLog": {}, "FullVolume": {keepLog: true, full: true}} {
		t.Run(name, func(t *testing.T) {
			quickCases(t, "FullVolume")
			t.Parallel()
			folder, occupy := smallVolume(t)
			copyVolume(t, data, folder)
			prepareWith := func(links int64, keepLog bool, want v1alpha1.VolumeState) {
				t.Helper()
				v, err := chromadb.Open(t.Context(), folder, sqlite.OpenStopped)
				must(t, err)
				err = v.Exec(t.Context(), `UPDATE collections SET schema_str =
					json_set(schema_str, '$.keys."#embedding".float_list.vector_index.config.hnsw.max_neighbors', ?)`, links)
				must(t, err)
				must(t, v.Close())
				options := options()
				options.KeepLog, options.MemoryLimit = keepLog, limit
				status, err := prepare.Run(t.Context(), folder, options)
				if err != nil || status.State != want {
					t.Fatalf("want %s, got %+v: %v", want, status, err)
				}
				// With the whole need in the report, the limit grows in one step.
				const linkSize = 4
				if least := records * 2 * links * linkSize; want == v1alpha1.VolumeIndexNotBuilt && (status.Needs == nil || status.Needs.Memory < least) {
					t.Errorf("want a need of at least %d bytes, got %+v", least, status.Needs)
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
			prepareWith(limit, tc.keepLog, v1alpha1.VolumeIndexNotBuilt)

			running := server.Start(t, program, server.Options{Volume: folder})
			must(t, keeper.Keep(t.Context(), folder))
			chroma := client.New(running.URL)
			collection, err := chroma.Collection(t.Context(), "documents")
			must(t, err)
			// After each write, the server deletes what it takes for indexed.
			must(t, chroma.Delete(t.Context(), collection.ID, client.Selection{IDs: []string{"5"}}))
			server.StopClean(t, running)
			must(t, os.RemoveAll(filepath.Join(folder, filler)))
			prepareWith(16, true, v1alpha1.VolumeIndexRebuilt)
		})
	}
}
