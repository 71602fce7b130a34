package sqlite

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// LargeWAL is the size from which on the agent empties the WAL. Without readers, SQLite keeps it at half of that.
	LargeWAL = 8 << 20
	// largePages is about that size in pages.
	largePages = 2 * restartPages
	// The patience of an attempt is how long new requests may wait for the running ones. SQLite fails a request that has waited for 10 s.
	leastPatience, usualPatience, mostPatience = 25 * time.Millisecond, 250 * time.Millisecond, 4 * time.Second
	// After an attempt, a Trimmer pauses for pauseFactor times its duration. If it has failed, and nothing is written, it pauses for quietPause.
	pauseFactor, quietPause = 4, 30 * time.Second
)

// A Trimmer empties the WAL beside a running server. SQLite reuses the WAL only in a moment without readers, and never shrinks its file.
type Trimmer struct {
	// earlierPages is the length of the WAL at an earlier call. When the database has these pages, the readers of that time have ended.
	earlierPages int
	last         attempt
}

// An attempt to empty the WAL.
type attempt struct {
	ended time.Time
	took  time.Duration
	// left is the number of pages afterwards.
	left int
}

// patienceAfter an attempt, for a WAL with some pages. It is zero if the next attempt is not due yet.
// Only a WAL that keeps growing is worth more than the usual patience.
func patienceAfter(last attempt, pages int, now time.Time) time.Duration {
	pause, most := pauseFactor*last.took, usualPatience
	switch {
	case pages == last.left && last.took >= usualPatience:
		pause = quietPause
	case pages > max(last.left, largePages):
		most = mostPatience
	}
	if now.Sub(last.ended) < pause {
		return 0
	}
	byLength := usualPatience * time.Duration(min(pages, largePages)) / largePages
	return min(max(leastPatience, byLength, 2*last.took), most)
}

// Trim the WAL if it is larger than a size. Call it several times a second. New requests wait meanwhile, as they wait for each write without
// WAL mode. While a long reader like a backup keeps the writes in the WAL, Trim does nothing.
func (t *Trimmer) Trim(ctx context.Context, r *Running, large int64) error {
	if StatWAL(r.folder).Size <= large {
		t.Forget()
		return nil
	}
	pages, ended, err := t.earlierReadersEnded(ctx, r)
	if began := time.Now(); err == nil && ended {
		if patience := patienceAfter(t.last, pages, began); patience > 0 {
			if err = r.emptyWAL(ctx, began.Add(patience)); err == nil {
				pages = 0
			}
			t.last = attempt{ended: time.Now(), took: time.Since(began), left: pages}
		}
		t.earlierPages = pages
	}
	if IsBusy(err) {
		return nil
	}
	return err
}

// Forget the readers of a WAL that is no longer large.
func (t *Trimmer) Forget() { t.earlierPages = 0 }

func (t *Trimmer) earlierReadersEnded(ctx context.Context, r *Running) (pages int, ended bool, err error) {
	if err := r.openLent(ctx); err != nil {
		return 0, false, err
	}
	pages, copied, err := r.checkpoint(ctx, CheckpointNone)
	switch {
	case err != nil, pages < 0: // SQLite says -1 if it cannot count them now.
		return 0, false, err
	case t.earlierPages == 0:
		t.earlierPages = max(pages, 1)
		return pages, false, nil
	case pages < t.earlierPages, copied >= t.earlierPages:
		return pages, true, nil
	case pages == t.earlierPages && pages-copied < restartPages:
		// The writes have stopped. After a complete checkpoint, all readers would share the first mark, which drain cannot close to them.
		return pages, true, nil
	}
	_, copied, err = r.checkpoint(ctx, CheckpointPassive) // The server makes checkpoints only after its own writes.
	return pages, copied >= t.earlierPages, err
}

// emptyWAL in a moment without transactions. Its write lock would fail a transaction that has read and then writes.
func (r *Running) emptyWAL(ctx context.Context, deadline time.Time) error {
	defer connections.exclude(r.file)()
	return r.withoutWaiting(ctx, func() error {
		for {
			if err := r.drain(deadline); err != nil {
				return err
			}
			// A request can begin in one of the short gaps between the locks.
			if err := r.truncateDrained(ctx); !IsBusy(err) || time.Now().After(deadline) {
				return err
			}
			time.Sleep(drainPoll)
		}
	})
}

// truncateDrained hands the marks of drain over to SQLite, each just before SQLite needs it.
func (r *Running) truncateDrained(ctx context.Context) (err error) {
	defer func() { err = errors.Join(err, r.admit()) }()
	onHangingDisk := time.AfterFunc(longestLockout, func() { _ = r.admit() })
	defer onHangingDisk.Stop()
	if err := r.lock(lockOpenFile, unix.F_UNLCK, firstMark, firstMark); err != nil {
		return err
	}
	pages, copied, err := r.checkpoint(ctx, CheckpointPassive)
	if err != nil {
		return err
	}
	if pages < 0 || copied < pages { // The server makes a checkpoint itself.
		return errCheckpoint
	}
	if err := r.lock(lockOpenFile, unix.F_WRLCK, firstMark, firstMark); err != nil {
		return errors.Join(errReaders, err)
	}
	if stillDrained := onHangingDisk.Reset(longestLockout); !stillDrained {
		return errReaders
	}
	if err := r.lock(lockOpenFile, unix.F_UNLCK, firstMark+1, lastMark); err != nil {
		return err
	}
	if pages, _, err = r.checkpoint(ctx, checkpointTruncate); err == nil && pages != 0 {
		return errReaders
	}
	return err
}
