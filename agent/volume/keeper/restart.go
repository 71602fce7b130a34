package keeper

import (
	"context"
	"errors"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// A Restart of the server without prepare.Run, as after a kill. If the last server was writing an index, the next one
// can crash on it, or finish it with wrong vectors.
type Restart struct {
	// Starts of the server until now.
	Starts int
	// Suspects are the collections whose indexes may be torn.
	Suspects []string
}

// FindRestart that is not reported yet. It returns nil if there is none. The time is when the last successful call
// began, and can be zero.
func FindRestart(ctx context.Context, folder string, since time.Time) (found *Restart, err error) {
	s, err := state.Read(folder)
	if err != nil || !s.Record.Running().Known() || !s.IndexesChecked() { // Then another Pod would not help.
		return nil, err
	}
	v, err := chromadb.Open(ctx, folder, sqlite.OpenRunning)
	if err != nil {
		if errors.Is(err, chromadb.ErrEmpty) || errors.Is(err, chromadb.ErrUnknownFormat) {
			err = nil
		}
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	starts, err := chromadb.Starts(ctx, v)
	if err != nil || !s.ServerRestarted(starts) || starts == s.ReportedStart {
		return nil, err
	}
	collections, err := chromadb.Positions(ctx, v)
	if err != nil {
		return nil, err
	}
	found = &Restart{Starts: starts}
	for i := range collections {
		if c := &collections[i]; mayBeTorn(chromadb.IndexFolder(v, c), c, s, since) {
			found.Suspects = append(found.Suspects, c.Name)
		}
	}
	return found, nil
}

// mayBeTorn says whether an index is unfinished, or whether the new server can have hidden that by writing it again.
func mayBeTorn(folder string, c *chromadb.Collection, s state.State, since time.Time) bool {
	if written, _ := hnsw.LastWritten(folder); !written.After(s.Checked) {
		return false // prepare.Run has seen these files.
	}
	if hnsw.VectorsSize(folder) == 0 { // Without the file of the IDs, only a strict server reads the others.
		return volume.ServerOf(s.Record.Running()) == hnsw.ServerStrict && !hnsw.Blank(folder, c.Dimension)
	}
	fit, _ := hnsw.ServerLenient.Fit(folder, c.Dimension, c.Indexed)
	written, _ := hnsw.LastWritten(folder) // The server can have written it meanwhile.
	return fit == hnsw.FitFaulty || written.After(since)
}

// Report the restart. With suspects, the state asks for a new Pod. The first request stays, because each change
// restarts a container.
func (r *Restart) Report(folder string) error {
	disk, err := filesystem.Read(folder)
	if err != nil {
		return err
	}
	return state.Update(folder, func(s *state.State) {
		s.ReportedStart = r.Starts
		if len(r.Suspects) > 0 && !s.Stall.IsTorn() {
			s.Stall, s.Changed = &state.Stall{Collections: r.Suspects, Restart: !disk.Exhausted(), Torn: true}, true
		}
	})
}
