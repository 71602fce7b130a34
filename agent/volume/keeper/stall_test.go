package keeper

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

func TestOneRestartForEachEntry(t *testing.T) {
	lags, names := []chromadb.Lag{{Name: "docs", Entry: 7}}, []string{"docs"}
	asks, waits := &state.Stall{Collections: names, Restart: true}, &state.Stall{Collections: names}
	stalled := func(stall *state.Stall, restartedFor int64) state.State {
		return state.State{RestartedFor: restartedFor, Stall: stall}
	}
	torn := func(restart bool) state.State {
		return state.State{Stall: &state.Stall{Collections: names, Restart: restart, Torn: true}}
	}
	for name, tc := range map[string]struct {
		before   state.State
		lags     []chromadb.Lag
		canStart bool
		want     state.State
	}{
		"FirstTime":        {stalled(nil, 0), lags, true, stalled(asks, 7)},
		"SamePod":          {stalled(asks, 7), lags, true, stalled(asks, 7)},
		"NextPod":          {stalled(nil, 7), lags, true, stalled(waits, 7)},
		"AnotherEntry":     {stalled(nil, 3), lags, true, stalled(asks, 7)},
		"FullVolume":       {stalled(nil, 0), lags, false, stalled(waits, 0)},
		"TornOnFullVolume": {torn(false), nil, false, torn(false)},
		"TornWithSpace":    {torn(false), nil, true, torn(true)},
		"Ended":            {stalled(waits, 7), nil, true, stalled(nil, 7)},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, stalledAt(tc.before, tc.lags, tc.canStart)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
