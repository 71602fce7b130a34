package history

import (
	"fmt"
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

// wantIntactAfterKill checks a copy of the volume. It accepts only the old vectors that the quick check would find too.
func (h *history) wantIntactAfterKill() {
	status := h.prepare(h.copyOf(h.folder))
	if status.State == v1alpha1.VolumeIntact {
		return
	}
	db, err := chromadb.Open(h.t.Context(), h.copyOf(h.folder), sqlite.OpenStopped)
	must(h.t, err)
	defer db.Close()
	collections, err := chromadb.Collections(h.t.Context(), db)
	must(h.t, err)
	unexplained := slices.DeleteFunc(slices.Clone(status.Collections), func(name string) bool {
		return slices.ContainsFunc(collections, func(c chromadb.Collection) bool {
			if c.Name != name || hnsw.ServerLenient.Fit(chromadb.IndexFolder(db, &c), c.Dimension, c.Indexed) != hnsw.FitFewRecords {
				return false
			}
			check, err := repair.CheckCollection(h.t.Context(), db, c)
			must(h.t, err)
			defer check.Close()
			return strings.HasPrefix(check.Damage, "the index has old vectors")
		})
	})
	if status.State != v1alpha1.VolumeIndexRebuilt || len(unexplained) > 0 {
		h.t.Fatalf("after the kill, want intact data, got %+v", status)
	}
}
