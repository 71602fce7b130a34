package tuning

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/words"
)

// Chroma writes each document into a full-text index, but its filters only scan the copy of the documents in that index. So the tuning parks the
// index under another name, without contents, and that copy becomes an ordinary table with the name of the index. No document moves.
//
// A view of the documents in embedding_metadata would also save the copy. But a view breaks Chroma's reset, and each migration that renames a table.

// parking needs no DROP, which is impossible beside the server. The words go to a table of their own, because deleting them can take long.
// Without the pragma, SQLite would also change the views and triggers of users that name the index. SQLite renames a column only while
// all of those are valid, so that comes first. The blocks up to 10 are no words: FTS5 needs them to open the index.
const parking = `PRAGMA legacy_alter_table = ON;
	ALTER TABLE embedding_fulltext_search_content RENAME c0 TO string_value;
	ALTER TABLE embedding_fulltext_search RENAME TO function_chroma_fulltext;
	ALTER TABLE function_chroma_fulltext_content RENAME TO embedding_fulltext_search;
	ALTER TABLE function_chroma_fulltext_data RENAME TO function_chroma_old_words;
	CREATE TABLE function_chroma_fulltext_content (id INTEGER PRIMARY KEY, c0);
	CREATE TABLE function_chroma_fulltext_data (id INTEGER PRIMARY KEY, block BLOB);
	INSERT INTO function_chroma_fulltext_data SELECT id, block FROM function_chroma_old_words WHERE id <= 10;
	INSERT INTO function_chroma_fulltext (function_chroma_fulltext) VALUES ('rebuild')`

// unparking also works after a user has dropped the parked index.
const unparking = `PRAGMA legacy_alter_table = ON;
	CREATE VIRTUAL TABLE IF NOT EXISTS function_chroma_fulltext USING fts5(string_value, tokenize='trigram');
	DROP TABLE IF EXISTS function_chroma_fulltext_content;
	ALTER TABLE embedding_fulltext_search RENAME TO function_chroma_fulltext_content;
	ALTER TABLE function_chroma_fulltext RENAME TO embedding_fulltext_search;
	ALTER TABLE embedding_fulltext_search_content RENAME string_value TO c0`

const dropOldWords = `DROP TABLE IF EXISTS function_chroma_old_words`

// planParking is empty if the database has no full-text index. A tool like chromadb-ops can have built a new index beside the parked index.
func planParking(ctx context.Context, db sqlite.Reader, situation Situation) (Change, error) {
	if indexed, err := chromadb.HasFullText(ctx, db); err != nil || !indexed {
		return nil, err
	}
	left, err := db.Number(ctx, `SELECT count(*) FROM sqlite_schema WHERE name IN ('function_chroma_fulltext', 'function_chroma_old_words')`)
	switch {
	case err != nil, left > 0 && situation == Running:
		return nil, err
	case left > 0:
		return Change{`DROP TABLE IF EXISTS function_chroma_fulltext`, dropOldWords, parking}, nil
	default:
		return Change{parking}, nil
	}
}

// ParkFullText of a stopped server, and delete its words for a while. The next call deletes more of them.
func ParkFullText(ctx context.Context, db *sqlite.Stopped, longest time.Duration) error {
	change, err := planParking(ctx, db, Stopped)
	if err == nil {
		err = change.Apply(ctx, db)
	}
	if err != nil {
		return err
	}
	if exists, err := db.Has(ctx, "function_chroma_old_words", "id"); err != nil || !exists {
		return err
	}
	deadline := time.Now().Add(longest)
	return db.InBatches(ctx, func(next func() error) error {
		for time.Now().Before(deadline) {
			last, err := db.Number(ctx, `SELECT id FROM function_chroma_old_words ORDER BY id LIMIT 1 OFFSET 1000`)
			if err != nil {
				return err
			}
			if last == 0 {
				return DropOldWords(ctx, db)
			}
			if err := errors.Join(db.Exec(ctx, `DELETE FROM function_chroma_old_words WHERE id < ?`, last), next()); err != nil {
				return err
			}
		}
		return nil
	})
}

// DropOldWords of a parked index, however long that takes. They include those of deleted documents.
func DropOldWords(ctx context.Context, db *sqlite.Stopped) error { return db.Exec(ctx, dropOldWords) }

// SizeOfOldWords is the space that DropOldWords frees at least.
func SizeOfOldWords(ctx context.Context, db sqlite.Reader) int64 {
	size, _ := db.Number(ctx, `SELECT sum(length(block)) FROM function_chroma_old_words`) // Usually, the table is missing.
	return size
}

// IsParked says whether an ordinary table has the name of the full-text index.
func IsParked(ctx context.Context, db sqlite.Reader) (bool, error) {
	tables, err := db.Number(ctx, `SELECT count(*) FROM sqlite_schema
		WHERE name = 'embedding_fulltext_search' AND sql LIKE 'CREATE TABLE %(id INTEGER PRIMARY KEY, string_value)'`)
	return tables > 0, err
}

// RestoreFullText builds a parked index again, in one transaction.
func RestoreFullText(ctx context.Context, db *sqlite.Stopped) error {
	if parked, err := IsParked(ctx, db); err != nil || !parked {
		return err
	}
	report.Advance(ctx, report.StepIndexDocuments, "", 0, 0)
	if err := DropOldWords(ctx, db); err != nil {
		return err
	}
	text, err := db.Number(ctx, `SELECT sum(octet_length(string_value)) FROM embedding_fulltext_search`)
	disk, spaceErr := sqlite.Space(ctx, db)
	if err := errors.Join(err, spaceErr); err != nil {
		return err
	}
	if needed := spaceForFullText(text, int64(disk.FreePages)); float64(needed) > disk.Free {
		return fmt.Errorf("it needs %s of free space, and the volume has %s", words.Size(needed), words.Size(int64(disk.Free)))
	}
	// Also after a rollback, the WAL keeps its size, and the volume would seem to be full.
	defer func() { _ = db.Exec(ctx, `PRAGMA wal_checkpoint(TRUNCATE)`) }()
	return db.Transaction(ctx, func() error {
		if err := db.Exec(ctx, unparking); err != nil {
			return err
		}
		return chromadb.ReindexDocuments(ctx, db)
	})
}

// spaceForFullText of some bytes of text. The index is first in the journal, and then also in the database, where it uses the free pages.
func spaceForFullText(text, freePages int64) int64 {
	index := 4 * text
	return index + max(0, index-freePages)
}
