package sqlite

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// LargeWAL is the size from which on a Trimmer empties the WAL. Without readers, SQLite keeps it at half of that.
	LargeWAL = 8 << 20
	// patiencePerPage is how long requests may wait for the running ones, for each page in the WAL: a quarter of a second at LargeWAL.
	// So only reads that are slower than that make the WAL grow further.
	patiencePerPage = 125 * time.Microsecond
	// SQLite fails a transaction that cannot begin for 10 s.
	leastPatience, mostPatience = 25 * time.Millisecond, 4 * time.Second
	// trimPause is how many times as long as an attempt took the requests then run undisturbed.
	trimPause = 4
)

// A Trimmer empties the WAL beside a running server. SQLite reuses the WAL only in a moment without readers, and never shrinks its file.
type Trimmer struct {
	// Folder of the database.
	Folder string

	// awaited is the length of the WAL at an earlier call. When the database has these pages, the readers of that time have ended.
	awaited int
	paused  time.Time
}

// Trim the WAL if it is large. Call it several times a second. Requests wait meanwhile, as they wait for each write without WAL mode.
// While a long reader like a backup needs the WAL, Trim does nothing.
func (t *Trimmer) Trim(ctx context.Context) (err error) {
	if file, err := os.Stat(filepath.Join(t.Folder, Database+"-wal")); err != nil || file.Size() <= LargeWAL || time.Now().Before(t.paused) {
		t.awaited = 0
		return nil
	}
	r, err := OpenRunning(ctx, t.Folder)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	pages, ended, err := t.earlierReadersEnded(ctx, r)
	if err == nil && ended {
		began := time.Now()
		err = r.emptyWAL(ctx, began.Add(min(max(time.Duration(pages)*patiencePerPage, leastPatience), mostPatience)))
		t.awaited, t.paused = 0, time.Now().Add(trimPause*time.Since(began))
	}
	if IsBusy(err) {
		return nil
	}
	return err
}

func (t *Trimmer) earlierReadersEnded(ctx context.Context, r *Running) (pages int, ended bool, err error) {
	if err := r.openLent(ctx); err != nil {
		return 0, false, err
	}
	pages, copied, err := r.checkpoint(ctx, CheckpointNone)
	switch {
	case err != nil, pages < 0: // SQLite says -1 if it cannot count them now.
		return 0, false, err
	case t.awaited == 0:
		t.awaited = max(pages, 1)
		return pages, false, nil
	case pages >= t.awaited && copied < t.awaited: // The server makes checkpoints only after its own writes.
		_, copied, err = r.checkpoint(ctx, CheckpointPassive)
	}
	return pages, pages < t.awaited || copied >= t.awaited, err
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
	hanging := time.AfterFunc(longestLockout, func() { _ = r.admit() })
	defer hanging.Stop()
	if err := r.lock(lockOpenFile, unix.F_UNLCK, firstMark, firstMark); err != nil {
		return err
	}
	pages, copied, err := r.checkpoint(ctx, CheckpointPassive)
	switch {
	case err != nil:
		return err
	case pages < 0, copied < pages, r.lock(lockOpenFile, unix.F_WRLCK, firstMark, firstMark) != nil, !hanging.Stop():
		return errReaders
	}
	defer time.AfterFunc(longestLockout, func() { _ = r.admit() }).Stop()
	if err := r.lock(lockOpenFile, unix.F_UNLCK, firstMark+1, lastMark); err != nil {
		return err
	}
	if pages, _, err = r.checkpoint(ctx, checkpointTruncate); err == nil && pages != 0 {
		return errReaders
	}
	return err
}
