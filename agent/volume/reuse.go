package volume

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/report"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// SQLite gives a new record the row after the highest one, so it uses the rows of deleted records again. The new record, of any tenant, then
// inherits what Chroma has left under that row: the lists of a deleted collection, or a document that Chroma 0.4 has left in the full-text
// index. So the agent adds a record without a collection, the placeholder, and a trigger keeps it above the row of each deleted record.

// placeholderSegment does not exist. Chroma ignores such records, and before 1.0.15 it left them of each deleted collection.
const placeholderSegment = `'00000000-0000-0000-0000-000000000000'`

// reuseSchema moves the placeholder. The table function_chroma_leftovers has a row if lists may be left, so that other starts need no search.
//
// A trigger that named another table of Chroma than its own would make a later migration fail that rebuilds this table. SQLite cannot drop
// the columns that these triggers name.
const reuseSchema = `
CREATE TRIGGER IF NOT EXISTS function_chroma_record_deleted AFTER DELETE ON embeddings WHEN old.id > (SELECT max(id) FROM embeddings) BEGIN
	UPDATE OR IGNORE embeddings SET id = old.id + 1 WHERE segment_id = ` + placeholderSegment + `;
END;
CREATE TABLE IF NOT EXISTS function_chroma_leftovers (id INTEGER PRIMARY KEY);
CREATE TRIGGER IF NOT EXISTS function_chroma_lists_left AFTER DELETE ON collections BEGIN
	INSERT OR IGNORE INTO function_chroma_leftovers VALUES (1);
END`

const removePlaceholder = `DELETE FROM embeddings WHERE segment_id = ` + placeholderSegment

// preventReuse of rows. It puts the placeholder just above all rows that have data.
func (v *Volume) preventReuse(ctx context.Context) error {
	return v.transaction(ctx, func() error {
		complete, err := v.hasSchema(ctx, reuseSchema)
		if err == nil && !complete {
			err = v.exec(ctx, reuseSchema+`; INSERT OR IGNORE INTO function_chroma_leftovers VALUES (1)`)
		}
		if err == nil {
			err = v.exec(ctx, removePlaceholder)
		}
		if err != nil {
			return err
		}
		highest, err := v.highestRow(ctx)
		if err != nil {
			return err
		}
		return v.exec(ctx, `INSERT INTO embeddings (id, segment_id, embedding_id, seq_id) VALUES (?, `+placeholderSegment+`, 'function_chroma_placeholder', 0)`, highest+1)
	})
}

// highestRow that has a record, or what is left of one.
func (v *Volume) highestRow(ctx context.Context) (highest int64, err error) {
	for _, table := range []string{"embeddings", "embedding_metadata", "embedding_metadata_array", "embedding_fulltext_search_content"} {
		exists, err := v.has(ctx, table, "id")
		row := int64(0)
		if exists {
			row, err = v.number(ctx, `SELECT max(id) FROM `+table)
		}
		if err != nil {
			return 0, err
		}
		highest = max(highest, row)
	}
	return highest, nil
}

// preventReuseBesideServer, if the server has created its tables since its start, or has reset or rebuilt them.
func (v *Volume) preventReuseBesideServer(ctx context.Context, s state) error {
	if s.Record.Running().Product != v1alpha1.ProductChroma || s.Prepared == nil || s.Prepared.State == v1alpha1.VolumeDatabaseDamaged {
		return nil
	}
	if complete, err := v.hasSchema(ctx, reuseSchema); err != nil || complete {
		return err
	}
	if _, err := v.keepsLog(ctx); err != nil { // The server has yet to make its first write.
		return err
	}
	if err := v.besideServer(ctx, func() error { return v.preventReuse(ctx) }); err != nil {
		return fmt.Errorf("cannot keep new records from inheriting deleted lists: %w", err)
	}
	return nil
}

// allowReuse before another product opens the data, which may not accept a record without a collection.
func (v *Volume) allowReuse(ctx context.Context) error {
	// A migration can have dropped a trigger.
	if prevented, err := v.has(ctx, "function_chroma_leftovers", "id"); err != nil || !prevented {
		return err
	}
	return errors.Join(v.removeLeftLists(ctx), v.transaction(ctx, func() error {
		return v.exec(ctx, `DROP TRIGGER IF EXISTS function_chroma_record_deleted; DROP TRIGGER IF EXISTS function_chroma_lists_left;
			DROP TABLE function_chroma_leftovers; `+removePlaceholder)
	}))
}

// removeLeftLists of the collections that were deleted since the last time.
func (v *Volume) removeLeftLists(ctx context.Context) error {
	if left, err := v.number(ctx, `SELECT count(*) FROM function_chroma_leftovers`); err != nil || left == 0 {
		return err
	}
	tables, err := v.recordTables(ctx)
	var rows []int64
	if err == nil && tables.hasLists {
		rows, err = v.orphanedRows(ctx, "embedding_metadata_array")
	}
	if err != nil {
		return err
	}
	return v.inBatches(ctx, func(next func() error) error {
		for i, row := range rows {
			v.advance(report.StepRemoveLists, "", i, len(rows))
			if err := errors.Join(v.exec(ctx, `DELETE FROM embedding_metadata_array WHERE id = ?`, row), next()); err != nil {
				return err
			}
		}
		return v.exec(ctx, `DELETE FROM function_chroma_leftovers`)
	})
}
