package chromadb

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Chroma's filters read their own copy of the documents. It is a full-text index, or an ordinary table while package tuning has parked that index.

// HasFullText says whether the copy of the documents is a full-text index.
func HasFullText(ctx context.Context, db sqlite.Reader) (bool, error) {
	return db.Has(ctx, "embedding_fulltext_search_content", "c0")
}

// copyOfDocuments returns the ordinary table with that copy, and its column for the text. Its key is the column id.
func copyOfDocuments(hasFullText bool) (table, column string) {
	if hasFullText {
		return "embedding_fulltext_search_content", "c0"
	}
	return "embedding_fulltext_search", "string_value"
}

// indexDocument for Chroma's filters. Chroma's SQLite indexes a document only up to its first NUL character, and ours indexes all of it. An
// index with other words than the server expects would be damaged by the server's next deletion.
func (t Tables) indexDocument(ctx context.Context, row int64, document string) error {
	indexed := document
	if t.hasFullText {
		indexed, _, _ = strings.Cut(document, "\x00")
	}
	err := t.Exec(ctx, `INSERT OR REPLACE INTO embedding_fulltext_search (rowid, string_value) VALUES (?, ?)`, row, indexed)
	if err == nil && indexed != document {
		err = t.Exec(ctx, `UPDATE embedding_fulltext_search_content SET c0 = ? WHERE id = ?`, document, row)
	}
	return err
}

// unindexDocument removes what indexDocument, or the server, has added.
func (t Tables) unindexDocument(ctx context.Context, row int64) error {
	if t.hasFullText {
		if err := t.Exec(ctx, `UPDATE embedding_fulltext_search_content SET c0 = substr(c0, 1, length(c0))
			WHERE id = ? AND instr(CAST(c0 AS BLOB), x'00')`, row); err != nil { // The function length stops at a NUL.
			return err
		}
	}
	return t.Exec(ctx, `DELETE FROM embedding_fulltext_search WHERE rowid = ?`, row)
}

// indexingOnce updates the full-text index after many writes. SQLite writes a part of the index for each statement.
func (t Tables) indexingOnce(ctx context.Context, write func(Tables) error) error {
	if !t.hasFullText {
		return write(t)
	}
	t.unindexed = map[int64]bool{}
	if err := write(t); err != nil {
		return err
	}
	const among, hasNUL = ` IN (SELECT value FROM json_each(?1))`, `instr(CAST(string_value AS BLOB), x'00')`
	const documents = ` +key = '` + KeyDocument + `' AND m.id` + among
	for rows := range slices.Chunk(slices.Sorted(maps.Keys(t.unindexed)), 20_000) {
		list, _ := json.Marshal(rows) //nolint:errchkjson // Numbers always encode.
		for _, statement := range []string{
			`UPDATE embedding_fulltext_search_content SET c0 = substr(c0, 1, length(c0))
				WHERE id` + among + ` AND instr(CAST(c0 AS BLOB), x'00')`,
			`DELETE FROM embedding_fulltext_search WHERE rowid` + among,
			`INSERT INTO embedding_fulltext_search (rowid, string_value) SELECT id, substr(string_value, 1, length(string_value))
				FROM embedding_metadata m WHERE +string_value IS NOT NULL AND` + documents + ` ORDER BY id`,
			`UPDATE embedding_fulltext_search_content AS c SET c0 = string_value FROM embedding_metadata m
				WHERE c.id = m.id AND ` + hasNUL + ` AND` + documents,
		} {
			if err := t.Exec(ctx, statement, string(list)); err != nil {
				return err
			}
		}
	}
	return nil
}

// defers says whether indexingOnce will see to the document of a row.
func (t Tables) defers(row int64) bool {
	if t.unindexed != nil {
		t.unindexed[row] = true
	}
	return t.unindexed != nil
}

// reindexBuffer is how many bytes of the index SQLite collects before it writes a part. With the usual megabyte, merging the parts takes
// nearly half of the time. The server keeps its own setting.
const reindexBuffer = "8000000"

// ReindexDocuments builds the full-text index from the present documents alone. Merging its parts can keep the words of deleted ones.
func ReindexDocuments(ctx context.Context, db *sqlite.Stopped) error {
	if indexed, err := HasFullText(ctx, db); err != nil || !indexed {
		return err
	}
	return db.Transaction(ctx, func() error {
		return db.Exec(ctx, `
			CREATE TEMP TABLE whole_documents AS SELECT id, c0 FROM embedding_fulltext_search_content WHERE instr(CAST(c0 AS BLOB), x'00');
			UPDATE embedding_fulltext_search_content SET c0 = substr(c0, 1, length(c0)) WHERE id IN (SELECT id FROM whole_documents);
			CREATE TEMP TABLE usual_buffer AS SELECT k, v FROM embedding_fulltext_search_config WHERE k = 'hashsize';
			INSERT INTO embedding_fulltext_search (embedding_fulltext_search, rank) VALUES ('hashsize', `+reindexBuffer+`);
			INSERT INTO embedding_fulltext_search (embedding_fulltext_search) VALUES ('rebuild');
			DELETE FROM embedding_fulltext_search_config WHERE k = 'hashsize';
			INSERT INTO embedding_fulltext_search_config SELECT k, v FROM usual_buffer;
			UPDATE embedding_fulltext_search_content AS c SET c0 = w.c0 FROM whole_documents w WHERE c.id = w.id;
			DROP TABLE whole_documents; DROP TABLE usual_buffer`)
	})
}
