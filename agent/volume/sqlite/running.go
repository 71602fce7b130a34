package sqlite

import (
	"context"
	"errors"
	"os"
	"time"
)

// Running is the database of a running server. SQLite itself refuses writes through it. Only Write has a connection that may write.
type Running struct {
	*connection

	// lent is the connection that Write lends, once it is open.
	lent *connection
	// locks is the file with SQLite's locks, once Write has opened it.
	locks *os.File
}

// Beside opens the database in a folder that a server may be using.
func Beside(ctx context.Context, folder string) (*Running, error) {
	c, err := connect(ctx, folder, modeRead)
	if err != nil {
		return nil, err
	}
	return &Running{connection: c}, nil
}

// Close the database.
func (r *Running) Close() error {
	err := r.connection.Close()
	if r.lent != nil {
		err = errors.Join(err, r.lent.Close())
	}
	return err
}

// A Write beside the server.
type Write struct {
	// Patience is how long the write waits for the server's locks. Closing Stop ends the wait too.
	Patience time.Duration
	Stop     <-chan struct{}
	// Unsynced says that a power failure may undo the write. A sync keeps the server waiting.
	Unsynced bool
}

// Write makes one transaction, as soon as the server neither writes nor makes a checkpoint. It waits for neither lock while it has the other:
// the server would skip its checkpoints, or its writes would wait for one.
//
// Chroma's SQLite has the WAL-reset bug: it can lose pages if one connection commits while another one begins a checkpoint. So the write holds
// SQLite's lock for checkpoints. The server skips its checkpoints meanwhile, and so does this connection. Readers cannot cause the bug.
func (r *Running) Write(ctx context.Context, how Write, write func(Writer) error) error {
	if err := r.prepareWrite(ctx, how); err != nil {
		return err
	}
	for deadline := time.Now().Add(how.Patience); ; time.Sleep(5 * time.Millisecond) {
		began, err := r.tryWrite(ctx, write)
		if began || !IsBusy(err) || time.Now().After(deadline) {
			return err
		}
		select {
		case <-how.Stop:
			return err
		default:
		}
	}
}

func (r *Running) prepareWrite(ctx context.Context, how Write) error {
	if err := r.openLent(ctx); err != nil {
		return err
	}
	// Only in WAL mode does a power failure undo whole transactions.
	if wal, err := InWALMode(ctx, r.lent); err != nil {
		return err
	} else if wal && how.Unsynced {
		return r.lent.exec(ctx, `PRAGMA synchronous = NORMAL`)
	}
	return r.lent.exec(ctx, `PRAGMA synchronous = FULL`)
}

func (r *Running) openLent(ctx context.Context) (err error) {
	if r.lent == nil {
		r.lent, err = connect(ctx, r.folder, modeWrite)
	}
	return err
}

func (r *Running) tryWrite(ctx context.Context, write func(Writer) error) (began bool, err error) {
	if err = r.lent.exec(ctx, `BEGIN IMMEDIATE`); err == nil {
		err = r.PauseCheckpoints(func() error {
			began, r.lent.inTransaction = true, true
			defer func() { r.lent.inTransaction = false }()
			if err := write(writer{r.lent}); err != nil {
				return err
			}
			return r.lent.exec(ctx, `COMMIT`)
		})
	}
	if err != nil {
		_ = r.lent.exec(context.WithoutCancel(ctx), `ROLLBACK`) // There may be no transaction.
	}
	return began, err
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
)

// Checkpoint returns the number of pages that only the WAL has afterwards. The agent's SQLite does not have the WAL-reset bug, so the server
// may write meanwhile.
func (r *Running) Checkpoint(ctx context.Context, kind Checkpoint) (left int, err error) {
	if err := r.openLent(ctx); err != nil {
		return 0, err
	}
	busy, pages, copied := 0, 0, 0
	err = r.lent.Each(ctx, func(row Scanner) error { return row.Scan(&busy, &pages, &copied) }, `PRAGMA wal_checkpoint(`+string(kind)+`)`)
	return pages - copied, err
}
