package volume_test

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The last entry of each request of writeRequests.
const (
	afterAddition      = 2*chromadb.Chunk + 20
	afterUpdate        = 2 * afterAddition
	afterSmallDeletion = afterUpdate + 3
	afterLargeDeletion = afterSmallDeletion + chromadb.Chunk + 5
	afterChunkDeletion = afterLargeDeletion + chromadb.Chunk
	afterLastDeletion  = afterChunkDeletion + 7
)

// writeRequests returns a copy of the database after them, and one after the deletion of their collection.
func writeRequests(t *testing.T, version string) (live, deleted []byte) {
	t.Helper()
	folder, copies := t.TempDir(), [2]bytes.Buffer{}
	_, err := prepare.Run(t.Context(), folder, options())
	must(t, err)
	chroma := patientClient(server.Start(t, server.Require(t, version), server.Options{Volume: folder}))
	must(t, keeper.Keep(t.Context(), folder))
	c, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents", Configuration: []byte(`{"hnsw":{"ef_construction":4,"max_neighbors":4}}`)})
	must(t, err)
	added, updated := client.Records{}, client.Records{}
	for i := range afterAddition {
		added.IDs, added.Embeddings = append(added.IDs, fmt.Sprint(i)), append(added.Embeddings, []float32{float32(i)})
		updated.IDs, updated.Metadatas = added.IDs, append(updated.Metadatas, map[string]any{"updated": true})
	}
	must(t, chroma.Add(t.Context(), c.ID, added))
	must(t, chroma.Update(t.Context(), c.ID, updated))
	from := afterUpdate
	for _, to := range []int{afterSmallDeletion, afterLargeDeletion, afterChunkDeletion, afterLastDeletion} {
		must(t, chroma.Delete(t.Context(), c.ID, client.Selection{IDs: added.IDs[from-afterUpdate : to-afterUpdate]}))
		from = to
	}
	must(t, snapshot.Export(t.Context(), folder, &copies[0]))
	must(t, chroma.DeleteCollection(t.Context(), c.Name))
	must(t, snapshot.Export(t.Context(), folder, &copies[1]))
	return copies[0].Bytes(), copies[1].Bytes()
}

// A restoredLog is what a restore leaves of writeRequests.
type restoredLog struct{ Last, Records, Updated int64 }

// restoreAt a second that ends after an entry. The later entries follow after a pause, in seconds.
func restoreAt(t *testing.T, copied []byte, script string, cut, pause int64) restoredLog {
	t.Helper()
	restored, at := &nightly{t: t, folder: t.TempDir()}, time.Now().Add(-time.Hour).Unix()
	must(t, snapshot.Import(restored.folder, bytes.NewReader(copied)))
	db, err := sqlite.OpenStopped(t.Context(), restored.folder)
	must(t, err)
	must(t, db.Exec(t.Context(), `UPDATE function_chroma_history SET since = 1; UPDATE function_chroma_collections SET created = 1;`+script))
	// The deletion of exactly one chunk follows a pause.
	must(t, db.Exec(t.Context(), `UPDATE embeddings_queue SET created_at = datetime(?1 + (seq_id > ?2) * ?3 - 10 * (seq_id <= ?4 AND ?2 > ?4), 'unixepoch')`,
		at, cut, pause, afterLargeDeletion))
	must(t, db.Exec(t.Context(), `DELETE FROM function_chroma_edits; UPDATE function_chroma_deleted SET whole = 1, created = 1`))
	must(t, db.Close())
	_, err = snapshot.Rewind(t.Context(), restored.folder, snapshot.Moment{At: time.Unix(at, 0)})
	must(t, err)
	if left := restored.number(`SELECT count(*) FROM sqlite_schema WHERE name GLOB 'function_chroma_batch*'`); left > 0 {
		t.Errorf("want no notes after a restore, got %d tables and triggers", left)
	}
	return restoredLog{
		Last:    restored.number(`SELECT max(seq_id) FROM embeddings_queue`),
		Records: restored.number(`SELECT count(*) FROM embeddings WHERE segment_id IN (SELECT id FROM segments)`),
		Updated: restored.number(`SELECT count(*) FROM embedding_metadata WHERE key = 'updated'`),
	}
}

// TestRestoreKnowsRequests from the notes of batches. The test dates the server's entries, so that a second ends after a chunk.
func TestRestoreKnowsRequests(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	const chunk, records = chromadb.Chunk, `(SELECT id FROM segments WHERE scope = 'METADATA')`
	replay := fmt.Sprintf(`; INSERT INTO max_seq_id (segment_id, seq_id) VALUES (%s, %d) ON CONFLICT (segment_id) DO UPDATE SET seq_id = excluded.seq_id`,
		records, afterLastDeletion)
	unapplied := `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 6000) INSERT INTO embeddings_queue (operation, topic, id, metadata)
		SELECT 1, (SELECT topic FROM embeddings_queue LIMIT 1), i, '{}' FROM n`
	for _, version := range []string{"1.1.1", testVersion} {
		live, deleted := writeRequests(t, version)
		for name, tc := range map[string]struct {
			copied           []byte
			script           string
			cut, pause, want int64
		}{
			"FirstRequest":             {live, "", chunk, 1, 0},
			"UpdateAfterOneChunk":      {live, "", afterAddition + chunk, 1, afterAddition},
			"UpdateAfterTwoChunks":     {live, "", afterAddition + 2*chunk, 60, afterAddition},
			"BetweenRequests":          {live, "", afterUpdate, 1, afterUpdate},
			"DeletionAfterAnother":     {live, "", afterSmallDeletion + chunk, 1, afterSmallDeletion},
			"SeparateDeletions":        {live, "", afterChunkDeletion, 1, afterChunkDeletion},
			"DeletedCollection":        {deleted, "", afterAddition + chunk, 1, afterAddition},
			"DeletedAfterFirstRequest": {deleted, "", chunk, 1, 0},
			"UnappliedRequest":         {live, unapplied, afterLastDeletion + chunk, 1, afterLastDeletion},
			"ReplayAfterUpdate":        {live, `UPDATE max_seq_id SET seq_id = 1` + replay, afterChunkDeletion, 60, afterChunkDeletion},
			"ReplayAfterReplace":       {live, `REPLACE INTO max_seq_id VALUES (` + records + `, 1)` + replay, afterChunkDeletion, 60, afterChunkDeletion},
			"ReplayAfterDelete":        {live, `DELETE FROM max_seq_id` + replay, afterChunkDeletion, 60, afterChunkDeletion},
			"ReplayKeepsEarlierNotes":  {live, `DELETE FROM max_seq_id` + replay, afterAddition + chunk, 1, afterAddition},
			"ReplayWithoutTrigger":     {live, `DROP TRIGGER function_chroma_batch_unset; DELETE FROM max_seq_id` + replay, afterChunkDeletion, 60, afterChunkDeletion},
			"WithoutTable":             {live, `DROP TABLE function_chroma_batches`, afterUpdate, 1, afterUpdate},
		} {
			t.Run(version+"/"+name, func(t *testing.T) {
				t.Parallel()
				want := restoredLog{Last: tc.want, Records: min(tc.want, afterAddition)}
				if tc.want >= afterUpdate {
					want.Records -= tc.want - afterUpdate
					want.Updated = want.Records
				}
				if diff := cmp.Diff(want, restoreAt(t, tc.copied, tc.script, tc.cut, tc.pause)); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
			})
		}
	}
}

// TestNotesBeginAgain after another program has removed a part of them.
func TestNotesBeginAgain(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	n := startNightly(t, t.TempDir(), 1)
	for _, damage := range []string{
		`DROP TABLE function_chroma_batches`, `DROP TABLE function_chroma_positions`, `DROP TRIGGER function_chroma_batch_applied`,
		`DELETE FROM function_chroma_positions`,
	} {
		for when, repair := range map[string]func(){"watch": func() { must(t, keeper.Keep(t.Context(), n.folder)) }, "prepare": func() { n.restart(options()) }} {
			n.number(damage)
			repair()
			want := n.entries()
			n.write(1)
			if diff := cmp.Diff(want, n.number(`SELECT highest FROM function_chroma_positions WHERE segment = ''`)); diff != "" {
				t.Errorf("%s, then %s: last entry before the notes: -want, +got:\n%s", damage, when, diff)
			}
		}
	}
	n.number(`INSERT INTO function_chroma_batches (second, segment, high) VALUES (unixepoch() + 100, 'a', 1), (unixepoch() + 101, 'a', 2)`)
	n.number(`UPDATE function_chroma_history SET since = (SELECT min(second) FROM function_chroma_batches)`)
	if diff := cmp.Diff(int64(2), n.number(`SELECT sum(high) FROM function_chroma_batches`)); diff != "" {
		t.Errorf("notes within the history: -want, +got:\n%s", diff)
	}
}
