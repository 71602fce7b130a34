package history

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestEditedLogIsCompleted: the log keeps more entries than there are records, so no count shows the edit.
func TestEditedLogIsCompleted(t *testing.T) {
	t.Parallel()
	for name, script := range map[string]string{
		"Oldest":      `DELETE FROM embeddings_queue WHERE seq_id <= 10`,
		"Cleaned":     `DELETE FROM embeddings_queue WHERE seq_id < (SELECT min(seq_id) FROM max_seq_id)`,
		"LastVectors": `DELETE FROM embeddings_queue WHERE seq_id BETWEEN 21 AND 30`,
		"Deletions":   `DELETE FROM embeddings_queue WHERE operation = 3`,
		"Newest":      `DELETE FROM embeddings_queue WHERE seq_id > 40`,
		"All":         `DELETE FROM embeddings_queue`,
		"Vectors":     `UPDATE embeddings_queue SET vector = zeroblob(32) WHERE vector IS NOT NULL`,
		"Documents":   `UPDATE embeddings_queue SET metadata = '{"chroma:document":"other"}' WHERE operation = 2`,
		"Replaced": `REPLACE INTO embeddings_queue SELECT seq_id, created_at, 2, topic, id, zeroblob(32), 'FLOAT32', '{}' FROM embeddings_queue
			WHERE seq_id = (SELECT max(seq_id) FROM embeddings_queue)`,
		"LostTriggers": `DROP TRIGGER IF EXISTS function_chroma_entry_removed; DELETE FROM embeddings_queue WHERE seq_id <= 10`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name != "LastVectors" {
				skip.Below(t, level.All)
			}
			l := newLeak(t, "1.5.9", true)
			l.prepare(l.folder)
			s := l.serveWithAgent(l.folder)
			l.writer.chroma = s.client()
			send, ids := l.create(docs, "l2", 2), []string{}
			for i := range 10 {
				ids = append(ids, fmt.Sprint("r", i))
			}
			send(l.secrets.request(docs, "upsert", public, ids, true))
			at := time.Now()
			nextSecond()
			send(l.secrets.request(docs, "upsert", public, ids, true))
			send(l.secrets.request(docs, "upsert", public, ids, true))
			withoutVectors := l.secrets.request(docs, "update", public, ids, true)
			withoutVectors.vectors = nil
			send(withoutVectors)
			send(request{place: docs, verb: "delete", ids: ids[:3]})
			sqlite3(t, l.folder, script)

			wantRefusal := func(when string) {
				_, err := snapshot.Rewind(t.Context(), backUp(t, l.folder).unpack(t), snapshot.Moment{At: at})
				if _, refused := errors.AsType[log.NotCoveredError](err); !refused {
					t.Errorf("%s, want no restore of a time before the edit, got %v", when, err)
				}
			}
			wantRefusal("beside the server")
			if found, _ := snapshot.Verify(t.Context(), backUp(t, l.folder).unpack(t)); !found.History.Empty() {
				t.Errorf("want a backup without a history, got %+v", found.History)
			}
			watched := l.copyOf(l.folder)
			must(t, keeper.Keep(t.Context(), watched))
			if got, err := state.Read(watched); err != nil || got.Status().State != v1alpha1.VolumeLogIncomplete {
				t.Errorf("beside the server, want an incomplete log, got %+v: %v", got.Status(), err)
			}
			s.stop()

			l.boots-- // On the same node, the check is quick.
			if status := l.prepare(l.folder); status.State != v1alpha1.VolumeIntact && status.State != v1alpha1.VolumeIndexRebuilt {
				t.Fatalf("want protected data, got %+v", status)
			}
			wantRefusal("after the next start")
			s = l.serveWithAgent(l.folder)
			l.writer.chroma = s.client()
			_, collection, err := docs.open(t, s.client())
			must(t, err)
			must(t, l.writer.send(l.secrets.request(docs, "add", public, []string{"later"}, true), collection.ID))
			s.want("after the next start", l.writer.journal.contents())
			restored := backUp(t, l.folder).unpack(t)
			_, err = snapshot.Verify(t.Context(), restored)
			must(t, err)
			l.prepare(restored)
			l.serve(restored).want("after a restore", l.writer.journal.contents())
		})
	}
}

// TestEditBeforeFirstStart: no trigger has noted that the log has lost the newer vectors, and only the index has them.
func TestEditBeforeFirstStart(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		deleted         string
		broken, keepLog bool
	}{
		"Whole":        {"seq_id BETWEEN 11 AND 20", false, true},
		"Broken":       {"seq_id BETWEEN 11 AND 20", true, true},
		"UnkeptLog":    {"seq_id BETWEEN 11 AND 20", true, false},
		"AlsoCreation": {"seq_id <= 5 OR seq_id BETWEEN 11 AND 20", true, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name != "Broken" {
				skip.Below(t, level.All)
			}
			l := newLeak(t, "1.5.9", tc.keepLog)
			s := l.serve(l.folder)
			l.writer.chroma = s.client()
			send, ids := l.create(docs, "l2", 25), []string{"a", "b", "c", "d", "e"}
			send(l.secrets.request(docs, "add", public, ids, true))
			send(l.secrets.request(docs, "update", public, ids, true))
			send(l.secrets.request(docs, "update", public, ids, true))
			send(l.secrets.request(docs, "add", public, []string{"f", "g", "h", "i", "j"}, true))
			s.stop()
			// Chroma deletes the entries that it has written to the index, unless a user has told it not to.
			sqlite3(t, l.folder, `UPDATE embeddings_queue_config SET config_json_str = json_set(config_json_str, '$.automatically_purge', json('false'))`)
			s = l.serve(l.folder)
			l.writer.chroma = s.client()
			withoutVectors := l.secrets.request(docs, "update", public, ids, true)
			withoutVectors.vectors = nil
			send(withoutVectors)
			s.stop()
			if deleted := sqlite3(t, l.folder, `DELETE FROM embeddings_queue WHERE (`+tc.deleted+`) AND `+inIndex+`; SELECT changes();`); deleted == "0" {
				t.Fatal("the script has found no entries that the index has")
			}
			if tc.broken {
				must(t, os.Truncate(filepath.Join(l.folder, l.segments()[docs], "link_lists.bin"), 1))
			}
			if status := l.prepare(l.folder); !strings.Contains(status.Message, "can be old") {
				t.Errorf("want a warning, because the index could be the older one, got %+v", status)
			}
			l.serve(l.folder).want("after the first start", l.writer.journal.contents())
		})
	}
}

// TestLostDeletionBeforeFirstStart: the log still creates records that a client has deleted.
func TestLostDeletionBeforeFirstStart(t *testing.T) {
	t.Parallel()
	l := newLeak(t, "1.5.9", true)
	s := l.serve(l.folder)
	l.writer.chroma = s.client()
	send := l.create(docs, "l2", 1000)
	send(l.secrets.request(docs, "add", public, []string{"a", "b", "c"}, true))
	send(request{place: docs, verb: "delete", ids: []string{"a", "b"}})
	send(l.secrets.request(docs, "add", public, []string{"d"}, true))
	s.stop()
	sqlite3(t, l.folder, `DELETE FROM embeddings_queue WHERE operation = 3`)

	if status := l.prepare(l.folder); !promises(status) {
		t.Fatalf("want protected data, got %+v", status)
	}
	s = l.serveWithAgent(l.folder)
	l.writer.chroma = s.client()
	_, collection, err := docs.open(t, s.client())
	must(t, err)
	must(t, l.writer.send(l.secrets.request(docs, "add", public, []string{"a"}, true), collection.ID))
	restored := backUp(t, l.folder).unpack(t)
	_, err = snapshot.Verify(t.Context(), restored)
	must(t, err)
	l.prepare(restored)
	l.serve(restored).want("after a restore", l.writer.journal.contents())
}

// TestLostEndOfUnwatchedLog: SQLite would give the numbers of the lost entries to the next writes, and the server would skip those.
func TestLostEndOfUnwatchedLog(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		script              string
		keepLog, laterStart bool
	}{
		"All":        {script: `DELETE FROM embeddings_queue`, keepLog: true},
		"Deletions":  {script: `DELETE FROM embeddings_queue WHERE operation = 3`, keepLog: true},
		"UnkeptLog":  {script: `DELETE FROM embeddings_queue`},
		"LaterStart": {script: `DELETE FROM embeddings_queue`, laterStart: true},
		// An earlier agent adds its triggers to such a log, and leaves it without an end.
		"LaterTriggers": {script: `DELETE FROM embeddings_queue WHERE seq_id > 6; DELETE FROM function_chroma_edits`, keepLog: true, laterStart: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name != "All" {
				skip.Below(t, level.All)
			}
			l := newLeak(t, "1.5.9", tc.keepLog)
			s := l.serve(l.folder)
			l.writer.chroma = s.client()
			send := l.create(docs, "l2", 3)
			send(l.secrets.request(docs, "add", public, []string{"a", "b", "c", "d", "e", "f"}, true))
			send(request{place: docs, verb: "delete", ids: []string{"a", "b", "c"}})
			s.stop()
			if tc.laterStart {
				l.prepare(l.folder)
			}
			sqlite3(t, l.folder, tc.script)

			if status := l.prepare(l.folder); tc.keepLog && !promises(status) {
				t.Fatalf("want protected data, got %+v", status)
			}
			s = l.serve(l.folder)
			l.writer.chroma = s.client()
			_, collection, err := docs.open(t, s.client())
			must(t, err)
			must(t, l.writer.send(l.secrets.request(docs, "add", public, []string{"later"}, true), collection.ID))
			s.want("after the next write", l.writer.journal.contents())
		})
	}
}

// TestLostEndOfPythonLog: Chroma 0.x has written its positions as bytes, and the server has yet to migrate them.
func TestLostEndOfPythonLog(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for _, archive := range []string{"0.4.8-mixed", "0.5.3-mixed", "0.6.3-mixed"} {
		h := adopt(t, "testdata/"+archive+".tar.gz")
		h.keepLog = false // Otherwise the agent would write the last vectors back, under the same numbers.
		sqlite3(t, h.folder, `DELETE FROM embeddings_queue`)
		h.prepare(h.folder)
		s := h.serve(h.folder)
		for p, records := range h.model {
			chroma, collection, err := p.open(t, s.client())
			must(t, err)
			for _, vector := range records {
				must(t, chroma.Add(t.Context(), collection.ID, client.Records{IDs: []string{"later"}, Embeddings: [][]float32{vector}}))
				found, err := chroma.Get(t.Context(), collection.ID, client.Selection{IDs: []string{"later"}})
				if err != nil || len(found.IDs) != 1 {
					t.Errorf("%s, %s: want the new record, got %v: %v", archive, p, found.IDs, err)
				}
				break
			}
		}
		s.stop()
	}
}

// TestLostUnindexedWriteWarns: only the log had the last update of a record, so each vector that is left is an earlier one.
func TestLostUnindexedWriteWarns(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for name, tc := range map[string]struct {
		deleted             string
		keepLog, laterStart bool
	}{
		"FromIndex":  {deleted: "true", keepLog: true},
		"FromUpdate": {deleted: "seq_id != 4", keepLog: true},
		"UnkeptLog":  {deleted: "true"},
		"LaterStart": {deleted: "true", laterStart: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLeak(t, "1.5.9", tc.keepLog)
			s := l.serve(l.folder)
			l.writer.chroma = s.client()
			send := l.create(docs, "l2", 3)
			send(l.secrets.request(docs, "add", public, []string{"a", "b", "c"}, true))
			send(l.secrets.request(docs, "update", public, []string{"a"}, true))
			send(l.secrets.request(docs, "update", public, []string{"a"}, true))
			s.stop()
			if tc.laterStart {
				if status := l.prepare(l.folder); strings.Contains(status.Message, "can be old") {
					t.Errorf("want no warning before the script, got %+v", status)
				}
				l.boots-- // On the same node, the check is quick.
			}
			sqlite3(t, l.folder, `DELETE FROM embeddings_queue WHERE `+tc.deleted)
			if status := l.prepare(l.folder); !strings.Contains(status.Message, "can be old") {
				t.Errorf("want a warning, got %+v", status)
			}
		})
	}
}

// TestLostUnkeptLogIsDamage: a small collection has no index on disk, so the quick check has no file to miss.
func TestLostUnkeptLogIsDamage(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for name, tc := range map[string]struct{ keptBefore bool }{"NeverKept": {false}, "KeptUntilThisStart": {true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLeak(t, "1.5.9", tc.keptBefore)
			s := l.serve(l.folder)
			l.writer.chroma = s.client()
			l.create(docs, "l2", 1000)(l.secrets.request(docs, "add", public, []string{"a", "b", "c"}, true))
			s.stop()
			l.prepare(l.folder)
			l.boots-- // On the same node, the check is quick.
			l.keepLog = false
			sqlite3(t, l.folder, `DELETE FROM embeddings_queue`)
			killed := t.TempDir() // It gets what a kill at the beginning of the check would leave.
			l.progress = func(now report.Progress) {
				if now.Step == report.StepCheckIndexes {
					must(t, os.CopyFS(killed, os.DirFS(l.folder)))
				}
			}
			whole := l.prepare(l.folder).State
			l.progress = nil
			l.boots--
			want := []v1alpha1.VolumeState{v1alpha1.VolumeIndexDamaged, v1alpha1.VolumeIndexDamaged}
			if diff := cmp.Diff(want, []v1alpha1.VolumeState{whole, l.prepare(killed).State}); diff != "" {
				t.Errorf("states without and after a kill: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestVectorsOutliveMissingFile: the log is purged, so only the index has the first vectors.
func TestVectorsOutliveMissingFile(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for _, tc := range []struct {
		file, space string
		want        v1alpha1.VolumeState
	}{
		{"link_lists.bin", "l2", v1alpha1.VolumeIndexRebuilt},
		{"link_lists.bin", "cosine", v1alpha1.VolumeIndexRebuilt},
		{"length.bin", "l2", v1alpha1.VolumeIndexRebuilt},
		{"length.bin", "cosine", v1alpha1.VolumeIndexDamaged}, // The other file has only the directions of these vectors.
	} {
		l := newLeak(t, "1.5.9", true)
		s := l.serve(l.folder)
		l.writer.chroma = s.client()
		send := l.create(docs, tc.space, 3)
		send(l.secrets.request(docs, "add", public, []string{"a", "b", "c"}, true))
		send(l.secrets.request(docs, "add", public, []string{"d", "e", "f"}, true))
		s.stop()
		sqlite3(t, l.folder, `DELETE FROM embeddings_queue WHERE seq_id < 6`)
		must(t, os.Remove(filepath.Join(l.folder, l.segments()[docs], tc.file)))
		if status := l.prepare(l.folder); status.State != tc.want {
			t.Errorf("%s without %s: want %s, got %+v", tc.space, tc.file, tc.want, status)
		}
		if tc.want == v1alpha1.VolumeIndexRebuilt {
			l.serve(l.folder).want(tc.space+" without "+tc.file, l.writer.journal.contents())
		}
	}
}
