package sqlite

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Stopped is the database while no server uses it.
type Stopped struct{ writer }

// OpenStopped opens the database in a folder that no server uses. SQLite then completes or undoes a write that a power failure interrupted.
func OpenStopped(ctx context.Context, folder string) (*Stopped, error) {
	return stopped(ctx, folder, modeWrite)
}

// Create the database in a folder, unless it exists.
func Create(ctx context.Context, folder string) (*Stopped, error) {
	return stopped(ctx, folder, modeCreate)
}

func stopped(ctx context.Context, folder string, m mode) (*Stopped, error) {
	c, err := connect(ctx, folder, m)
	if err != nil {
		return nil, err
	}
	return &Stopped{writer{c}}, nil
}

// Reconnect after another file has replaced the database.
func (s *Stopped) Reconnect(ctx context.Context) error {
	next, err := OpenStopped(context.WithoutCancel(ctx), s.folder)
	if err != nil {
		return err
	}
	err = s.Close()
	*s.connection = *next.connection // A deferred Close has this pointer already.
	return err
}

// longestBatch of writes. The journal of one transaction could need as much space as all of its writes.
const longestBatch = 100 * time.Millisecond

// InBatches makes the writes of a function in several transactions. The function calls next wherever one may end.
func (s *Stopped) InBatches(ctx context.Context, write func(next func() error) error) error {
	began := time.Now()
	return s.Transaction(ctx, func() error {
		return write(func() error {
			if time.Since(began) < longestBatch {
				return nil
			}
			defer func() { began = time.Now() }()
			return s.exec(ctx, `COMMIT; BEGIN IMMEDIATE`)
		})
	})
}

// WithoutSync of each transaction. In WAL mode, a power failure can then undo the last ones, but only whole ones.
func (s *Stopped) WithoutSync(ctx context.Context, write func() error) error {
	if wal, err := InWALMode(ctx, s); err != nil || !wal {
		return write()
	}
	if err := s.exec(ctx, `PRAGMA synchronous = NORMAL`); err != nil {
		return err
	}
	return errors.Join(write(), s.exec(context.WithoutCancel(ctx), `PRAGMA synchronous = FULL`))
}

// journalWAL is how SQLite calls its WAL mode.
const journalWAL = "wal"

// SetJournal chooses SQLite's WAL mode on a local disk. In this mode, a new collection survives a power failure, and a backup does not stop
// the writes.
func (s *Stopped) SetJournal(ctx context.Context, localDisk bool) (withoutWAL bool, err error) {
	journal := "delete"
	if localDisk {
		journal = journalWAL
	}
	// SQLite answers with the mode that is in effect.
	if err := s.Each(ctx, func(row Scanner) error { return row.Scan(&journal) }, `PRAGMA journal_mode = `+journal); err != nil {
		return false, fmt.Errorf("cannot set the journal mode: %w", err)
	}
	return journal != journalWAL, nil
}

// InWALMode says whether readers and the writer of the database work at the same time.
func InWALMode(ctx context.Context, db Reader) (bool, error) {
	journal := ""
	err := db.Each(ctx, func(row Scanner) error { return row.Scan(&journal) }, `PRAGMA journal_mode`)
	return journal == journalWAL, err
}
