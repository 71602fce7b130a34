package volume

import (
	"bytes"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func (n *nightly) state() state.State {
	s, err := state.Read(n.folder)
	must(n.t, err)
	return s
}

// stopped stops the server, and runs a function with its database.
func (n *nightly) stopped(run func(*sqlite.Stopped) error) {
	server.StopClean(n.t, n.running)
	db, err := sqlite.OpenStopped(n.t.Context(), n.folder)
	must(n.t, err)
	must(n.t, errors.Join(run(db), db.Close()))
}

func (n *nightly) copied() string {
	archive, folder := &bytes.Buffer{}, n.t.TempDir()
	must(n.t, Export(n.t.Context(), n.folder, archive))
	must(n.t, Import(folder, archive))
	return folder
}

// The log still has a vector of each record, and its last write, but has lost the newer vector in between.
func TestCopyWithUnnotedEditIsRefused(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), 2)
	n.write(2)
	must(t, n.chroma.Update(t.Context(), n.collection, client.Records{IDs: []string{"0"}, Documents: []*string{new("changed")}}))
	n.number(`DROP TRIGGER function_chroma_entry_removed`)
	n.number(`DELETE FROM embeddings_queue WHERE seq_id = 101`)
	if found, err := Verify(t.Context(), n.copied()); !errors.Is(err, ErrNotRestorable) {
		t.Errorf("want an incomplete log, got %+v: %v", found, err)
	}
}

// The log has lost its last numbers. Without a correction, the server would skip the next writes.
func TestEditIsCorrectedOnFullVolume(t *testing.T) {
	t.Parallel()
	folder, occupy := smallVolume(t)
	n := startNightly(t, folder, 2)
	n.write(3)
	n.number(`DELETE FROM embeddings_queue WHERE seq_id > 200`)
	occupy()
	n.restart(options())
	n.write(1)
	if got := contentOf(t, n.chroma, "documents")["0"].Document; got != "night 4" {
		t.Errorf("want the next write to take effect, got %q", got)
	}
}

func TestLogWithoutDocumentsIsWatched(t *testing.T) {
	t.Parallel()
	for name, watch := range map[string]func(*nightly){
		"Watch": func(n *nightly) { must(n.t, Keep(n.t.Context(), n.folder)) },
		"Prepare": func(n *nightly) {
			n.stopped(func(db *sqlite.Stopped) error { return watchEdits(n.t.Context(), db, chromadb.Edits{}, n.state()) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startNightly(t, t.TempDir(), 2)
			n.write(1)
			for _, part := range []string{"entry_removed", "entry_changed", "entry_inserted", "log_kept", "collection_kept"} {
				n.number(`DROP TRIGGER function_chroma_` + part)
			}
			n.number(`DROP TABLE function_chroma_edits`)
			must(t, state.Update(n.folder, func(s *state.State) { s.Log = state.LogVectors }))
			watch(n)
			n.number(`DELETE FROM embeddings_queue WHERE seq_id = 1`)
			must(t, Keep(t.Context(), n.folder))
			if got := n.state().Log; got != state.LogGaps {
				t.Errorf("want Gaps, got %s", got)
			}
		})
	}
}

func TestHandoverIsNoEdit(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		log    state.Log
		edited bool
	}{"Records": {log: state.LogRecords}, "Vectors": {log: state.LogVectors}, "RealEdit": {log: state.LogVectors, edited: true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startNightly(t, t.TempDir(), 2)
			if n.write(1); tc.edited {
				n.number(`DELETE FROM embeddings_queue WHERE seq_id = 1`)
			}
			n.stopped(func(db *sqlite.Stopped) error {
				next := n.state()
				next.Log = tc.log
				must(t, handOver(t.Context(), db, optionsFor(t, "chroma=1.6.0").Wanted, state.Migration{}, next))
				edits, err := chromadb.ReadEdits(t.Context(), db)
				if edits.Any() != tc.edited {
					t.Errorf("want an edit: %t, got %+v", tc.edited, edits)
				}
				return err
			})
		})
	}
}

// Without an index, the server has deleted nothing. But another program has.
func TestSwitchedLogKeepsNotes(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), 2)
	must(t, n.chroma.Add(t.Context(), n.collection, client.Records{IDs: []string{"a", "b"}, Embeddings: [][]float32{{1}, {2}}}))
	n.number(`DELETE FROM embeddings_queue WHERE seq_id = 1`)
	n.number(`UPDATE embeddings_queue_config SET config_json_str = ?`, chromadb.SettingFor(true))
	must(t, Keep(t.Context(), n.folder))
	s := n.state()
	if diff := cmp.Diff([]any{state.LogGaps, v1alpha1.VolumeLogIncomplete}, []any{s.Log, s.Status().State}); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// The start ends after the repair of an entry, as if it was killed during the check.
func TestRepairedEntryIsNoEdit(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), 2)
	n.write(1)
	n.stopped(func(db *sqlite.Stopped) error {
		must(t, db.Exec(t.Context(), `INSERT INTO embeddings_queue (operation, topic, id, metadata)
			SELECT ?, topic, id, '{"chroma:document":7}' FROM embeddings_queue LIMIT 1`, chromadb.OpUpdate))
		found := &repair.Report{Kept: true}
		must(t, prepareLog(t.Context(), db, chromadb.Edits{Watched: true}, found))
		edits, err := chromadb.ReadEdits(t.Context(), db)
		if found.Unblocked == "" || edits.Any() {
			t.Errorf("want a repair without a note, got %q, %+v", found.Unblocked, edits)
		}
		return err
	})
}

func TestCopyKeepsPendingMigration(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), 2)
	server.StopClean(t, n.running)
	_, err := Prepare(t.Context(), n.folder, optionsFor(t, "chroma=1.6.0"))
	must(t, err)
	if s, err := state.Read(n.copied()); err != nil || !s.Migration.Pending {
		t.Errorf("want a pending migration, got %+v: %v", s.Migration, err)
	}
}
