package valdstore

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func (v *vald) disagrees(store *Store, want Disagreement) {
	v.Helper()
	got, err := store.Disagreement(v.Context())
	v.must(err)
	if diff := cmp.Diff(want, got); diff != "" {
		v.Errorf("-want, +got:\n%s", diff)
	}
}

func TestReplicasDisagreeAfterCrash(t *testing.T) {
	t.Parallel()
	v, all := newVald(t, 2, 2, plain), vectors(5)
	v.insert(v.gateway, all...)
	v.must(v.agents[1].CreateAndSaveIndex(t.Context()))
	v.must(v.gateway.Remove(t.Context(), all[0].ID))
	_, err := v.gateway.Upsert(t.Context(), valdclient.Vector{ID: all[1].ID, Values: all[2].Vector})
	v.must(err)
	v.agents[1].crash()
	store := v.store()
	v.read(store)
	v.disagrees(store, Disagreement{Outdated: []string{all[1].ID}, TooFew: []string{all[0].ID}})
}

func TestIndexedAndUnindexedReplicasAgree(t *testing.T) {
	t.Parallel()
	v := newVald(t, 2, 3, standin.Config{Dimension: 3, DistanceType: "normcos", ObjectType: "float16"})
	for i, record := range vectors(20) {
		v.insert(v.agents[i%2], record)
		record.Timestamp++
		v.insert(v.agents[1-i%2], record)
	}
	v.must(v.agents[0].CreateIndex(t.Context()))
	store := v.store()
	v.read(store)
	v.disagrees(store, Disagreement{})
}

func TestSlowWriteIsNoDisagreement(t *testing.T) {
	t.Parallel()
	v, all := newStandIn(t, 2, plain, plain), vectors(1)
	v.insert(v.agents[0], all...)
	store := v.store()
	v.read(store)
	v.agents[1].fails(func(method string, normal func() ([][]byte, error)) ([][]byte, error) {
		if method == "StreamGetObject" {
			v.agents[1].fault.Store(nil)
			defer v.insert(v.agents[1], all...)
		}
		return normal()
	})
	v.disagrees(store, Disagreement{})
}

func TestDisagreementUnderWrites(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	v := newVald(t, 3, 2, plain)
	v.insert(v.agents[0], transfer.Record{ID: "alone", Vector: []float32{1, 2, 3}})
	ctx := t.Context()
	writing, stop := context.WithCancel(ctx)
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stop()
	for client := range 4 {
		clients.Go(func() {
			for i := 0; writing.Err() == nil; i++ {
				vector := valdclient.Vector{ID: fmt.Sprint(client, "/", i%50), Values: []float32{1, 2, float32(i)}}
				_, err := v.gateway.Upsert(ctx, vector)
				if err == nil && i%3 == 0 {
					err = v.gateway.Remove(ctx, vector.ID)
				}
				if err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for range 3 {
		store := v.store()
		store.timing.pause = time.Second / 4
		v.read(store)
		v.disagrees(store, Disagreement{TooFew: []string{"alone"}})
	}
}
