package history

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The server updates a record without neighbours only in memory, and still takes the index on disk for current.
func TestUpdateAmongFewRecordsSurvivesQuickCheck(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		deleted int
		keepLog bool
		want    v1alpha1.VolumeState
	}{
		"OnlyRecord":   {keepLog: true, want: v1alpha1.VolumeIndexRebuilt},
		"AmongDeleted": {deleted: 30, keepLog: true, want: v1alpha1.VolumeIndexRebuilt},
		"PurgedLog":    {want: v1alpha1.VolumeLogIncomplete},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name != "AmongDeleted" {
				skip.Below(t, level.Merge)
			}
			l := newLeak(t, "1.5.9", tc.keepLog)
			l.prepare(l.folder)
			s := l.serveWithAgent(l.folder)
			l.writer.chroma = s.client()
			send, ids := l.create(docs, "l2", 2), []string{"a"}
			for i := range tc.deleted {
				ids = append(ids, fmt.Sprint("deleted-", i))
			}
			update := func(ids ...string) {
				for range 2 {
					send(l.secrets.request(docs, "upsert", public, ids, true))
				}
			}
			update(ids...)
			const ordinary = place("default_tenant/default_database/ordinary")
			l.create(ordinary, "l2", 2)(l.secrets.request(ordinary, "add", public, []string{"a", "b", "c"}, true))
			s.stop()
			l.prepare(l.folder) // The first check of a new volume is a full one.
			s = l.serveWithAgent(l.folder)
			if l.writer.chroma = s.client(); tc.deleted > 0 {
				send(request{place: docs, verb: "delete", ids: ids[1:]})
			}
			update("a")
			s.stop()

			l.boots-- // On the same node, the check is quick.
			checked := int64(0)
			l.progress = func(now report.Progress) {
				if now.Step == report.StepCheckIndexes {
					checked = now.Total
				}
			}
			status := l.prepare(l.folder)
			if diff := cmp.Diff([]any{tc.want, int64(1)}, []any{status.State, checked}); diff != "" {
				t.Errorf("state, and collections with a full check: -want, +got:\n%s", diff)
			}
			s = l.serveWithAgent(l.folder)
			defer s.stop()
			s.want("after the restart", l.writer.journal.contents())
		})
	}
}

// After a collection was emptied, searches can end among the deleted elements. The server then misses records, and saves no updates.
// Few links make that likely: about a third of these collections get old vectors.
func TestRefilledCollectionsSurviveQuickCheck(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	l := newLeak(t, "1.5.9", true)
	l.prepare(l.folder)
	l.serveWithAgent(l.folder).stop()
	l.prepare(l.folder) // The first check of a new volume is a full one.
	s := l.serveWithAgent(l.folder)
	l.writer.chroma = s.client()
	for i := range 40 {
		l.emptyAndRefill(docs + place(fmt.Sprint(i)))
	}
	want := func(when string, s *served, faults refillFaults) {
		defer s.stop()
		if diff := cmp.Diff(faults, s.refillFaults(l.writer.model)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", when, diff)
		}
	}
	want("in the server that has written them", s, refillFaults{AllHaveDeleted: true, LowRecall: true})
	want("after a restart without the agent", l.serve(l.copyOf(l.folder)), refillFaults{AllHaveDeleted: true, LowRecall: true, OldVectors: true})
	l.boots-- // On the same node, the check is quick.
	if status := l.prepare(l.folder); status.State != v1alpha1.VolumeIndexRebuilt {
		t.Errorf("want new indexes, got %+v", status)
	}
	want("after the agent", l.serveWithAgent(l.folder), refillFaults{})
}

// emptyAndRefill a new collection.
func (l leak) emptyAndRefill(p place) {
	ids := make([]string, 265)
	for i := range ids {
		ids[i] = fmt.Sprint(i)
	}
	send := l.createWith(p, []byte(`{"hnsw":{"space":"l2","max_neighbors":4,"sync_threshold":5}}`))
	upsert := func(ids []string) {
		send(request{place: p, verb: "upsert", ids: ids, vectors: l.writer.vectors(len(ids), 8)})
	}
	upsert(ids[:125])
	send(request{place: p, verb: "delete", ids: ids[:125]})
	for _, some := range [][]string{ids[125:135], ids[125:135], ids[135:], ids[135:165]} {
		upsert(some)
	}
}

// refillFaults of the collections. One collection is enough for the first two.
type refillFaults struct{ LowRecall, OldVectors, AllHaveDeleted bool }

func (s *served) refillFaults(written model) refillFaults {
	found := refillFaults{AllHaveDeleted: true}
	for p, v := range s.views(written) {
		found.LowRecall = found.LowRecall || v.recall < leastRecall
		found.AllHaveDeleted = found.AllHaveDeleted && s.hasDeletedElements(p)
		found.OldVectors = found.OldVectors || !maps.EqualFunc(written[p], v.vectors, same)
	}
	return found
}

// hasDeletedElements says whether the loaded index of a collection can have some, from its files or from the log.
func (s *served) hasDeletedElements(p place) bool {
	_, collection, err := p.open(s.t, s.client())
	must(s.t, err)
	db, err := chromadb.Open(s.t.Context(), s.folder, sqlite.OpenRunning)
	must(s.t, err)
	defer db.Close()
	all, err := chromadb.Positions(s.t.Context(), db)
	must(s.t, err)
	c := &all[slices.IndexFunc(all, func(c chromadb.Collection) bool { return c.ID == collection.ID })]
	_, size := hnsw.ServerLenient.Fit(chromadb.IndexFolder(db, c), c.Dimension, c.Indexed)
	deletions, err := db.Number(s.t.Context(), `SELECT count(*) FROM embeddings_queue WHERE topic = ? AND seq_id > ? AND operation = ?`,
		c.Topic(), c.Indexed, chromadb.OpDelete)
	must(s.t, err)
	return size.Records == 0 || size.Deleted > 0 || deletions > 0
}

// wantIntactAfterKill checks a copy of the volume. It accepts only the old vectors that the quick check would find too,
// and only if the log has the right ones. It says whether there were any.
func (l *timeline) wantIntactAfterKill() (hadOldVectors bool) {
	repaired := l.copyOf(l.folder)
	status := l.prepare(repaired)
	if status.State == v1alpha1.VolumeIntact {
		return false
	}
	db, err := chromadb.Open(l.t.Context(), l.copyOf(l.folder), sqlite.OpenStopped)
	must(l.t, err)
	defer db.Close()
	collections, err := chromadb.Collections(l.t.Context(), db)
	must(l.t, err)
	unexplained := slices.DeleteFunc(slices.Clone(status.Collections), func(name string) bool {
		return slices.ContainsFunc(collections, func(c chromadb.Collection) bool {
			if fit, _ := hnsw.ServerLenient.Fit(chromadb.IndexFolder(db, &c), c.Dimension, c.Indexed); c.Name != name || fit != hnsw.FitMayLackUpdates {
				return false
			}
			check, err := repair.CheckCollection(l.t.Context(), db, c)
			must(l.t, err)
			defer check.Close()
			return strings.HasPrefix(check.Damage, "the index has old vectors")
		})
	})
	if status.State != v1alpha1.VolumeIndexRebuilt || len(unexplained) > 0 {
		l.t.Fatalf("after the kill, want intact data, got %+v", status)
	}
	excuseUnsavedUpdate.use(l.t)
	s := l.serve(repaired)
	defer s.stop()
	s.emptied = l.writer.journal.emptied()
	s.want("after the repair of old vectors", l.writer.journal.contents())
	return true
}
