package prepare

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

const (
	testVersion = "1.5.9"
	current     = "chroma=" + testVersion
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func optionsFor(t *testing.T, wanted string) Options {
	t.Helper()
	options := Options{KeepLog: true, Host: state.Host{Boot: "a", PVC: "1"}}
	must(t, options.Wanted.UnmarshalText([]byte(wanted)))
	return options
}

// writeVolume with a real server: ten records and their index. Without the agent, the server deletes their log.
func writeVolume(t *testing.T, withAgent bool) (folder string) {
	t.Helper()
	folder = t.TempDir()
	if withAgent {
		_, err := Run(t.Context(), folder, optionsFor(t, current))
		must(t, err)
	}
	running := server.Start(t, server.Require(t, testVersion), server.Options{Volume: folder})
	if withAgent {
		must(t, keeper.Keep(t.Context(), folder))
	}
	chroma, records := client.New(running.URL), client.Records{}
	collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents", Configuration: []byte(`{"hnsw":{"sync_threshold":10}}`)})
	must(t, err)
	for i := range 10 {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, []float32{float32(i), 1})
	}
	must(t, chroma.Add(t.Context(), collection.ID, records))
	server.StopClean(t, running)
	return folder
}

// written has both kinds of volumes, by whether the agent has run. A copy costs far less than a server.
var written = struct {
	sync.Mutex
	volumes map[bool]fstest.MapFS
}{volumes: map[bool]fstest.MapFS{}}

// newVolume returns a copy of what writeVolume has written for the first caller.
func newVolume(t *testing.T, withAgent bool) string {
	t.Helper()
	written.Lock()
	defer written.Unlock()
	if written.volumes[withAgent] == nil {
		original, files := os.DirFS(writeVolume(t, withAgent)), fstest.MapFS{}
		must(t, fs.WalkDir(original, ".", func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			data, err := fs.ReadFile(original, name)
			files[name] = &fstest.MapFile{Data: data}
			return err
		}))
		written.volumes[withAgent] = files
	}
	return copyOf(t, written.volumes[withAgent])
}

func copyOf(t *testing.T, original fs.FS) string {
	t.Helper()
	folder := t.TempDir()
	must(t, os.CopyFS(folder, original))
	dateIDs(t, folder, time.Now().Add(time.Minute))
	return folder
}

// openCopy of a volume, until the test ends.
func openCopy(t *testing.T, original string) *sqlite.Stopped {
	t.Helper()
	db, err := sqlite.OpenStopped(t.Context(), copyOf(t, os.DirFS(original)))
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	return db
}

// dateIDs of the only index. The server writes this file last, so an earlier time shows an unfinished index.
func dateIDs(t *testing.T, folder string, written time.Time) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*", "index_metadata.pickle"))
	must(t, err)
	must(t, os.Chtimes(files[0], time.Time{}, written))
}

func stateOf(t *testing.T, folder string) state.State {
	t.Helper()
	s, err := state.Read(folder)
	must(t, err)
	return s
}

// TestFactsThatSurviveStart names the keys of the file whose values are the same after each kind of start.
func TestFactsThatSurviveStart(t *testing.T) {
	t.Parallel()
	data, earlier := newVolume(t, true), time.Now().Add(-time.Hour)
	must(t, state.Update(data, func(s *state.State) {
		s.Lasting = state.Lasting{Checked: earlier, Erased: &v1alpha1.CompactResult{Request: "1"}, BackedUp: earlier, RestartedFor: 7}
		s.Lineage, s.Migration = "line", state.Migration{Count: 1}
		s.Findings = state.Findings{
			SuspectVectors: true, WarnUntil: 9, Log: state.LogShortened, OnlyInLog: true, CompactionFailure: "failure", CheckAll: true,
		}
		s.Start = state.Start{
			Host: state.Host{Boot: "earlier", PVC: "1"}, FirstStart: 9, ReportedStart: 9, Prepared: &v1alpha1.VolumeStatus{Message: "earlier"},
			Unprotected: "doubt", Stall: &state.Stall{}, Changed: true, Synced: "digest",
		}
	}))
	keysOf := func(t *testing.T, folder string) (keys map[string]any) {
		text, err := os.ReadFile(filepath.Join(folder, state.File))
		must(t, errors.Join(err, json.Unmarshal(text, &keys)))
		return keys
	}
	const (
		lasting = "backedUp restartedFor erased "
		history = "logComplete wholeLog suspectVectors "
	)
	for name, tc := range map[string]struct {
		script, wanted, pvc, erase string
		state                      v1alpha1.VolumeState
		survivors                  string
	}{
		"Restart":   {"", current, "1", "1", v1alpha1.VolumeIntact, lasting + history + "historyShortened lineage"},
		"Upgrade":   {"", "chroma=1.6.0", "1", "", v1alpha1.VolumeNotChecked, lasting + history + "historyShortened"},
		"Clone":     {"", current, "2", "", v1alpha1.VolumeIntact, history + "erased"},
		"Erasure":   {"", current, "1", "2", v1alpha1.VolumeIntact, history + "backedUp restartedFor"},
		"EditedLog": {`DELETE FROM embeddings_queue WHERE seq_id = 1`, current, "1", "", v1alpha1.VolumeIntact, lasting + history},
		"FailedCheck": {
			`DROP INDEX embeddings_queue_topic; CREATE TABLE embeddings_queue_topic (a)`, current, "1", "",
			v1alpha1.VolumeNotChecked, lasting + "checked suspectVectors onlyInLog checkAll",
		},
		"UnknownFormat": {
			`INSERT INTO migrations VALUES ('sysdb', 11, '', '', '')`, "chroma=1.6.0", "1", "",
			v1alpha1.VolumeNotChecked, lasting + "checked suspectVectors onlyInLog",
		},
		"NoData": {`PRAGMA writable_schema = ON; DELETE FROM sqlite_schema`, current, "1", "", v1alpha1.VolumeEmpty, lasting + "checked"},
		"Refusal": {
			"", "chroma=1.1.1", "1", "", v1alpha1.VolumeRefused,
			lasting + history + "checked record migration lineage historyShortened warnUntil onlyInLog compactionFailure checkAll " +
				"host keepLog firstStart reportedStart prepared doubt changed synced",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder, options := copyOf(t, os.DirFS(data)), optionsFor(t, tc.wanted)
			options.Host.PVC, options.Erase.Request = tc.pvc, tc.erase
			if tc.script != "" {
				db, err := sqlite.OpenStopped(t.Context(), folder)
				must(t, err)
				must(t, errors.Join(db.Exec(t.Context(), tc.script), db.Close()))
			}
			status, err := Run(t.Context(), folder, options)
			must(t, err)
			before, after := keysOf(t, data), keysOf(t, folder)
			maps.DeleteFunc(after, func(key string, value any) bool { return !cmp.Equal(before[key], value) })
			want, got := slices.Sorted(strings.FieldsSeq(tc.survivors)), slices.Sorted(maps.Keys(after))
			if diff := cmp.Diff(tc.state, status.State) + cmp.Diff(want, got); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", status.Message, diff)
			}
		})
	}
}
