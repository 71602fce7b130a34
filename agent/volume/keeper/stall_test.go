package keeper

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

func TestOneRestartForEachEntry(t *testing.T) {
	lags, names := []chromadb.Lag{{Collection: chromadb.Collection{Name: "docs"}, Entry: 7}}, []string{"docs"}
	asks, waits := &state.Stall{Collections: names, Restart: true}, &state.Stall{Collections: names}
	torn := func(restart bool) state.State {
		return state.State{Stall: &state.Stall{Collections: names, Restart: restart, Torn: true}}
	}
	for name, tc := range map[string]struct {
		before   state.State
		lags     []chromadb.Lag
		canStart bool
		want     state.State
	}{
		"FirstTime":        {state.State{}, lags, true, state.State{Stall: asks, RestartedFor: 7}},
		"SamePod":          {state.State{Stall: asks, RestartedFor: 7}, lags, true, state.State{Stall: asks, RestartedFor: 7}},
		"NextPod":          {state.State{RestartedFor: 7}, lags, true, state.State{Stall: waits, RestartedFor: 7}},
		"AnotherEntry":     {state.State{RestartedFor: 3}, lags, true, state.State{Stall: asks, RestartedFor: 7}},
		"FullVolume":       {state.State{}, lags, false, state.State{Stall: waits}},
		"TornOnFullVolume": {torn(false), nil, false, torn(false)},
		"TornWithSpace":    {torn(false), nil, true, torn(true)},
		"Ended":            {state.State{Stall: waits, RestartedFor: 7}, nil, true, state.State{RestartedFor: 7}},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, stalledAt(tc.before, tc.lags, tc.canStart)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
