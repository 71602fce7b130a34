package keeper

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/report"
)

// CountWrites of a running server, and call found for each collection and interval with writes, in this order. The
// writes up to the start of the history are not counted, because they may be merged. It reads the whole log of each
// collection that has writes in the period.
func CountWrites(ctx context.Context, folder string, p log.Period, found func(report.Activity) error) (err error) {
	s, err := state.Read(folder)
	if err != nil {
		return err
	}
	v, err := chromadb.Open(ctx, folder, sqlite.OpenRunning)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	if wal, err := sqlite.InWALMode(ctx, v); err != nil {
		return err
	} else if !wal {
		return volume.WhyNotWAL(folder, s)
	}
	since, err := log.TrustedHistory(ctx, v, s)
	if err != nil || since.IsZero() {
		return errors.Join(log.ErrNoHistory, err)
	}
	return log.CountWrites(ctx, v, since, p, found)
}
