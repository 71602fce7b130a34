package volume_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestRestoreSplitsNoRequest without notes of batches. The server writes the entries, and the test dates them so that a second ends between two chunks.
func TestRestoreSplitsNoRequest(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	const chunk, all = 5461, 2*5461 + 10
	n, records := startNightly(t, t.TempDir(), 1), client.Records{}
	n.chroma = patientClient(n.running)
	for i := range all {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, []float32{float32(i)})
	}
	export := func() []byte {
		out := bytes.Buffer{}
		must(t, snapshot.Export(t.Context(), n.folder, &out))
		return out.Bytes()
	}
	must(t, n.chroma.Add(t.Context(), n.collection, records))
	added := export()
	must(t, n.chroma.Delete(t.Context(), n.collection, client.Selection{IDs: records.IDs}))
	deleted, at := export(), time.Now().Add(-time.Hour).Unix()
	for name, tc := range map[string]struct {
		copied []byte
		// The entries after the cut are this many seconds later, and so are the rows of the records after created.
		cut, created, later, want int64
	}{
		"AdditionAfterOneChunk":  {added, chunk, 0, 1, 0},
		"AdditionAfterTwoChunks": {added, 2 * chunk, 0, 1, 0},
		"SeveralAdditions":       {added, chunk, chunk, 1, chunk},
		"DeletionAfterOneChunk":  {deleted, all + chunk, 0, 1, all},
		"DeletionAfterTwoChunks": {deleted, all + 2*chunk, 0, 1, all},
		"DeletionsWithPause":     {deleted, all + chunk, 0, 60, all - chunk},
		"DeletionAfterLargeOne":  {deleted, all + chunk + 1000, 0, 1, all - chunk - 1000},
		"SmallDeletions":         {deleted, all + 1000, 0, 1, all - 1000},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			restored := &nightly{t: t, folder: t.TempDir()}
			must(t, snapshot.Import(restored.folder, bytes.NewReader(tc.copied)))
			db, err := sqlite.OpenStopped(t.Context(), restored.folder)
			must(t, err)
			must(t, db.Exec(t.Context(), `UPDATE embeddings_queue SET created_at = datetime(?1 + (seq_id > ?2) * ?3, 'unixepoch')`, at, tc.cut, tc.later))
			must(t, db.Exec(t.Context(), `UPDATE embeddings SET created_at = datetime(?1 + (seq_id > ?2) * ?3, 'unixepoch')`, at, tc.created, tc.later))
			must(t, db.Exec(t.Context(), `UPDATE function_chroma_history SET since = 1; DELETE FROM function_chroma_collections; DELETE FROM function_chroma_edits`))
			must(t, chromadb.EndNotes(t.Context(), db))
			must(t, db.Close())
			_, err = snapshot.Rewind(t.Context(), restored.folder, snapshot.Moment{At: time.Unix(at, 0)})
			must(t, err)
			got := restored.number(`SELECT count(*) FROM embeddings WHERE segment_id IN (SELECT id FROM segments)`)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("records: -want, +got:\n%s", diff)
			}
		})
	}
}
