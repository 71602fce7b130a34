package prepare

import (
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

func TestLogWithoutDocumentsIsWatched(t *testing.T) {
	t.Parallel()
	data := newVolume(t, true)
	for name, watch := range map[string]func(*testing.T, *sqlite.Stopped) error{
		"Watch": func(t *testing.T, db *sqlite.Stopped) error { return keeper.Keep(t.Context(), db.Folder()) },
		"Prepare": func(t *testing.T, db *sqlite.Stopped) error {
			return watchEdits(t.Context(), db, chromadb.Edits{}, stateOf(t, db.Folder()))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := openCopy(t, data)
			for _, part := range []string{"entry_removed", "entry_changed", "entry_inserted", "log_kept", "collection_kept"} {
				must(t, db.Exec(t.Context(), `DROP TRIGGER function_chroma_`+part))
			}
			must(t, db.Exec(t.Context(), `DROP TABLE function_chroma_edits`))
			must(t, state.Update(db.Folder(), func(s *state.State) { s.Log = state.LogVectors }))
			must(t, watch(t, db))
			must(t, db.Exec(t.Context(), `DELETE FROM embeddings_queue WHERE seq_id = 1`))
			must(t, keeper.Keep(t.Context(), db.Folder()))
			if got := stateOf(t, db.Folder()).Log; got != state.LogGaps {
				t.Errorf("want Gaps, got %s", got)
			}
		})
	}
}

func TestHandoverIsNoEdit(t *testing.T) {
	t.Parallel()
	data := newVolume(t, true)
	for name, tc := range map[string]struct {
		log    state.Log
		edited bool
	}{"Records": {log: state.LogRecords}, "Vectors": {log: state.LogVectors}, "RealEdit": {log: state.LogVectors, edited: true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := openCopy(t, data)
			if tc.edited {
				must(t, db.Exec(t.Context(), `DELETE FROM embeddings_queue WHERE seq_id = 1`))
			}
			next := stateOf(t, db.Folder())
			next.Log = tc.log
			must(t, handOver(t.Context(), db, optionsFor(t, "chroma=1.6.0").Wanted, state.Migration{}, next))
			edits, err := chromadb.ReadEdits(t.Context(), db)
			if err != nil || edits.Any() != tc.edited {
				t.Errorf("want an edit: %t, got %+v: %v", tc.edited, edits, err)
			}
		})
	}
}
