package repair

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/report"
)

// Collections checks each collection, and does what its check asks for. An error with one collection does not stop the others.
func Collections(ctx context.Context, db *sqlite.Stopped, collections []chromadb.Collection, host state.Host, found *Report) (err error) {
	for i, collection := range collections {
		report.Advance(ctx, report.StepCheckIndexes, "", i, len(collections))
		if err = errors.Join(err, repairCollection(ctx, db, collection, host, found)); ctx.Err() != nil {
			break
		}
	}
	return err
}

// repairCollection completes the log first, so that an interrupted repair of the index loses nothing.
func repairCollection(ctx context.Context, db *sqlite.Stopped, collection chromadb.Collection, host state.Host, found *Report) error {
	c, err := checkFor(ctx, db, collection, found.Server)
	if err != nil {
		return err
	}
	defer c.Close()
	if found.Kept && c.Index != IndexUnknown && c.MissingInLog > c.WithoutVector && hasRoom(ctx, db, c, found) {
		if err := rescue(ctx, db, c, found); err != nil {
			return err
		}
		c.Close()
		if c, err = checkFor(ctx, db, collection, found.Server); err != nil {
			return err
		}
		defer c.Close()
	}
	if found.Server == hnsw.ServerStrict && c.index != nil && !c.broken {
		_ = c.index.PadLengths() // After a failure, the next start tries again.
	}
	result := outcomeUnchanged
	switch c.remedy() {
	case remedyRebuild:
		result, err = rebuild(ctx, db, c, host, found)
	case remedyConvert:
		if result, err = rebuild(ctx, db, c, host, found); result == outcomeUnchanged {
			c.Index = IndexDamaged // The server fails this collection.
		}
	case remedyConnect:
		_ = Attempt(ctx, db, c, host) // If it fails, the intact index stays.
		err = ctx.Err()
	case remedyRemoveAside:
		err = hnsw.RemoveAside(chromadb.IndexFolder(db, &c.Collection))
	case remedyNone:
	}
	if c.Index == IndexDamaged && c.index != nil && (result == outcomeUnchanged || result == outcomeNotBuilt) {
		_ = c.index.MarkLost(c.withoutLength()) // The index can be aside by now. After another failure, the next start tries again.
	}
	if err == nil {
		err = settlePosition(ctx, db, c, result, found.Server)
	}
	if err == nil {
		found.add(c, result)
	}
	return err
}

// settlePosition of an index that has no records, so that the next server loads the collection.
func settlePosition(ctx context.Context, db sqlite.Writer, c *Check, result outcome, server hnsw.Server) error {
	folder, strict := chromadb.IndexFolder(db, &c.Collection), server == hnsw.ServerStrict
	hasFiles := hnsw.VectorsSize(folder) > 0
	empty := result != outcomeNotBuilt && (!hasFiles || c.index == nil && result == outcomeUnchanged)
	// A strict server starts from nothing only without a position, and without odd files.
	refused := strict && empty && (c.Indexed != 0 || !hnsw.Blank(folder, c.Dimension))
	switch {
	case c.Rebuildable() && (refused || c.Index == IndexNone && c.Indexed != 0 && !hasFiles):
		// Without a position, each server reads the whole log. One that does so anyway keeps the position of an index that was left to it,
		// by which watch finds that index.
		return ForgetIndex(ctx, db, c)
	case refused && c.Index != IndexUnknown:
		return beginAgain(ctx, db, c, hnsw.SetAside)
	case strict && c.foreignIDs && c.WithoutVector > 0:
		return beginAgain(ctx, db, c, keepUnread)
	}
	return nil
}

// beginAgain moves an index whose vectors are lost, and resets its position. A strict server then still serves the records.
func beginAgain(ctx context.Context, db sqlite.Writer, c *Check, move func(folder string) error) error {
	if err := errors.Join(move(chromadb.IndexFolder(db, &c.Collection)), filesystem.Sync(db.Folder())); err != nil {
		return err
	}
	return chromadb.SetPosition(ctx, db, c.VectorSegment, 0)
}

// rescue the vectors that the log lacks. Afterwards the log looks complete, so an interruption must not lose the warning about suspect ones,
// nor that the new entries lack their documents.
func rescue(ctx context.Context, db *sqlite.Stopped, c *Check, found *Report) error {
	found.SuspectVectors, found.Log = found.SuspectVectors || c.suspect(), found.Log.After(state.EntriesLost)
	if err := state.Update(db.Folder(), func(s *state.State) {
		s.Suspicion, s.Log = state.Suspicion{SuspectVectors: found.SuspectVectors}, found.Log
	}); err != nil {
		return err
	}
	_, err := CompleteLog(ctx, db, c)
	return err
}

// hasRoom says whether the volume has space for the vectors that the log lacks. The old entries of other collections give way.
func hasRoom(ctx context.Context, db *sqlite.Stopped, c *Check, found *Report) bool {
	fits := func() bool {
		disk, err := sqlite.Space(ctx, db)
		return err == nil && disk.Fits(float64(c.MissingInLog)*chromadb.EntrySpace(c.Dimension))
	}
	if fits() {
		return true
	}
	found.Log = found.Log.After(state.EntriesLost)
	MakeRoom(ctx, db, found)
	return fits()
}

// CompleteLog writes the vectors that only indexes have into the log, and returns their number.
//
// Each vector gets the number of the last write of its record. If the log still has that write, it is an update, and becomes an upsert. A
// replay then creates the record.
func CompleteLog(ctx context.Context, db *sqlite.Stopped, c *Check) (written int, err error) {
	err = db.InBatches(ctx, func(next func() error) error {
		return unlogged(ctx, db, c, func(id string, vector []byte) error {
			report.Advance(ctx, report.StepCompleteLog, c.Name, written, c.MissingInLog-c.WithoutVector)
			if err := db.Each(ctx, func(sqlite.Scanner) error { written++; return nil },
				`INSERT INTO embeddings_queue (seq_id, operation, topic, id, vector, encoding, metadata) VALUES (?, ?, ?, ?, ?, 'FLOAT32', '{}')
				ON CONFLICT (seq_id) DO UPDATE SET operation = excluded.operation, vector = excluded.vector, encoding = excluded.encoding
				WHERE topic = excluded.topic AND id = excluded.id RETURNING 1`, c.records[id].stored, chromadb.OpUpsert, c.Topic(), id, vector); err != nil {
				return err
			}
			return next()
		})
	})
	if err != nil {
		return 0, fmt.Errorf("cannot complete the log of %q: %w", c.Name, err)
	}
	return written, nil
}
