package volume

import (
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// stalledAt these lags. The state asks for one restart for each entry, because a second one would not help. Without lags, the stall ends,
// unless indexes may be torn.
func stalledAt(s state.State, lags []Lag, canStart bool) state.State {
	if s.Stall.IsTorn() {
		s.Stall = &state.Stall{Collections: s.Stall.Collections, Restart: s.Stall.Restart || canStart, Torn: true}
		return s
	}
	if len(lags) == 0 {
		s.Stall = nil
		return s
	}
	next, first := &state.Stall{Restart: s.Stall != nil && s.Stall.Restart}, lags[0].Entry
	for i := range lags {
		next.Collections, first = append(next.Collections, lags[i].Name), min(first, lags[i].Entry)
	}
	if canStart && !next.Restart && first != s.RestartedFor {
		next.Restart, s.RestartedFor = true, first
	}
	s.Stall = next
	return s
}

// ReportStall remembers the collections whose log the running server fails to apply. Without any, it ends an earlier report.
func ReportStall(folder string, lags []Lag) error {
	before, err := state.Read(folder)
	if err != nil {
		return err
	}
	disk, err := filesystem.Read(folder)
	if err != nil {
		return err
	}
	next := stalledAt(before, lags, !disk.Exhausted()) // Chroma cannot start on a full volume.
	if string(next.Message()) == string(before.Message()) {
		return nil
	}
	next.Changed = true
	return state.Write(folder, next)
}
