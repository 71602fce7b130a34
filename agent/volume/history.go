package volume

import (
	"context"
	"strings"
	"time"
)

// historySchema is what the agent adds to Chroma's database. Chroma and older agents ignore it.
//
// The table function_chroma_history has the first second that the log can restore. It counts only while the state says WholeLog. The table
// function_chroma_collections has when a collection was created (0: unknown), which Chroma does not store, and the last entry of its log
// that was merged. There is no such number for the whole log, because Chroma uses the numbers of a deleted collection again. The table
// function_chroma_erasures has the finished requests to compact, because an older agent drops them from the state.
const historySchema = `
CREATE TABLE IF NOT EXISTS function_chroma_history (id INTEGER PRIMARY KEY CHECK (id = 1), since INTEGER NOT NULL);
CREATE TABLE IF NOT EXISTS function_chroma_collections (id TEXT PRIMARY KEY, created INTEGER NOT NULL DEFAULT 0, merged INTEGER NOT NULL DEFAULT 0);
CREATE TABLE IF NOT EXISTS function_chroma_erasures (request TEXT PRIMARY KEY, result TEXT NOT NULL);
CREATE TRIGGER IF NOT EXISTS function_chroma_collection_created AFTER INSERT ON collections BEGIN
	INSERT OR IGNORE INTO function_chroma_collections (id, created) VALUES (new.id, strftime('%s', 'now'));
END;
CREATE TRIGGER IF NOT EXISTS function_chroma_collection_deleted AFTER DELETE ON collections BEGIN
	DELETE FROM function_chroma_collections WHERE id = old.id;
END`

// hasSchema says whether all tables and triggers of a schema exist. A migration of Chroma can drop the triggers.
func (v *Volume) hasSchema(ctx context.Context, schema string) (bool, error) {
	const beforeName = "IF NOT EXISTS "
	count, err := v.number(ctx, `SELECT count(*) FROM sqlite_master WHERE instr(?, ? || name || ' ')`, schema, beforeName)
	return int(count) == strings.Count(schema, beforeName), err
}

// beginHistory at a second, unless it already begins later.
func (v *Volume) beginHistory(ctx context.Context, since int64) error {
	return v.transaction(ctx, func() error {
		if err := v.exec(ctx, historySchema); err != nil {
			return err
		}
		return v.shortenHistory(ctx, since)
	})
}

// shortenHistory so that it begins no earlier than a second.
func (v *Volume) shortenHistory(ctx context.Context, since int64) error {
	return v.exec(ctx, `INSERT INTO function_chroma_history (id, since) VALUES (1, ?)
		ON CONFLICT (id) DO UPDATE SET since = excluded.since WHERE since < excluded.since`, since)
}

// historySince returns the first second that the log can restore. Zero: the database has no history.
func (v *Volume) historySince(ctx context.Context) (since time.Time, err error) {
	if exists, err := v.has(ctx, "function_chroma_history", "since"); err != nil || !exists {
		return since, err
	}
	err = v.each(ctx, func(row scanner) error {
		second := int64(0)
		err := row.Scan(&second)
		since = time.Unix(second, 0).UTC()
		return err
	}, `SELECT since FROM function_chroma_history`)
	return since, err
}

// secondBeforeLog is when the history of a log begins that has all writes.
func (v *Volume) secondBeforeLog(ctx context.Context) (int64, error) {
	return v.number(ctx, `SELECT coalesce((SELECT unixepoch(created_at) - 1 FROM embeddings_queue ORDER BY seq_id LIMIT 1), unixepoch())`)
}

// continueHistory of a log that has all writes. It creates what is missing of the schema.
func (v *Volume) continueHistory(ctx context.Context) error {
	since, err := v.secondBeforeLog(ctx)
	if err != nil {
		return err
	}
	return v.beginHistory(ctx, since)
}

// trustedHistory returns the first second that the log restores, if the state vouches for the log. Otherwise it returns zero.
func (v *Volume) trustedHistory(ctx context.Context, s state) (time.Time, error) {
	if text, err := v.logSetting(ctx); err != nil || !s.WholeLog || text != "" && !neverPurges(text) {
		return time.Time{}, err
	}
	return v.historySince(ctx)
}
