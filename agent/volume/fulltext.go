package volume

import (
	"context"
	"strings"
)

// indexDocument for full-text search. Chroma's SQLite indexes a document only up to its first NUL character, and ours indexes all of it. An
// index with other words than the server expects would be damaged by the server's next deletion.
func (v *Volume) indexDocument(ctx context.Context, row int64, document string) error {
	indexed, _, hasNUL := strings.Cut(document, "\x00")
	err := v.exec(ctx, `INSERT OR REPLACE INTO embedding_fulltext_search (rowid, string_value) VALUES (?, ?)`, row, indexed)
	if err == nil && hasNUL {
		err = v.exec(ctx, `UPDATE embedding_fulltext_search_content SET c0 = ? WHERE id = ?`, document, row)
	}
	return err
}

// unindexDocument removes the words that indexDocument, or the server, has added.
func (v *Volume) unindexDocument(ctx context.Context, row int64) error {
	if err := v.exec(ctx, `UPDATE embedding_fulltext_search_content SET c0 = substr(c0, 1, length(c0))
		WHERE id = ? AND instr(CAST(c0 AS BLOB), x'00')`, row); err != nil { // The function length stops at a NUL.
		return err
	}
	return v.exec(ctx, `DELETE FROM embedding_fulltext_search WHERE rowid = ?`, row)
}

// reindexDocuments builds the full-text index from the present documents alone. Merging its parts can keep the words of deleted ones.
func (v *Volume) reindexDocuments(ctx context.Context) error {
	return v.transaction(ctx, func() error {
		return v.exec(ctx, `
			CREATE TEMP TABLE whole_documents AS SELECT id, c0 FROM embedding_fulltext_search_content WHERE instr(CAST(c0 AS BLOB), x'00');
			UPDATE embedding_fulltext_search_content SET c0 = substr(c0, 1, length(c0)) WHERE id IN (SELECT id FROM whole_documents);
			INSERT INTO embedding_fulltext_search (embedding_fulltext_search) VALUES ('rebuild');
			UPDATE embedding_fulltext_search_content AS c SET c0 = w.c0 FROM whole_documents w WHERE c.id = w.id;
			DROP TABLE whole_documents`)
	})
}
