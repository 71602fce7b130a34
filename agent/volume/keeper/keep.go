package keeper

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// briefly is how a change of a setting or of a trigger waits for the server. The data depends on it, so readers cannot
// delay it for ever.
func briefly() sqlite.Write {
	return sqlite.Write{Timeout: 5 * time.Second, WithoutReaders: true, Insist: 5 * time.Second}
}

// Keep the log of a server that answers. `chroma vacuum` and a reset of the server
// let it delete the log, so call Keep regularly. It returns ErrEmpty until a new server has created its tables. It also
// keeps new records from inheriting deleted data. A Keeper also compacts the log.
func Keep(ctx context.Context, folder string) error { return keep(ctx, folder, round{answered: true}) }

// keep the log after a round of its compaction.
func keep(ctx context.Context, folder string, compacted round) (err error) {
	before, err := state.Read(folder)
	if err != nil || loss.IsMarked(folder) { // With the agent's tables, a new database would pass for the lost one.
		return err
	}
	v, err := chromadb.OpenAny(ctx, folder, sqlite.OpenRunning)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	starts, err := chromadb.Starts(ctx, v)
	if err != nil {
		return err
	}
	if err := restoreTables(ctx, v, before); err != nil {
		return err
	}
	next, status := before, before.Message()
	next.Record = before.Record.After(starts)
	if compacted.answered {
		next.Record = next.Record.Answered()
	}
	next.Migration, err = followMigration(ctx, v, next, compacted.answered)
	if err != nil {
		return err
	}
	noted := note(&next, compacted) || next.Record.AwaitsAnswer() != before.Record.AwaitsAnswer() ||
		!next.Migration.Version.IsZero() && before.Migration.Version.IsZero()
	changed, formatErr := next.Record.Starts != before.Record.Starts || noted, chromadb.CheckMigrations(ctx, v)
	switch {
	case sqlite.IsBusy(formatErr), sqlite.IsMalformed(formatErr): // A lock or damage says nothing about the format.
		return formatErr
	case formatErr != nil:
		err = releaseLog(ctx, v, &next, errors.Is(formatErr, chromadb.ErrUnknownFormat) && !next.Migration.Pending)
	case next.Migration.Pending: // The server may be about to change the tables.
	case before.KeepLog:
		var switched bool
		switched, err = followDisk(ctx, v, &next)
		changed = changed || switched
	}
	if err != nil {
		return err
	}
	if formatErr == nil && !next.Migration.Pending && !next.IsDamaged() {
		err = errors.Join(preventReuseWhileRunning(ctx, v, next), indexAfterMigration(ctx, v, before),
			followDeleted(ctx, v, next, compacted), followBatches(ctx, v, next))
	}
	next.Unprotected = whyUnprotected(ctx, v, next, formatErr)
	if !changed && next.Unprotected == before.Unprotected {
		return err
	}
	next.Changed = next.Changed || !bytes.Equal(status, next.Message())
	return errors.Join(err, state.Write(folder, next))
}

// whyUnprotected says why the data of a running server is not protected. The files decide, once the server has opened
// them.
func whyUnprotected(ctx context.Context, db sqlite.Reader, s state.State, formatErr error) string {
	running := s.Record.Running()
	switch {
	case errors.Is(formatErr, chromadb.ErrUnknownFormat):
		return "The server has changed the database to a format that the agent does not know."
	case formatErr != nil, running.IsZero(), len(s.Record.Allowed) > 0, s.Migration.Pending:
		return s.Unprotected
	case running.Known():
		return ""
	}
	collections, err := chromadb.Collections(ctx, db)
	if err != nil {
		return s.Unprotected
	}
	for i := range collections {
		c := &collections[i]
		if c.VectorType != chromadb.LocalIndex ||
			c.Indexed != 0 && !hnsw.KnownFormat(chromadb.IndexFolder(db, c), c.Dimension) {
			return "The server writes indexes in a format that the agent does not know."
		}
	}
	return ""
}

// releaseLog lets a server whose data is unknown delete the log, which nothing would compact. Until the format is
// certain, it does so only if the volume is full.
func releaseLog(ctx context.Context, db *sqlite.Running, s *state.State, certain bool) error {
	disk, err := sqlite.Space(ctx, db)
	if err != nil || !certain && !disk.Scarce() || s.OnlyInLog {
		return err
	}
	// The setting is changed only while it is exactly as this package wrote it.
	if text, err := chromadb.Setting(ctx, db); err != nil || text != chromadb.SettingFor(false) {
		return nil
	}
	if err := s.Announce(db.Folder(), state.EntriesLost); err != nil {
		return err
	}
	return db.Write(ctx, briefly(), func(db sqlite.Writer) error { return chromadb.SetPurge(ctx, db, true) })
}

// followDisk keeps the log, and says whether the state has changed. Only a server that already deletes its log may
// go on with that while space is scarce.
func followDisk(ctx context.Context, db *sqlite.Running, next *state.State) (changed bool, err error) {
	disk, err := sqlite.Space(ctx, db)
	if err != nil {
		return false, err
	}
	kept, err := chromadb.KeepsLog(ctx, db)
	if err != nil {
		return false, err
	}
	if !kept {
		if err := next.Announce(db.Folder(), state.EntriesLost); err != nil {
			return false, err
		}
	}
	if !kept && !disk.Scarce() {
		complete := false
		if err := db.Write(ctx, briefly(), func(db sqlite.Writer) (err error) {
			complete, err = keepAgain(ctx, db)
			return err
		}); err != nil {
			return false, err
		}
		changed = true
		if complete {
			next.Log = next.Log.After(state.VectorsProven, state.RecordsCompleted)
		}
	}
	if hasSchema, err := chromadb.HasSchema(ctx, db, chromadb.HistorySchema); err != nil {
		return false, err
	} else if next.Log.HasHistory() && !hasSchema {
		if err := db.Write(ctx, briefly(), func(db sqlite.Writer) error {
			return chromadb.ContinueHistory(ctx, db)
		}); err != nil {
			return false, err
		}
	}
	reported, err := followEdits(ctx, db, next, disk)
	return reported || changed, err
}

// keepAgain the log of a running server, and say whether the log is complete: the server has not written an index
// before, so it has deleted nothing.
func keepAgain(ctx context.Context, db sqlite.Writer) (complete bool, err error) {
	if err := chromadb.SetPurge(ctx, db, false); err != nil {
		return false, err
	}
	indexes, err := db.Number(ctx,
		`SELECT count(*) FROM max_seq_id JOIN segments ON id = segment_id WHERE scope = 'VECTOR'`)
	if err != nil {
		return false, err
	}
	edits, err := chromadb.ReadEdits(ctx, db) // A reset of the server drops the triggers, so only notes count.
	if err := errors.Join(err, indexShortLog(ctx, db)); err != nil || indexes > 0 || len(edits.Highest) > 0 {
		return false, err
	}
	return true, errors.Join(chromadb.ContinueHistory(ctx, db), chromadb.WatchEdits(ctx, db))
}
