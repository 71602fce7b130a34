package volume_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// cleanLog is what chromadb-ops does.
const cleanLog = `DELETE FROM embeddings_queue WHERE seq_id < (SELECT min(seq_id) FROM max_seq_id)`

func TestCleanedLogIsCompleted(t *testing.T) {
	t.Parallel()
	n, want := afterNights(t, 1)
	execute(t, n.folder, cleanLog)
	if status, err := prepare.Run(t.Context(), n.folder, options()); err != nil || status.State != v1alpha1.VolumeIntact {
		t.Fatalf("want intact data, got %+v: %v", status, err)
	}
	must(t, os.RemoveAll(indexOf(t, n.folder)))
	if status := n.start(options()); status.State != v1alpha1.VolumeIndexRebuilt {
		t.Fatalf("want an index from the log, got %+v", status)
	}
	if diff := cmp.Diff(want, contentOf(t, n.chroma, "documents")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestCleanedTimesAreNotRestored(t *testing.T) {
	t.Parallel()
	n, _ := afterNights(t, 3)
	now := time.Now()
	n.date(now, 3*time.Hour, 2*time.Hour, time.Hour)
	n.number(`UPDATE embeddings SET created_at = datetime(?, 'unixepoch')`, now.Add(-3*time.Hour).Unix())
	n.number(`DELETE FROM embeddings_queue WHERE seq_id <= 200`)
	if got, _ := n.nightAt(now.Add(-time.Hour)); got != "not covered" {
		t.Errorf("after a noted edit, want no earlier time, got %q", got)
	}
	n.number(`DELETE FROM function_chroma_edits`) // The copies of earlier agents have no notes.
	for ago, want := range map[time.Duration]string{time.Hour + time.Second: "not covered", time.Hour: "100 of night 3"} {
		if got, _ := n.nightAt(now.Add(-ago)); got != want {
			t.Errorf("%s ago: want %q, got %q", ago, want, got)
		}
	}
}

// TestSecondErasureLeavesNoWords: after the first one, a merge of the full-text index keeps what marks the deleted words.
func TestSecondErasureLeavesNoWords(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	n, erase := startNightly(t, t.TempDir(), 2), options()
	n.write(1)
	must(t, n.chroma.DeleteCollection(t.Context(), "documents"))
	erase.Erase.Request = "1"
	n.restart(erase)
	collection, err := n.chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
	must(t, err)
	const secret = "ᚠᚢᚦ"
	for i, document := range []string{"first", "second", secret, "fourth", "fifth"} {
		records := client.Records{IDs: []string{fmt.Sprint(i)}, Embeddings: [][]float32{{1}}, Documents: []*string{&document}}
		must(t, n.chroma.Add(t.Context(), collection.ID, records))
	}
	n.number(`ANALYZE`) // Its statistics have samples of the documents.
	must(t, n.chroma.Delete(t.Context(), collection.ID, client.Selection{IDs: []string{"2"}}))
	server.StopClean(t, n.running)
	erase.Erase.Request = "2"
	status, err := prepare.Run(t.Context(), n.folder, erase)
	must(t, err)
	file, err := os.ReadFile(filepath.Join(n.folder, sqlite.Database))
	if found := bytes.Contains(file, []byte(secret)); err != nil || found || status.Compact.State != v1alpha1.CompactErased {
		t.Errorf("want no deleted word, got one: %t, %+v: %v", found, status.Compact, err)
	}

	execute(t, n.folder, `CREATE TABLE "my ""copy""" AS SELECT string_value FROM embedding_metadata; CREATE TABLE empty (a)`)
	erase.Erase.Request = "3"
	got := n.prepare(erase).Compact
	if got.State != v1alpha1.CompactIncomplete || !strings.HasSuffix(got.Message, `["my \"copy\""]`) {
		t.Errorf("want the name of the user's table, got %+v", got)
	}
}

// An agent that does not know the table of edits names it as foreign, so users can drop it.
func TestWritesWorkAfterTableOfEditsIsDropped(t *testing.T) {
	t.Parallel()
	for name, mend := range map[string]func(*nightly){
		"Watch":   func(n *nightly) { must(n.t, keeper.Keep(n.t.Context(), n.folder)) },
		"Prepare": func(n *nightly) { n.restart(options()) },
	} {
		t.Run(name, func(t *testing.T) {
			quickCases(t, "Watch")
			t.Parallel()
			n := startNightly(t, t.TempDir(), 2)
			n.write(1)
			n.number(`DROP TABLE function_chroma_edits`)
			mend(n)
			n.write(1)
			server.StopClean(t, n.running)
			if got := n.prepare(options()); got.State != v1alpha1.VolumeIntact {
				t.Errorf("want Intact, got %+v", got)
			}
		})
	}
}
