package volume

import (
	"context"
	"errors"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// TornIndexes finds the indexes that a server was writing when it was killed. The kubelet restarts its container without Prepare, and
// the next server crashes on such an index, or fails its requests.
type TornIndexes struct {
	Folder string

	// starts of the server at the last look.
	starts int
	// suspects are the times at which indexes were last written, by their segments.
	suspects map[string]time.Time
}

// Look returns the collections whose index is unfinished, and unchanged since the last look. A running server also leaves an index
// unfinished for a moment, so wait some seconds between two looks.
func (t *TornIndexes) Look(ctx context.Context) (torn []Lag, err error) {
	s, err := state.Read(t.Folder)
	if err != nil || !s.Record.Running().Known() {
		return nil, err
	}
	v, err := chromadb.Open(ctx, t.Folder, sqlite.OpenRunning)
	if errors.Is(err, chromadb.ErrEmpty) || errors.Is(err, chromadb.ErrUnknownFormat) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	starts, err := chromadb.Starts(ctx, v)
	restarted := s.ServerRestarted(starts) && starts != t.starts
	if err != nil || !restarted && !t.HasSuspects() {
		return nil, err
	}
	collections, err := chromadb.Positions(ctx, v)
	if err != nil {
		return nil, err
	}
	suspects := map[string]time.Time{}
	for _, c := range collections {
		folder := chromadb.IndexFolder(v, &c)
		switch written, _ := hnsw.LastWritten(folder); {
		case !written.After(s.Checked): // Prepare has seen these files, so another Pod would not help.
		case written.Equal(t.suspects[c.VectorSegment]):
			unfinished := isUnfinished(folder, &c, serverOf(s.Record.Running()))
			if after, _ := hnsw.LastWritten(folder); unfinished && after.Equal(written) {
				suspects[c.VectorSegment], torn = written, append(torn, Lag{Collection: c, Entry: c.Indexed + 1})
			}
		case restarted:
			suspects[c.VectorSegment] = written
		}
	}
	t.starts, t.suspects = starts, suspects
	return torn, nil
}

// HasSuspects says whether the next look can find a torn index, even without another restart.
func (t *TornIndexes) HasSuspects() bool { return len(t.suspects) > 0 }

func isUnfinished(folder string, c *chromadb.Collection, server hnsw.Server) bool {
	if hnsw.VectorsSize(folder) == 0 { // Without the file of the IDs, only a strict server reads the others.
		return server == hnsw.ServerStrict && !hnsw.Blank(folder, c.Dimension)
	}
	fit, _ := hnsw.ServerLenient.Fit(folder, c.Dimension, c.Indexed)
	return fit == hnsw.FitFaulty
}
