package volume_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func (n *nightly) state() state.State {
	s, err := state.Read(n.folder)
	must(n.t, err)
	return s
}

func (n *nightly) copied() string {
	archive, folder := &bytes.Buffer{}, n.t.TempDir()
	must(n.t, snapshot.Export(n.t.Context(), n.folder, archive))
	must(n.t, snapshot.Import(folder, archive))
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
	if found, err := snapshot.Verify(t.Context(), n.copied()); !errors.Is(err, snapshot.ErrNotRestorable) {
		t.Errorf("want an incomplete log, got %+v: %v", found, err)
	}
}

// The log has lost its last numbers. Without a correction, the server would skip the next writes.
func TestEditIsCorrectedOnFullVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	folder, occupy := smallVolume(t)
	n := startNightly(t, folder, 2)
	n.write(3)
	n.number(`DELETE FROM embeddings_queue WHERE seq_id > 200`)
	occupy()
	// Too little is free to complete the log, but enough to keep the brake from refusing the write.
	taken, err := os.Stat(filepath.Join(folder, filler))
	must(t, err)
	must(t, os.Truncate(filepath.Join(folder, filler), taken.Size()-1<<20))
	n.restart(options())
	n.write(1)
	if got := contentOf(t, n.chroma, "documents")["0"].Document; got != "night 4" {
		t.Errorf("want the next write to take effect, got %q", got)
	}
}

// Without an index, the server has deleted nothing. But another program has.
func TestSwitchedLogKeepsNotes(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), 2)
	must(t, n.chroma.Add(t.Context(), n.collection, client.Records{IDs: []string{"a", "b"}, Embeddings: [][]float32{{1}, {2}}}))
	n.number(`DELETE FROM embeddings_queue WHERE seq_id = 1`)
	n.number(`UPDATE embeddings_queue_config SET config_json_str = ?`, chromadb.SettingFor(true))
	must(t, keeper.Keep(t.Context(), n.folder))
	s := n.state()
	if diff := cmp.Diff([]any{state.LogGaps, v1alpha1.VolumeLogIncomplete}, []any{s.Log, s.Status().State}); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestCopyKeepsPendingMigration(t *testing.T) {
	t.Parallel()
	n, _ := afterNights(t, 1)
	_, err := prepare.Run(t.Context(), n.folder, optionsFor(t, "chroma=1.6.0"))
	must(t, err)
	if s, err := state.Read(n.copied()); err != nil || !s.Migration.Pending {
		t.Errorf("want a pending migration, got %+v: %v", s.Migration, err)
	}
}
