package brake

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A Guard keeps the WAL small, and keeps it from filling the volume. A budget cannot do that: no trigger knows whether
// a reader keeps SQLite from reusing the WAL.
//
// If the WAL outgrows its share, new requests wait until the Guard has emptied it. If a reader like a backup takes too
// long for that, the Guard pauses all changes of records until the reader has ended.
type Guard struct {
	folder  string
	trimmer sqlite.Trimmer
	// db stays open while space is tight, because opening it can take longer than a request.
	db *sqlite.Running
	// seen is the WAL at the last look.
	seen   sqlite.WALFile
	share  atomic.Pointer[Share]
	paused atomic.Bool
}

// NewGuard of the WAL in a folder. Until its first SetShare, it only trims the WAL.
func NewGuard(folder string) *Guard {
	g := &Guard{folder: folder}
	g.SetShare(Share{Largest: math.MaxInt64 - tight, Spare: tight})
	return g
}

// SetShare of the volume that the WAL may take. Another goroutine can call it.
func (g *Guard) SetShare(share Share) { g.share.Store(&share) }

// IsPausing says whether the server must change no records. Another goroutine can call it.
func (g *Guard) IsPausing() bool { return g.paused.Load() }

// interval between two looks at a WAL of some size. The less space is left, the shorter it is.
func (s Share) interval(wal int64) time.Duration {
	left := min(max(0, s.Largest+s.Spare-wal), tight)
	return max(longestInterval*time.Duration(left)/tight, shortestInterval)
}

// Wait until the next Look is due, or the context ends.
func (g *Guard) Wait(ctx context.Context) {
	for began, now := time.Now(), g.seen; time.Since(began) < longestInterval; {
		share, interval := g.share.Load(), longestInterval
		if !g.IsPausing() {
			interval = share.interval(now.Size)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(interval):
		}
		if now = sqlite.StatWAL(g.folder); now.Size > share.Largest && now != g.seen {
			return
		}
	}
}

// Look at the WAL, and empty it if that is due.
func (g *Guard) Look(ctx context.Context) (err error) {
	share := g.share.Load()
	g.seen = sqlite.StatWAL(g.folder)
	large := min(share.Largest, sqlite.LargeWAL)
	isTight := g.seen != sqlite.WALFile{} && share.interval(g.seen.Size) < longestInterval
	if g.seen.Size <= large && !isTight {
		g.trimmer.Forget()
		g.paused.Store(false)
		return g.Close()
	}
	if g.db == nil {
		if g.db, err = sqlite.OpenRunning(ctx, g.folder); err != nil {
			return err
		}
	}
	if err = g.stopOverflow(ctx, share.Largest); err == nil {
		err = g.trimmer.Trim(ctx, g.db, large)
	}
	if sqlite.IsBusy(err) { // The next look tries again.
		err = nil
	}
	if err != nil || !isTight {
		return errors.Join(err, g.Close())
	}
	return nil
}

// stopOverflow empties the WAL, or begins or ends a pause.
func (g *Guard) stopOverflow(ctx context.Context, largest int64) error {
	if g.IsPausing() { // Requests do not wait for the same reader again.
		overflows, err := g.db.Overflows(ctx, sqlite.CheckpointPassive, largest)
		g.paused.Store(overflows || err != nil)
		return err
	}
	if overflows, err := g.db.Overflows(ctx, sqlite.CheckpointNone, largest); err != nil || !overflows {
		return err
	}
	failure := g.db.EmptyWAL(ctx) // Besides a reader, the cause can be a checkpoint that does not fit.
	if failure == nil {
		return nil
	}
	if overflows, err := g.db.Overflows(ctx, sqlite.CheckpointNone, largest); err != nil || !overflows {
		return errors.Join(failure, err)
	}
	g.paused.Store(true)
	// The requests that had to wait are still asleep, so this write comes first. If it fails, the Gauge stores the pause.
	how := sqlite.Write{Timeout: time.Second, Unsynced: true}
	return cmp.Or(failure, g.db.Write(ctx, how, func(db sqlite.Writer) error { return pause(ctx, db) }))
}

// Close the database. The next Look opens it again.
func (g *Guard) Close() error {
	db := g.db
	if g.db = nil; db == nil {
		return nil
	}
	return db.Close()
}
