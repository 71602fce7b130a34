package keeper

import (
	"context"
	"errors"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// stalledAt these lags. The state asks for one restart for each entry, because a second one would not help. Without
// lags, the stall ends, unless indexes may be torn.
func stalledAt(s state.State, lags []chromadb.Lag, canStart bool) state.State {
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

// ReportStall remembers the collections whose log the running server fails to apply. Without any, it ends an earlier
// report.
func ReportStall(folder string, lags []chromadb.Lag) error {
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

// Lagging returns the collections of a running server whose writes are not all applied. Each write lags for a moment.
func Lagging(ctx context.Context, folder string) (found []chromadb.Lag, err error) {
	v, err := chromadb.Open(ctx, folder, sqlite.OpenRunning)
	if errors.Is(err, chromadb.ErrEmpty) || errors.Is(err, chromadb.ErrUnknownFormat) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	found, err = chromadb.Lags(ctx, v)
	// The server applies nothing until a collection has a dimension.
	return slices.DeleteFunc(found, func(lag chromadb.Lag) bool { return lag.Dimension == 0 }), err
}
