package chromadb

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// indexDocument for full-text search. Chroma's SQLite indexes a document only up to its first NUL character, and ours indexes all of it. An
// index with other words than the server expects would be damaged by the server's next deletion.
func indexDocument(ctx context.Context, db sqlite.Writer, row int64, document string) error {
	indexed, _, hasNUL := strings.Cut(document, "\x00")
	err := db.Exec(ctx, `INSERT OR REPLACE INTO embedding_fulltext_search (rowid, string_value) VALUES (?, ?)`, row, indexed)
	if err == nil && hasNUL {
		err = db.Exec(ctx, `UPDATE embedding_fulltext_search_content SET c0 = ? WHERE id = ?`, document, row)
	}
	return err
}

// unindexDocument removes the words that indexDocument, or the server, has added.
func unindexDocument(ctx context.Context, db sqlite.Writer, row int64) error {
	if err := db.Exec(ctx, `UPDATE embedding_fulltext_search_content SET c0 = substr(c0, 1, length(c0))
		WHERE id = ? AND instr(CAST(c0 AS BLOB), x'00')`, row); err != nil { // The function length stops at a NUL.
		return err
	}
	return db.Exec(ctx, `DELETE FROM embedding_fulltext_search WHERE rowid = ?`, row)
}

// indexingOnce updates the full-text index after many writes. SQLite writes a part of the index for each statement.
func (t Tables) indexingOnce(ctx context.Context, write func(Tables) error) error {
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
