package sqlite

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/function-chroma/function-chroma/internal/retry"
)

// Running is the database of a running server. SQLite itself refuses writes through it. Only Write has a connection that may write.
type Running struct {
	*connection

	// lent is the connection that Write lends, once it is open.
	lent *connection
	// locks is the file with SQLite's locks, once Write has opened it.
	locks *os.File
	// shared is the file of the database, which has the locks without WAL mode, once Write has opened it.
	shared *os.File
}

// OpenRunning opens the database in a folder that a server may be using.
func OpenRunning(ctx context.Context, folder string) (*Running, error) {
	c, err := connect(ctx, folder, modeRead)
	if err != nil {
		return nil, err
	}
	return &Running{connection: c}, nil
}

// Close the database.
func (r *Running) Close() error {
	connections.giveBack(r.file, r.locks)
	connections.giveBack(r.file, r.shared)
	r.locks, r.shared = nil, nil
	err := r.connection.Close()
	if r.lent != nil {
		err = errors.Join(err, r.lent.Close())
	}
	return err
}

// A Write beside the server.
type Write struct {
	// Timeout is how long the write waits for the server's locks. Closing Stop ends the wait too.
	Timeout time.Duration
	Stop    <-chan struct{}
	// Unsynced says that a power failure may undo the write. A sync keeps the server waiting.
	Unsynced bool
	// WithoutReaders waits until the server has no transaction, and lets none begin. Otherwise the write fails a request that reads and then
	// writes. Such a write must be short, and cannot drop a table or an index.
	WithoutReaders bool
	// Insist is the timeout of a last attempt that ignores readers. Nothing shows whether a reader will write, so it can fail a request.
	// Before that, new requests wait for a fifth of Timeout, so that the running ones can end. Zero: there are no such attempts.
	Insist time.Duration
}

// Write makes one transaction, as soon as the server neither writes nor makes a checkpoint. It waits for neither lock while it has the other:
// the server would skip its checkpoints, or its writes would wait for one.
//
// Chroma's SQLite has the WAL-reset bug: it can lose pages if one connection commits while another one begins a checkpoint. So the write holds
// SQLite's lock for checkpoints. The server skips its checkpoints meanwhile, and so does this connection. Readers cannot cause the bug.
func (r *Running) Write(ctx context.Context, how Write, write func(Writer) error) error {
	wal, err := r.prepareWrite(ctx, how)
	if err != nil {
		return err
	}
	locked := false
	attempt := func() (transient bool, _ error) {
		began, err := r.tryWrite(ctx, how, wal, write)
		select {
		case <-how.Stop:
			locked = false
		default:
			locked = !began && IsBusy(err)
		}
		return locked, err
	}
	policy := retry.Policy{Timeout: how.Timeout, Pause: 5 * time.Millisecond}
	if err := policy.Do(ctx, attempt); !locked || how.Insist == 0 || ctx.Err() != nil {
		return err
	}
	for deadline := time.Now().Add(how.Timeout / 5); wal && time.Now().Before(deadline) && r.makeGap(deadline); {
		if _, err := attempt(); !locked {
			return err
		}
	}
	policy.Timeout, how.WithoutReaders = how.Insist, false
	return policy.Do(ctx, attempt)
}

func (r *Running) prepareWrite(ctx context.Context, how Write) (wal bool, err error) {
	if err := r.openLent(ctx); err != nil {
		return false, err
	}
	if wal, err = InWALMode(ctx, r.lent); err != nil {
		return false, err
	}
	// Only in WAL mode does a power failure undo whole transactions.
	if wal && how.Unsynced {
		return wal, r.lent.exec(ctx, `PRAGMA synchronous = NORMAL`)
	}
	return wal, r.lent.exec(ctx, `PRAGMA synchronous = FULL`)
}

func (r *Running) openLent(ctx context.Context) (err error) {
	if r.lent == nil {
		r.lent, err = connect(ctx, r.folder, modeWrite)
	}
	return err
}

func (r *Running) tryWrite(ctx context.Context, how Write, wal bool, write func(Writer) error) (began bool, err error) {
	commit := func() error {
		began, r.lent.inTransaction = true, true
		defer func() { r.lent.inTransaction = false }()
		if err := write(writer{r.lent}); err != nil {
			return err
		}
		return r.lent.exec(ctx, `COMMIT`)
	}
	if how.WithoutReaders {
		err = r.tryWithoutReaders(ctx, wal, func(begin string) error { return r.transaction(ctx, begin, commit) })
	} else {
		err = r.transaction(ctx, `BEGIN IMMEDIATE`, func() error { return r.PauseCheckpoints(commit) })
	}
	return began, err
}

// transaction that a statement begins and a function commits.
func (r *Running) transaction(ctx context.Context, begin string, commit func() error) error {
	err := r.lent.exec(ctx, begin)
	if err == nil {
		err = commit()
	}
	if err != nil {
		_ = r.lent.exec(context.WithoutCancel(ctx), `ROLLBACK`) // There may be no transaction.
	}
	return err
}

// Version of the data. It changes when another handle or the server has written.
func (r *Running) Version(ctx context.Context) (int64, error) {
	if err := r.openLent(ctx); err != nil {
		return 0, err
	}
	return r.lent.Number(ctx, `PRAGMA data_version`)
}

// A Checkpoint copies pages from the WAL into the database.
type Checkpoint string

const (
	// CheckpointNone only counts the pages.
	CheckpointNone Checkpoint = "NOOP"
	// CheckpointPassive copies the pages that no reader needs.
	CheckpointPassive Checkpoint = "PASSIVE"
	// checkpointTruncate also empties the WAL. It takes the write lock.
	checkpointTruncate Checkpoint = "TRUNCATE"
)

// Checkpoint returns the number of pages that only the WAL has afterwards. The agent's SQLite does not have the WAL-reset bug, so the server
// may write meanwhile.
func (r *Running) Checkpoint(ctx context.Context, kind Checkpoint) (left int, err error) {
	if err := r.openLent(ctx); err != nil {
		return 0, err
	}
	pages, copied, err := r.checkpoint(ctx, kind)
	return pages - copied, err
}

func (r *Running) checkpoint(ctx context.Context, kind Checkpoint) (pages, copied int, err error) {
	busy := 0
	err = r.lent.Each(ctx, func(row Scanner) error { return row.Scan(&busy, &pages, &copied) }, `PRAGMA wal_checkpoint(`+string(kind)+`)`)
	return pages, copied, err
}
