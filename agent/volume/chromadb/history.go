package chromadb

import (
	"context"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// HistorySchema is what the agent adds to Chroma's database. Chroma ignores it.
//
// The table function_chroma_history has the first second that the log can restore. It counts only while the state vouches for the history. The table
// function_chroma_collections has when a collection was created (0: unknown), which Chroma does not store, and the last entry of its log
// that was merged. There is no such number for the whole log, because Chroma uses the numbers of a deleted collection again. The table
// function_chroma_erasures has the finished requests to compact, because the state file can lose them.
const HistorySchema = `
CREATE TABLE IF NOT EXISTS function_chroma_history (id INTEGER PRIMARY KEY CHECK (id = 1), since INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS function_chroma_collections (id TEXT PRIMARY KEY, created INTEGER NOT NULL DEFAULT 0, merged INTEGER NOT NULL DEFAULT 0);
CREATE TABLE IF NOT EXISTS function_chroma_erasures (request TEXT PRIMARY KEY, result TEXT NOT NULL);
CREATE TRIGGER IF NOT EXISTS function_chroma_collection_created AFTER INSERT ON collections BEGIN
	INSERT OR IGNORE INTO function_chroma_collections (id, created) VALUES (new.id, strftime('%s', 'now'));
END;
CREATE TRIGGER IF NOT EXISTS function_chroma_collection_deleted AFTER DELETE ON collections BEGIN
	DELETE FROM function_chroma_collections WHERE id = old.id;
END`

// HasSchema says whether all tables and triggers of a schema exist. A migration of Chroma can drop the triggers.
func HasSchema(ctx context.Context, db sqlite.Reader, schema string) (bool, error) {
	const beforeName = "IF NOT EXISTS "
	var names []any
	for _, rest := range strings.Split(schema, beforeName)[1:] {
		name, _, _ := strings.Cut(rest, " ")
		names = append(names, name)
	}
	count, err := db.Number(ctx, `SELECT count(*) FROM sqlite_master WHERE name IN (NULL`+strings.Repeat(", ?", len(names))+`)`, names...)
	return int(count) == len(names), err
}

// BeginHistory at a second, unless it already begins later.
func BeginHistory(ctx context.Context, db sqlite.Writer, since int64) error {
	return db.Transaction(ctx, func() error {
		if err := db.Exec(ctx, HistorySchema); err != nil {
			return err
		}
		return ShortenHistory(ctx, db, since)
	})
}

// ShortenHistory so that it begins no earlier than a second.
func ShortenHistory(ctx context.Context, db sqlite.Writer, since int64) error {
	return db.Exec(ctx, `INSERT INTO function_chroma_history (id, since) VALUES (1, ?)
		ON CONFLICT (id) DO UPDATE SET since = excluded.since WHERE since < excluded.since`, since)
}

// HistorySince returns the first second that the log can restore. Zero: the database has no history.
func HistorySince(ctx context.Context, db sqlite.Reader) (since time.Time, err error) {
	if exists, err := db.Has(ctx, "function_chroma_history", "since"); err != nil || !exists {
		return since, err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		second := int64(0)
		err := row.Scan(&second)
		since = time.Unix(second, 0).UTC()
		return err
	}, `SELECT since FROM function_chroma_history`)
	return since, err
}

// SecondBeforeLog is when the history of a log begins that has all writes.
func SecondBeforeLog(ctx context.Context, db sqlite.Reader) (int64, error) {
	return db.Number(ctx, `SELECT coalesce((SELECT unixepoch(created_at) - 1 FROM embeddings_queue ORDER BY seq_id LIMIT 1), unixepoch())`)
}

// ContinueHistory of a log that has all writes. It creates what is missing of the schema.
func ContinueHistory(ctx context.Context, db sqlite.Writer) error {
	since, err := SecondBeforeLog(ctx, db)
	if err != nil {
		return err
	}
	return BeginHistory(ctx, db, since)
}

// ProvenSince returns the start of a history, or a later second if records are older than their first entries, as after
// chromadb-ops. Their earlier states are lost. Entries that the agent has merged or written back are no younger than
// the start.
func ProvenSince(ctx context.Context, db sqlite.Reader, collections []Collection, since time.Time) (time.Time, error) {
	for i := range collections {
		// SQLite takes created_at from the row with the minimum.
		// Without CROSS, the statistics of the tuning make it read the whole log again for each record.
		second, err := db.Number(ctx, `SELECT unixepoch(max(first.created_at))
			FROM (SELECT id, min(seq_id), created_at FROM embeddings_queue WHERE topic = ? GROUP BY id) first
			CROSS JOIN embeddings e ON e.segment_id = ? AND e.embedding_id = first.id
			WHERE e.created_at < first.created_at`,
			collections[i].Topic(), collections[i].MetadataSegment)
		if err != nil {
			return since, err
		}
		if second > since.Unix() {
			since = time.Unix(second, 0).UTC()
		}
	}
	return since, nil
}
