package valdstore

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
)

func backupOf(t *testing.T, records []transfer.Record) (folder string) {
	t.Helper()
	from, folder := newVald(t, 1, 1, plain), t.TempDir()
	from.insert(from.agents[0], records...)
	from.must(from.agents[0].CreateIndex(t.Context()))
	_, err := archive.Save(t.Context(), from.store(), folder, nil)
	from.must(err)
	return folder
}

func (v *vald) merge(folder string, options transfer.Options) transfer.Report {
	v.Helper()
	backup, err := archive.Open(folder)
	v.must(err)
	store := v.store()
	store.InUse = true
	report, err := backup.Merge(v.Context(), store, options)
	v.must(err)
	return report
}

func (v *vald) wantCounts(want transfer.Counts, report transfer.Report) {
	v.Helper()
	got := report.Total()
	got.Surplus = 0
	if diff := cmp.Diff(want, got); diff != "" || !report.Complete() {
		v.Errorf("%q: -want, +got:\n%s", report.Problems(), diff)
	}
}

// After a change to fewer agents, a vector can have no replica, an outdated one, or a right and an outdated one.
func TestOverwriteReplacesOutdatedReplicas(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 2, 2, plain), vectors(40)
	for i, record := range all[:30] {
		if i < 20 {
			v.insert(v.agents[i%2], transfer.Record{ID: record.ID, Vector: []float32{1, 2, float32(i)}, Timestamp: 1})
		}
		if i >= 10 {
			v.insert(v.agents[1-i%2], record)
		}
	}
	v.wantCounts(transfer.Counts{Records: 40, Missing: 10, Different: 20, Written: 30, Equal: 10},
		v.merge(backupOf(t, all), transfer.Options{Confirmed: true}))
	v.hasSaved(all, 2)
	for _, agent := range v.agents {
		for _, record := range all {
			if got, err := agent.GetObject(t.Context(), record.ID); !slices.Equal(record.Vector, got.Values) {
				t.Errorf("%s: want %v, got %v, %v", record.ID, record.Vector, got.Values, err)
			}
		}
	}
}

func TestOnlyMissingWorksWhileClientsWrite(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 1, 1, plain), vectors(40)
	folder, agent := backupOf(t, all), v.agents[0]
	v.insert(agent, transfer.Record{ID: "removed", Vector: []float32{3, 2, 1}})
	ctx, stop := context.WithCancel(t.Context())
	var client sync.WaitGroup
	client.Go(func() {
		for i := 0; sleep(ctx, time.Millisecond) == nil; i++ {
			_, _ = agent.Insert(ctx, valdclient.Vector{ID: fmt.Sprint("new", i), Values: []float32{float32(i), 0, 0}})
		}
	})
	// This one stays in the queue, as some always do with busy clients.
	v.insert(agent, transfer.Record{ID: "queued", Vector: all[0].Vector, Timestamp: time.Now().Add(time.Hour).UnixNano()})
	afterComparison := sync.OnceFunc(func() {
		v.must(agent.Remove(v.Context(), "removed"))
		v.insert(agent, transfer.Record{ID: all[0].ID, Vector: []float32{1, 2, 3}})
	})
	report := v.merge(folder, transfer.Options{OnlyMissing: true, Progress: func(p transfer.Progress) {
		if p.Step == transfer.StepWrite {
			afterComparison()
		}
	}})
	stop()
	client.Wait()
	v.wantCounts(transfer.Counts{Records: 40, Missing: 40, Written: 39, Different: 1, Kept: 1}, report)
	saved := v.savedCopies()
	maps.DeleteFunc(saved, func(id string, _ int) bool { return id[0] != 'v' })
	if diff := cmp.Diff(each(all, 1), saved); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestRepeatedRestoreSavesWithoutWrites(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 2, 2, plain), vectors(40)
	v.insert(v.agents[0], all...)
	v.insert(v.agents[1], all...)
	v.agents[1].crash()
	v.wantCounts(transfer.Counts{Records: 40, Equal: 40}, v.merge(backupOf(t, all), transfer.Options{OnlyMissing: true}))
	v.hasSaved(all, 2)
}

func TestOnlyMissingNoticesLossOfComparedVectors(t *testing.T) {
	t.Parallel()
	v, all := newStandIn(t, 1, plain), vectors(40)
	v.insert(v.agents[0], all...)
	v.agents[0].fails(once("CreateIndex", v.agents[0].crash))
	if report := v.merge(backupOf(t, all), transfer.Options{OnlyMissing: true}); report.Complete() {
		t.Errorf("the report hides the loss: %+v", report)
	}
}

func TestVectorsKeepTheirAgeOnVolumes(t *testing.T) {
	t.Parallel()
	v, before := newVald(t, 1, 1, plain), time.Now()
	v.insert(v.agents[0], transfer.Record{ID: "a", Vector: []float32{1, 2, 3}})
	after := time.Now()
	v.must(v.writer(v.store()).Close(t.Context()))
	v.agents[0].crash()
	for moment, want := range map[time.Time]bool{before: false, after: true} {
		if got, err := v.store().HasVectorsBefore(t.Context(), moment); got != want || err != nil {
			t.Errorf("want %t, got %t, %v", want, got, err)
		}
	}
}

func TestManifestDecidesOnlyForEmptyValdWithSameIndex(t *testing.T) {
	t.Parallel()
	manifest, err := os.ReadFile(filepath.Join(backupOf(t, vectors(3)), archive.ManifestFile))
	for name, tc := range map[string]struct {
		config  standin.Config
		vectors int
		want    bool
	}{
		"Empty":     {plain, 0, true},
		"Filled":    {plain, 1, false},
		"Dimension": {standin.Config{Dimension: 4, DistanceType: "l2", ObjectType: "float"}, 0, false},
		"Type":      {standin.Config{Dimension: 3, DistanceType: "l2", ObjectType: "uint8"}, 0, false},
	} {
		v := newStandIn(t, 1, tc.config)
		v.must(err)
		v.insert(v.agents[0], vectors(tc.vectors)...)
		if got, err := archive.FitsEmpty(t.Context(), manifest, v.store()); got != tc.want || err != nil {
			t.Errorf("%s: want %t, got %t, %v", name, tc.want, got, err)
		}
	}
}
