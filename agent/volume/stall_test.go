package volume

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/server/client"
)

func TestOneRestartForEachEntry(t *testing.T) {
	lags, names := []Lag{{Collection: Collection{Name: "docs"}, Entry: 7}}, []string{"docs"}
	asks, waits := &stall{Collections: names, Restart: true}, &stall{Collections: names}
	for name, tc := range map[string]struct {
		before   state
		lags     []Lag
		canStart bool
		want     state
	}{
		"FirstTime":    {state{}, lags, true, state{Stall: asks, RestartedFor: 7}},
		"SamePod":      {state{Stall: asks, RestartedFor: 7}, lags, true, state{Stall: asks, RestartedFor: 7}},
		"NextPod":      {state{RestartedFor: 7}, lags, true, state{Stall: waits, RestartedFor: 7}},
		"AnotherEntry": {state{RestartedFor: 3}, lags, true, state{Stall: asks, RestartedFor: 7}},
		"FullVolume":   {state{}, lags, false, state{Stall: waits}},
		"Ended":        {state{Stall: waits, RestartedFor: 7}, nil, true, state{RestartedFor: 7}},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, tc.before.stalledAt(tc.lags, tc.canStart)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// TestCollectionWithoutDimensionIsErased: the server never applies the log of such a collection.
func TestCollectionWithoutDimensionIsErased(t *testing.T) {
	t.Parallel()
	n, erase := startNightly(t, t.TempDir(), 2), options()
	must(t, n.chroma.Delete(t.Context(), n.collection, client.Selection{IDs: []string{"x"}}))
	erase.Erase.Request = "1"
	got := n.restart(erase).Compact
	if left := n.number(`SELECT count(*) FROM embeddings_queue WHERE id = 'x'`); got.State != v1alpha1.CompactErased || left != 0 {
		t.Errorf("want no deleted ID, got %d and %+v", left, got)
	}
	n.write(1)
	if got := len(contentOf(t, n.chroma, "documents")); got != nightlyRecords {
		t.Errorf("want %d records after the next write, got %d", nightlyRecords, got)
	}
}
