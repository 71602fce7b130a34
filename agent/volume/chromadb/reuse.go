package chromadb

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
)

// SQLite gives a new record the row after the highest one, so it uses the rows of deleted records again. The new record, of any tenant, then
// inherits what a server has left under that row: the lists of a deleted collection, a sparse vector, which Chroma does not know, or a
// document that Chroma 0.4 has left in the full-text index.
// So the agent adds a record without a collection, the placeholder, and a trigger keeps it above the row of each deleted record.

// placeholderSegment does not exist. Chroma ignores such records, and before 1.0.15 it left them of each deleted collection.
const placeholderSegment = `'00000000-0000-0000-0000-000000000000'`

// ReuseSchema moves the placeholder. The table function_chroma_leftovers has a row if lists may be left, so that other starts need no search.
//
// A trigger that named another table of Chroma than its own would make a later migration fail that rebuilds this table. SQLite cannot drop
// the columns that these triggers name.
const ReuseSchema = `
CREATE TRIGGER IF NOT EXISTS function_chroma_record_deleted AFTER DELETE ON embeddings WHEN old.id > (SELECT max(id) FROM embeddings) BEGIN
	UPDATE OR IGNORE embeddings SET id = old.id + 1 WHERE segment_id = ` + placeholderSegment + `;
END;
CREATE TABLE IF NOT EXISTS function_chroma_leftovers (id INTEGER PRIMARY KEY);
CREATE TRIGGER IF NOT EXISTS function_chroma_lists_left AFTER DELETE ON collections BEGIN
	INSERT OR IGNORE INTO function_chroma_leftovers VALUES (1);
END`

const removePlaceholder = `DELETE FROM embeddings WHERE segment_id = ` + placeholderSegment

// PreventReuse of rows. It puts the placeholder just above all rows that have data.
func PreventReuse(ctx context.Context, db sqlite.Writer) error {
	return db.Transaction(ctx, func() error {
		complete, err := HasSchema(ctx, db, ReuseSchema)
		if err == nil && !complete {
			err = db.Exec(ctx, ReuseSchema+`; INSERT OR IGNORE INTO function_chroma_leftovers VALUES (1)`)
		}
		if err == nil {
			err = db.Exec(ctx, removePlaceholder)
		}
		if err != nil {
			return err
		}
		highest, err := highestRow(ctx, db)
		if err != nil {
			return err
		}
		return db.Exec(ctx,
			`INSERT INTO embeddings (id, segment_id, embedding_id, seq_id) VALUES (?, `+placeholderSegment+`, 'function_chroma_placeholder', 0)`, highest+1)
	})
}

// highestRow that has a record, or what is left of one.
func highestRow(ctx context.Context, db sqlite.Reader) (highest int64, err error) {
	hasFullText, err := HasFullText(ctx, db)
	if err != nil {
		return 0, err
	}
	documents, _ := copyOfDocuments(hasFullText)
	for _, table := range []string{"embeddings", "embedding_metadata", "embedding_metadata_array", tableSparse, documents} {
		exists, err := db.Has(ctx, table, "id")
		row := int64(0)
		if exists {
			row, err = db.Number(ctx, `SELECT max(id) FROM `+table)
		}
		if err != nil {
			return 0, err
		}
		highest = max(highest, row)
	}
	return highest, nil
}

// RemoveLeftLists of the collections that were deleted since the last time.
func RemoveLeftLists(ctx context.Context, db *sqlite.Stopped) error {
	if left, err := db.Number(ctx, `SELECT count(*) FROM function_chroma_leftovers`); err != nil || left == 0 {
		return err
	}
	tables, err := OpenTables(ctx, db)
	var rows []int64
	if err == nil && tables.hasLists {
		rows, err = orphanedRows(ctx, db, "embedding_metadata_array")
	}
	if err != nil {
		return err
	}
	return db.InBatches(ctx, func(next func() error) error {
		for i, row := range rows {
			report.Advance(ctx, report.StepRemoveLists, "", i, len(rows))
			if err := errors.Join(db.Exec(ctx, `DELETE FROM embedding_metadata_array WHERE id = ?`, row), next()); err != nil {
				return err
			}
		}
		return db.Exec(ctx, `DELETE FROM function_chroma_leftovers`)
	})
}
