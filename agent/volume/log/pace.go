package log

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// StoppedPace is the pace before the server starts.
type StoppedPace struct{ *sqlite.Stopped }

func (StoppedPace) largest() int { return math.MaxInt }

func (a StoppedPace) write(ctx context.Context, _ *chromadb.Collection, next func(sqlite.Writer) (bool, error), finish func(sqlite.Writer) error) error {
	const few = 100 // For so few merges, removing the triggers costs more than it saves.
	more := true
	merge := func(most int) (err error) {
		for ; more && err == nil && most > 0; most-- {
			more, err = next(a)
		}
		return err
	}
	return a.Transaction(ctx, func() error {
		err := merge(few)
		if err == nil && more {
			err = chromadb.Unnoted(ctx, a.Stopped, func() error { return merge(math.MaxInt) })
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
	// UsualPause is how many times as long as a write took the agent leaves the database to the server.
	UsualPause = 9
	// ShortPause is that while space is short.
	ShortPause = 1
	// mostSaved is how much of a pause counts for later writes. A busy server frees its lock only now and then.
	mostSaved = time.Second
	// longestWait for the locks, after which the compaction starts again from the first entry.
	longestWait = 30 * time.Second
	// waitForReaders is how long a write waits for a moment without readers before it looks at the space.
	waitForReaders = time.Second
	// writesPerCheckpoint while the server is idle. It makes checkpoints only after its own writes.
	writesPerCheckpoint = 32
)

// ErrOutdated says that the database is no longer what a merge was planned for.
var ErrOutdated = errors.New("the collection or the settings of the database have changed")

// RunningPace is the pace beside a running server.
type RunningPace struct {
	*sqlite.Running

	// Schema is the version of the tables that the agent has checked.
	Schema int64
	// Pause after a write, as a multiple of its duration.
	Pause int64
	// paused is when the pauses for all writes so far are over.
	paused time.Time
	// Stop ends the wait for the locks.
	Stop <-chan struct{}
	// IsWALFull says whether the WAL has no room for more writes.
	IsWALFull func(context.Context, sqlite.Reader) (bool, error)
	// version of the data after the last write of the server, and the agent's own writes since.
	version int64
	writes  int
	// urgent is the time until which writes do not wait for readers, because the volume is almost full.
	urgent time.Time
}

func (*RunningPace) largest() int { return 2 << 20 }

func (b *RunningPace) write(ctx context.Context, c *chromadb.Collection, next func(sqlite.Writer) (bool, error), finish func(sqlite.Writer) error) error {
	began := time.Time{}
	if err := b.transaction(ctx, func(db sqlite.Writer) error {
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

// transaction in a moment without readers, so that it fails no request. If the volume is almost full, readers delay it only briefly:
// otherwise the server would soon refuse additions.
func (b *RunningPace) transaction(ctx context.Context, write func(sqlite.Writer) error) error {
	began := false
	once := func(db sqlite.Writer) error {
		began = true
		return write(db)
	}
	for deadline := time.Now().Add(longestWait); time.Now().After(b.urgent); {
		err := b.Write(ctx, b.withoutReaders(), once)
		if began || !sqlite.IsBusy(err) || time.Now().After(deadline) || b.stopped() {
			return err
		}
		if err := b.hurryIfFull(ctx); err != nil {
			return err
		}
	}
	return b.Write(ctx, sqlite.Write{Stop: b.Stop, Unsynced: true, WithoutReaders: true, Insist: longestWait}, write)
}

func (b *RunningPace) withoutReaders() sqlite.Write {
	return sqlite.Write{Timeout: waitForReaders, Stop: b.Stop, Unsynced: true, WithoutReaders: true}
}

// hurryIfFull stops waiting for readers for a while if the volume is almost full.
func (b *RunningPace) hurryIfFull(ctx context.Context) error {
	disk, err := sqlite.Space(ctx, b)
	if err == nil && disk.Scarce() {
		b.urgent = time.Now().Add(longestWait)
	}
	return err
}

func (b *RunningPace) stopped() bool {
	select {
	case <-b.Stop:
		return true
	default:
		return false
	}
}

// unchanged returns errOutdated if the server has migrated or reset the database, may delete the log, or has deleted the collection. Other
// collections then get the numbers of its entries. The same holds if another program has edited the log, or if the WAL has no room.
func (b *RunningPace) unchanged(ctx context.Context, db sqlite.Reader, c *chromadb.Collection) error {
	schema, err := db.Number(ctx, `PRAGMA schema_version`)
	if err != nil || schema != b.Schema {
		return errors.Join(ErrOutdated, err)
	}
	if edited, err := chromadb.HasEdits(ctx, db); err != nil || edited {
		return errors.Join(ErrOutdated, err)
	}
	if full, err := b.IsWALFull(ctx, db); err != nil || full {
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
func (b *RunningPace) checkpointIfIdle(ctx context.Context) error {
	version, err := b.Version(ctx)
	if version != b.version {
		b.version, b.writes = version, 0
	}
	b.writes++
	if err != nil || b.writes%writesPerCheckpoint != 0 {
		return err
	}
	_, err = b.Checkpoint(ctx, sqlite.CheckpointPassive)
	return err
}

// LongWAL is the number of pages in the WAL from which on a compaction waits.
const LongWAL = 8000

// WaitsForReader says whether a compaction should not begin because of a reader, like a backup. A write that gives up waiting for the reader
// would have to start again from the first entry.
func (b *RunningPace) WaitsForReader(ctx context.Context) (waits bool, err error) {
	if full, err := b.IsWALFull(ctx, b); err != nil || full {
		return full, err
	}
	if long, err := b.hasLongWAL(ctx); err != nil || long {
		return long, err
	}
	if disk, err := sqlite.Space(ctx, b); err != nil || disk.Scarce() {
		return false, err
	}
	err = b.Write(ctx, b.withoutReaders(), func(sqlite.Writer) error { return nil })
	if sqlite.IsBusy(err) {
		return true, nil
	}
	return false, err
}

// hasLongWAL says whether a reader keeps the WAL from being reused. Each write would then take more space.
func (b *RunningPace) hasLongWAL(ctx context.Context) (bool, error) {
	for _, kind := range []sqlite.Checkpoint{sqlite.CheckpointNone, sqlite.CheckpointPassive} {
		if left, err := b.Checkpoint(ctx, kind); err != nil || left < LongWAL {
			return false, err
		}
	}
	return true, nil
}
