// Package deleted brings deleted collections back in a copy, and removes them when their history ends. The triggers of
// chromadb.KeepDeleted keep them.
package deleted

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

const (
	// entriesAtOnce keeps the server waiting only briefly.
	entriesAtOnce = 500
	// gone excludes a collection that a user has put back manually.
	gone = `id NOT IN (SELECT id FROM collections)`
)

// A Limit says which deleted collections to give up.
type Limit struct {
	// Cutoff is the last second that no restore needs.
	Cutoff int64
	// NeedsSpace gives up the entries of younger collections too. Their names stay, so that a restore can report them.
	NeedsSpace bool
}

// An Expired collection. The zero value is none.
type Expired struct {
	chromadb.Collection

	deleted int64
	// old says that no restore needs its name either.
	old bool
}

func exists(ctx context.Context, db sqlite.Reader) (bool, error) {
	return db.Has(ctx, "function_chroma_deleted", "id")
}

// Next collection to remove. The oldest one comes first.
func Next(ctx context.Context, db sqlite.Reader, limit Limit) (e Expired, err error) {
	if exists, err := exists(ctx, db); err != nil || !exists {
		return e, err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&e.ID, &e.deleted, &e.old) }, `
		SELECT id, deleted, name IS NULL OR deleted <= ?1 AS old FROM function_chroma_deleted d
		WHERE `+gone+` AND (old OR (?2 OR NOT whole) AND EXISTS (SELECT 1 FROM embeddings_queue WHERE topic = ?3 || d.id))
		ORDER BY deleted LIMIT 1`, limit.Cutoff, limit.NeedsSpace, e.Topic())
	return e, err
}

// Remove a part of the collection. The first part already ends the promise, so an interruption is harmless.
func (e *Expired) Remove(ctx context.Context, db sqlite.Writer) error {
	return db.Transaction(ctx, func() error {
		if err := errors.Join(
			db.Exec(ctx, `UPDATE function_chroma_deleted SET whole = 0 WHERE id = ?`, e.ID),
			db.Exec(ctx, `DELETE FROM embeddings_queue WHERE seq_id IN (SELECT seq_id FROM embeddings_queue WHERE topic = ? LIMIT ?)`, e.Topic(), entriesAtOnce),
		); err != nil || !e.old {
			return err
		}
		if err := chromadb.ShortenHistory(ctx, db, e.deleted); err != nil {
			return err
		}
		if newest, err := chromadb.NewestEntry(ctx, db, &e.Collection); err != nil || newest > 0 {
			return err
		}
		return errors.Join(db.Exec(ctx, `DELETE FROM function_chroma_deleted WHERE id = ?`, e.ID),
			db.Exec(ctx, `DELETE FROM function_chroma_segments WHERE collection = ?`, e.ID),
			db.Exec(ctx, `DELETE FROM function_chroma_settings WHERE collection = ?`, e.ID))
	})
}

// MakeRoom on a full volume, the oldest collection first.
func MakeRoom(ctx context.Context, db *sqlite.Stopped) error {
	for {
		disk, err := sqlite.Space(ctx, db)
		if err != nil || !disk.Short() {
			return err
		}
		e, err := Next(ctx, db, Limit{NeedsSpace: true})
		if err != nil || e.ID == "" {
			return err
		}
		if err := e.Remove(ctx, db); err != nil {
			return err
		}
	}
}

// Forget all deleted collections, with their entries and with all else that Chroma has left of them.
func Forget(ctx context.Context, t chromadb.Tables) error {
	listed, err := exists(ctx, t)
	if listed { // First, or the removal of a left position would be the signal to keep the entries.
		err = t.Exec(ctx, `DELETE FROM function_chroma_segments WHERE collection NOT IN (SELECT id FROM collections)`)
	}
	if err != nil {
		return err
	}
	if err := t.RemoveOrphans(ctx); err != nil || !listed {
		return err
	}
	return t.Exec(ctx, `DELETE FROM function_chroma_deleted; DELETE FROM function_chroma_settings`)
}
