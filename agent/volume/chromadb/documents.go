package chromadb

import (
	"context"
	"database/sql"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// FollowDocuments corrects the full-text index where a user has changed or removed a document with SQL. The index has its own copy.
func FollowDocuments(ctx context.Context, db sqlite.Writer) error {
	changed := map[int64]sql.NullString{}
	if err := db.Each(ctx, func(columns sqlite.Scanner) error {
		row, document := int64(0), sql.NullString{}
		err := columns.Scan(&row, &document)
		changed[row] = document
		return err
	}, `SELECT f.id, m.string_value FROM embedding_fulltext_search_content f LEFT JOIN embedding_metadata m ON m.id = f.id AND m.key = ?
		WHERE f.c0 IS NOT m.string_value`, KeyDocument); err != nil || len(changed) == 0 {
		return err
	}
	return db.Transaction(ctx, func() error {
		for row, document := range changed {
			err := unindexDocument(ctx, db, row)
			if err == nil && document.Valid {
				err = indexDocument(ctx, db, row, document.String)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}
