// Package brake lets the server refuse additions before its volume is full.
//
// A fast import can fill a volume between two looks of the agent. So the agent stores a budget in the database, and a
// trigger charges each new entry of the log against it. That needs no proxy.
package brake

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Names is the pattern of the table and the triggers, for SQLite's GLOB.
const Names = "function_chroma_budget*"

// lease is how long a budget counts. It ends by itself, so that an agent that does not run stops no writes.
const lease = 10 * time.Minute

// An entry costs its vector three times: in the log, in pages that it does not fill, and in the index. Documents and
// metadata are also in their tables, in SQL indexes and in the full-text index.
const cost = `(1000 + 3 * coalesce(length(new.vector), 0) + 8 * coalesce(length(CAST(new.metadata AS BLOB)), 0))`

// schema has the triggers. Only the server adds entries without a number, which is -1 in such a trigger.
//
// Each server adds a row to acquire_write when it starts. That deletes the budget, unless the agent has prepared this
// start. So the brake never stops Chroma on a copy of the folder.
const schema = `
CREATE TABLE IF NOT EXISTS function_chroma_budget (id INTEGER PRIMARY KEY, bytes INTEGER, until INTEGER, starts INTEGER);
CREATE TRIGGER IF NOT EXISTS function_chroma_budget_spent BEFORE INSERT ON embeddings_queue
WHEN new.rowid < 0 AND new.operation != %d BEGIN
	SELECT RAISE(ABORT, '%s') FROM function_chroma_budget WHERE bytes < ` + cost + ` AND until > unixepoch();
	UPDATE function_chroma_budget SET bytes = bytes - ` + cost + `;
END;
CREATE TRIGGER IF NOT EXISTS function_chroma_budget_ended AFTER INSERT ON acquire_write BEGIN
	DELETE FROM function_chroma_budget WHERE starts = 0;
	UPDATE function_chroma_budget SET starts = starts - 1;
END;`

// Message is the error that clients get. The volume is its PVC, as NAMESPACE/NAME, or its folder.
func Message(volume string) string {
	return "The volume " + volume + " has no room for this write, so nothing was written. " +
		"Delete records, enlarge the volume, or send smaller batches. Reads and deletions still work. " +
		"To see the next step: kubectl chroma status"
}

// A Budget is what the server may still write.
type Budget struct {
	// Bytes that new entries may take.
	Bytes int64
	// Until is when the budget ends. Zero: there is no brake.
	Until time.Time
	// Starts of a server that the budget outlasts.
	Starts int64
}

// Read the budget. A brake that has lost a part counts as none.
func Read(ctx context.Context, db sqlite.Reader) (found Budget, err error) {
	if complete, err := chromadb.HasSchema(ctx, db, schema); err != nil || !complete {
		return Budget{}, err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		until := int64(0)
		err := row.Scan(&found.Bytes, &until, &found.Starts)
		found.Until = time.Unix(until, 0)
		return err
	}, `SELECT bytes, until, starts FROM function_chroma_budget`)
	return found, err
}

// Write a budget. The zero Budget removes all parts of the brake.
func Write(ctx context.Context, db sqlite.Writer, budget Budget, volume string) error {
	if budget.Until.IsZero() {
		return Remove(ctx, db)
	}
	return db.Transaction(ctx, func() error {
		script := fmt.Sprintf(schema, chromadb.OpDelete, strings.ReplaceAll(Message(volume), "'", "''"))
		if err := db.Exec(ctx, script); err != nil {
			return fmt.Errorf("cannot limit the writes to a full volume: %w", err)
		}
		return db.Exec(ctx, `INSERT OR REPLACE INTO function_chroma_budget VALUES (1, ?, ?, ?)`,
			budget.Bytes, budget.Until.Unix(), budget.Starts)
	})
}

// Remove the brake. It writes nothing if there is none.
func Remove(ctx context.Context, db sqlite.Writer) error {
	parts, err := db.Number(ctx, `SELECT count(*) FROM sqlite_schema WHERE name GLOB ?`, Names)
	if err != nil || parts == 0 {
		return err
	}
	return db.Transaction(ctx, func() error {
		return db.Exec(ctx, `DROP TRIGGER IF EXISTS function_chroma_budget_spent;
			DROP TRIGGER IF EXISTS function_chroma_budget_ended; DROP TABLE IF EXISTS function_chroma_budget`)
	})
}

// Unsaved returns the bytes that the indexes take when the server next saves them. Deletions make it save too.
func Unsaved(ctx context.Context, db sqlite.Reader) (int64, error) {
	const beyondVector = 250 // For the links and the ID.
	return db.Number(ctx, `SELECT coalesce(sum((4 * coalesce(c.dimension, 0) + ?) * (
			SELECT count(*) FROM embeddings_queue WHERE topic = ? || c.id
			AND seq_id > coalesce((SELECT seq_id FROM max_seq_id WHERE segment_id = s.id), 0))), 0)
		FROM collections c JOIN segments s ON s.collection = c.id AND s.scope = 'VECTOR'`,
		beyondVector, (&chromadb.Collection{}).Topic())
}
