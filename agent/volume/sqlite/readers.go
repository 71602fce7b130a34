package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// Some transactions of Chroma read and then write. SQLite fails them at once if another connection has the write lock, or has committed since
// their read. But it lets a transaction wait that has not begun to read. So a write can fail no request if it first locks out all readers.

const (
	// Each reader in WAL mode locks one of these bytes of chroma.sqlite3-shm, the read marks. The first is for readers that ignore the WAL.
	firstMark, lastMark = 123, 127
	// Each reader in the other modes locks these bytes of the database. It can begin only while no writer has the pending byte.
	pendingByte, sharedFirst, sharedBytes = 1 << 30, 1<<30 + 2, 510
	// longestLockout of readers. They fail after about 10 s, so a write on a hanging disk lets them in again.
	longestLockout = 2 * time.Second
	// restartPages is the length of the WAL at which the server makes a checkpoint after each commit.
	restartPages = 1000
)

var errReaders = errors.New("the database has readers")

// tryWithoutReaders runs a transaction while no other one is open. The function gets the statement that begins it.
func (r *Running) tryWithoutReaders(ctx context.Context, wal bool, transaction func(begin string) error) error {
	if !wal {
		return r.withoutWaiting(ctx, func() error {
			return r.withPendingByte(ctx, func() error { return transaction(`BEGIN EXCLUSIVE`) })
		})
	}
	defer connections.exclude(r.file)()
	if err := r.restartWAL(ctx); err != nil {
		return err
	}
	return r.PauseCheckpoints(func() error {
		// With the first mark, the connection would need another one in the middle of its commit.
		return r.withMarks(firstMark, firstMark, func() error {
			return r.whileReading(ctx, func() error {
				return r.lockOutReaders(func() error { return transaction(`BEGIN IMMEDIATE`) })
			})
		})
	})
}

// whileReading keeps the read lock of the lent connection from before a function until after it. The query has one row, also without tables.
func (r *Running) whileReading(ctx context.Context, run func() error) error {
	ctx = context.WithoutCancel(ctx)
	var failed error
	err := r.lent.Each(ctx, func(Scanner) error { failed = run(); return failed }, `SELECT count(*) FROM sqlite_schema`)
	if failed == nil {
		return err
	}
	_ = r.lent.exec(ctx, `ROLLBACK`) // After an interrupt, SQLite refuses every statement until the query has ended.
	return failed
}

// lockOutReaders while a function runs. The lent connection must keep a read mark, other than the first, all the time.
func (r *Running) lockOutReaders(run func() error) error {
	unlock := func() error { return r.lock(lockOpenFile, unix.F_UNLCK, firstMark+1, lastMark) }
	var taken []int64
	for mark := int64(firstMark + 1); mark <= lastMark; mark++ {
		if r.lock(lockOpenFile, unix.F_WRLCK, mark, mark) != nil {
			taken = append(taken, mark)
		}
	}
	// One mark is the connection's own. Its lock belongs to the process, which can make it exclusive unless the server shares it.
	if len(taken) != 1 || r.lock(unix.F_SETLK, unix.F_WRLCK, taken[0], taken[0]) != nil {
		return errors.Join(errReaders, unlock())
	}
	// The own mark stays locked for reading. SQLite unlocks it after the last reader of this process, which can be a backup.
	admit := sync.OnceValue(func() error { return errors.Join(unlock(), r.lock(unix.F_SETLK, unix.F_RDLCK, taken[0], taken[0])) })
	defer time.AfterFunc(longestLockout, func() { _ = admit() }).Stop() // The second call returns the error.
	return errors.Join(run(), admit())
}

// withMarks runs a function while no connection, also of this process, has one of these read marks.
func (r *Running) withMarks(first, last int64, run func() error) error {
	if err := r.lock(lockOpenFile, unix.F_WRLCK, first, last); err != nil {
		return fmt.Errorf("%w: %w", errReaders, err)
	}
	return errors.Join(run(), r.lock(lockOpenFile, unix.F_UNLCK, first, last))
}

// restartWAL if it is long, and the database has all of its pages. An ordinary write does that itself, but needs the read marks for it.
func (r *Running) restartWAL(ctx context.Context) error {
	pages, copied, err := r.checkpoint(ctx, CheckpointNone)
	if err != nil || pages < restartPages || copied < pages {
		return err
	}
	if err := r.openLocks(); err != nil {
		return err
	}
	return r.withoutWaiting(ctx, func() error {
		return r.withMarks(firstMark, firstMark, func() error {
			// SQLite takes the write lock a few system calls before the other marks, so no reader may be there already.
			if err := r.withMarks(firstMark+1, lastMark, func() error { return nil }); err != nil {
				return err
			}
			_, _, err := r.checkpoint(ctx, checkpointTruncate)
			return err
		})
	})
}

// withPendingByte keeps new readers of the server out, and runs a function if no reader is left. BEGIN EXCLUSIVE alone notices a reader only
// after it has taken the write lock.
func (r *Running) withPendingByte(ctx context.Context, run func() error) (err error) {
	if r.shared == nil {
		if r.shared, err = r.openForLocks(r.file); err != nil {
			return err
		}
	}
	locked := false
	// The lock belongs to the process, so that the lent connection can take it too. SQLite releases it when a read begins, so the read is first.
	err = r.whileReading(ctx, func() error {
		if err := lockBytes(r.shared, unix.F_SETLK, unix.F_WRLCK, pendingByte, pendingByte); err != nil {
			return fmt.Errorf("%w: %w", errReaders, err)
		}
		locked = true
		found := unix.Flock_t{Type: unix.F_WRLCK, Whence: io.SeekStart, Start: sharedFirst, Len: sharedBytes}
		if err := unix.FcntlFlock(r.shared.Fd(), unix.F_GETLK, &found); err != nil {
			return fmt.Errorf("cannot read the locks of the database: %w", err)
		}
		if found.Type != unix.F_UNLCK {
			return errReaders
		}
		return run()
	})
	if !locked { // Another connection of this process can have the byte.
		return err
	}
	return errors.Join(err, lockBytes(r.shared, unix.F_SETLK, unix.F_UNLCK, pendingByte, pendingByte))
}

// withoutWaiting for locks. SQLite would keep the write lock while it waits for a reader.
func (r *Running) withoutWaiting(ctx context.Context, run func() error) error {
	// SQLite applies this setting when it prepares the statement, so the statement cannot be kept.
	set := func(milliseconds string) error {
		if _, err := r.lent.conn.ExecContext(context.WithoutCancel(ctx), `PRAGMA busy_timeout = `+milliseconds); err != nil {
			return fmt.Errorf("cannot set the timeout for locks: %w", err)
		}
		return nil
	}
	if err := set("0"); err != nil {
		return err
	}
	return errors.Join(run(), set(busyTimeout))
}
