package chromadb

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// ForgetFork of a collection that a restore leaves out. VecturaDB keeps the row of a deleted fork, and would count this one for ever.
func ForgetFork(ctx context.Context, db sqlite.Writer, collection string) error {
	if exists, err := db.Has(ctx, "collection_forks", "target_collection_id"); err != nil || !exists {
		return err
	}
	return db.Exec(ctx, `DELETE FROM collection_forks WHERE target_collection_id = ?`, collection)
}

// CancelCleanup of the index of a collection that comes back. VecturaDB notes the index of a deleted collection, and removes it later.
func CancelCleanup(ctx context.Context, db sqlite.Writer, collection string) error {
	if exists, err := db.Has(ctx, "index_cleanup", "segment_id"); err != nil || !exists {
		return err
	}
	return db.Exec(ctx, `DELETE FROM index_cleanup WHERE segment_id IN (SELECT id FROM segments WHERE collection = ?)`, collection)
}

// SourceOfFork returns the ID of the collection that a fork has copied. Empty: the collection is no fork.
func SourceOfFork(ctx context.Context, db sqlite.Reader, collection string) (source string, err error) {
	if tables, err := db.Number(ctx, `SELECT count(*) FROM sqlite_schema WHERE name = 'collection_forks'`); err != nil || tables == 0 {
		return "", err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&source) },
		`SELECT source_collection_id FROM collection_forks WHERE target_collection_id = ?`, collection)
	return source, err
}
