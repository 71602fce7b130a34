package prepare

import (
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// The start ends after the repair of an entry, as if it was killed during the check.
func TestRepairedEntryIsNoEdit(t *testing.T) {
	t.Parallel()
	db := openCopy(t, newVolume(t, true))
	must(t, db.Exec(t.Context(), `INSERT INTO embeddings_queue (operation, topic, id, metadata)
		SELECT ?, topic, id, '{"chroma:document":7}' FROM embeddings_queue LIMIT 1`, chromadb.OpUpdate))
	found := &repair.Report{Kept: true}
	must(t, prepareLog(t.Context(), db, chromadb.Edits{Watched: true}, found))
	edits, err := chromadb.ReadEdits(t.Context(), db)
	if err != nil || len(found.Unblocked) == 0 || edits.Any() {
		t.Errorf("want a repair without a note, got %q, %+v: %v", found.Unblocked, edits, err)
	}
}

// TestWarningSurvivesInterruption between the write into the log and the report.
func TestWarningSurvivesInterruption(t *testing.T) {
	t.Parallel()
	db, options := openCopy(t, newVolume(t, false)), optionsFor(t, current)
	dateIDs(t, db.Folder(), time.Now().Add(-time.Hour))
	_, err := checkAndRepair(t.Context(), db, options, state.State{}, 0)
	must(t, err)
	status, err := Run(t.Context(), db.Folder(), options)
	if err != nil || !strings.Contains(string(report.Message(status)), "can be old or torn") {
		t.Errorf("want a warning about the old index, got %+v: %v", status, err)
	}
}

// TestInterruptionDistrustsLog: the server has deleted entries, and the agent is killed right after it has switched that off.
func TestInterruptionDistrustsLog(t *testing.T) {
	data, options := newVolume(t, false), optionsFor(t, current)
	for name, interrupt := range map[string]func(*sqlite.Stopped, state.State) error{
		"Watch": func(db *sqlite.Stopped, _ state.State) error { return keeper.Keep(t.Context(), db.Folder()) },
		"Prepare": func(db *sqlite.Stopped, last state.State) error {
			_, err := checkAndRepair(t.Context(), db, options, last, last.Record.Starts)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			db := openCopy(t, data)
			starts, err := chromadb.Starts(t.Context(), db)
			must(t, err)
			last := state.State{
				Host: options.Host, KeepLog: true, Prepared: &v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact},
				Log:    state.LogVectors,
				Record: versions.Record{Starts: starts},
			}
			must(t, state.Write(db.Folder(), last))
			must(t, db.Exec(t.Context(), `CREATE TABLE embeddings_queue_topic (a)`)) // The SQL index cannot be created.
			if interrupt(db, last) == nil {
				t.Fatal("want an interruption")
			}
			if got := stateOf(t, db.Folder()).Log; got != state.LogGaps {
				t.Errorf("after the interruption, want Gaps, got %s", got)
			}
			must(t, db.Exec(t.Context(), `DROP TABLE embeddings_queue_topic`))
			if status, err := Run(t.Context(), db.Folder(), options); err != nil || status.State != v1alpha1.VolumeIntact {
				t.Errorf("want intact data, got %+v, %v", status, err)
			}
			found, err := volume.Inspect(t.Context(), db)
			must(t, err)
			if missing := found.Collections[0].MissingInLog; missing != 0 {
				t.Errorf("the log lacks %d records", missing)
			}
		})
	}
}
