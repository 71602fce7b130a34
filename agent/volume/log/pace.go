package log

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Alone is the pace before the server starts.
type Alone struct{ *sqlite.Stopped }

func (Alone) largest() int { return math.MaxInt }

func (a Alone) write(ctx context.Context, _ *chromadb.Collection, next func(sqlite.Writer) (bool, error), finish func(sqlite.Writer) error) error {
	return a.Transaction(ctx, func() (err error) {
		for more := true; more && err == nil; {
			more, err = next(a)
		}
		if err != nil {
			return err
		}
		return finish(a)
	})
}

const (
	// longestWrite beside the server. A limit of 100m gives the agent 10 ms of CPU time at once, and then stops it with its locks.
	longestWrite = 4 * time.Millisecond
	// UsualPause and shortPause are how many times as long as a write took the agent leaves the database to the server.
	UsualPause, ShortPause = 9, 1
	// mostSaved is how much of a pause counts for later writes. A busy server frees its lock only now and then.
	mostSaved = time.Second
	// longestWait for the locks, after which the compaction starts again from the first entry.
	longestWait = 30 * time.Second
	// writesPerCheckpoint while the server is idle. It makes checkpoints only after its own writes.
	writesPerCheckpoint = 32
)

// ErrOutdated says that the database is no longer what a merge was planned for.
var ErrOutdated = errors.New("the collection or the settings of the database have changed")

// Beside is the pace beside a running server.
type Beside struct {
	*sqlite.Running

	// Schema is the version of the tables that the agent has checked.
	Schema int64
	// Pause after a write, as a multiple of its duration.
	Pause int64
	// paused is when the pauses for all writes so far are over.
	paused time.Time
	// Stop ends the wait for the locks.
	Stop <-chan struct{}
	// version of the data after the last write of the server, and the agent's own writes since.
	version int64
	writes  int
}

func (*Beside) largest() int { return 2 << 20 }

func (b *Beside) write(ctx context.Context, c *chromadb.Collection, next func(sqlite.Writer) (bool, error), finish func(sqlite.Writer) error) error {
	began := time.Time{}
	if err := b.Write(ctx, sqlite.Write{Patience: longestWait, Stop: b.Stop, Unsynced: true}, func(db sqlite.Writer) error {
		began = time.Now()
		more, err := true, b.unchanged(ctx, db, c)
		for more && err == nil {
			more, err = next(db)
			more = more && time.Since(began) < longestWrite
		}
		if err != nil {
			return err
		}
		return errors.Join(finish(db), chromadb.ForgetEdits(ctx, db)) // All of them are from this transaction.
	}); err != nil {
		return err
	}
	took := min(time.Since(began), 2*longestWrite) // The rest was no work of the agent.
	if err := b.checkpointIfIdle(ctx); err != nil {
		return err
	}
	// The time in which the agent has read, or has waited for the server, counts as a pause.
	if earliest := time.Now().Add(-mostSaved); b.paused.Before(earliest) {
		b.paused = earliest
	}
	if b.writes == 1 { // The server has written since the last time.
		b.paused = b.paused.Add(time.Duration(1+b.Pause) * took)
	}
	time.Sleep(max(took, time.Until(b.paused)))
	return nil
}

// unchanged returns errOutdated if the server has migrated or reset the database, may delete the log, or has deleted the collection. Other
// collections then get the numbers of its entries. The same holds if another program has edited the log.
func (b *Beside) unchanged(ctx context.Context, db sqlite.Reader, c *chromadb.Collection) error {
	schema, err := db.Number(ctx, `PRAGMA schema_version`)
	if err != nil || schema != b.Schema {
		return errors.Join(ErrOutdated, err)
	}
	if edited, err := chromadb.HasEdits(ctx, db); err != nil || edited {
		return errors.Join(ErrOutdated, err)
	}
	text, exists := "", false
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&text, &exists) },
		`SELECT config_json_str, EXISTS (SELECT 1 FROM collections WHERE id = ?) FROM embeddings_queue_config`, c.ID)
	if err == nil && (!exists || !chromadb.NeverPurges(text)) {
		return ErrOutdated
	}
	return err
}

// checkpointIfIdle keeps the WAL small.
func (b *Beside) checkpointIfIdle(ctx context.Context) error {
	version, err := b.Version(ctx)
	if version != b.version {
		b.version, b.writes = version, 0
	}
	if b.writes++; err != nil || b.writes%writesPerCheckpoint != 0 {
		return err
	}
	_, err = b.Checkpoint(ctx, sqlite.CheckpointPassive)
	return err
}

// LongWAL is the number of pages in the WAL from which on a compaction waits.
const LongWAL = 8000

// WaitsForReader says whether a reader, like a backup, keeps the WAL from being reused. Each write would then take more space.
func (b *Beside) WaitsForReader(ctx context.Context) (waits bool, err error) {
	for _, kind := range []sqlite.Checkpoint{sqlite.CheckpointNone, sqlite.CheckpointPassive} {
		if left, err := b.Checkpoint(ctx, kind); err != nil || left < LongWAL {
			return false, err
		}
	}
	return true, nil
}
