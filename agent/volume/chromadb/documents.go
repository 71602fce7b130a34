package chromadb

import (
	"context"
	"database/sql"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// FollowDocuments corrects the copy of the documents where a user has changed or removed one with SQL.
func (t Tables) FollowDocuments(ctx context.Context) error {
	table, column := copyOfDocuments(t.hasFullText)
	changed := map[int64]sql.NullString{}
	if err := t.Each(ctx, func(columns sqlite.Scanner) error {
		row, document := int64(0), sql.NullString{}
		err := columns.Scan(&row, &document)
		changed[row] = document
		return err
	}, `SELECT f.id, m.string_value FROM `+table+` f LEFT JOIN embedding_metadata m ON m.id = f.id AND m.key = ?
		WHERE f.`+column+` IS NOT m.string_value`, KeyDocument); err != nil || len(changed) == 0 {
		return err
	}
	return t.Transaction(ctx, func() error {
		for row, document := range changed {
			err := t.unindexDocument(ctx, row)
			if err == nil && document.Valid {
				err = t.indexDocument(ctx, row, document.String)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}
