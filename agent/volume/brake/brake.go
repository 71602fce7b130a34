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

// cost of an entry at worst, while its request runs. The vector is in the log, in the WAL and in the index. The ID, the
// document and the metadata are also in tables, in SQL indexes and in the full-text index, and all of that in the WAL.
const cost = `(1000 + 3 * coalesce(length(new.vector), 0)
	+ 20 * (length(CAST(new.id AS BLOB)) + coalesce(length(CAST(new.metadata AS BLOB)), 0)))`

// schema has the triggers. Only the server adds entries without a number, which is -1 in such a trigger.
//
//   - The first write to a collection sets its dimension, and creates an index with room for 100 vectors.
//   - The server first commits a request to the log, and then applies it. If that does not fit into the WAL, each later
//     request to the collection fails. So pending counts the entries until the server has moved its position.
//   - The server deletes a collection in one transaction, without the log. A pause refuses that too.
//   - Each server adds a row to acquire_write when it starts. That deletes the budget, unless the agent has prepared
//     this start. So the brake never stops Chroma on a copy of the folder.
const schema = `
CREATE TABLE IF NOT EXISTS function_chroma_budget (id INTEGER PRIMARY KEY,
	bytes INTEGER, batch INTEGER, until INTEGER, starts INTEGER, pending INTEGER);
CREATE TRIGGER IF NOT EXISTS function_chroma_budget_spent BEFORE INSERT ON embeddings_queue
WHEN new.rowid < 0 AND new.operation != %[1]d BEGIN
	SELECT RAISE(ABORT, '%[2]s') FROM function_chroma_budget
	WHERE (pending >= batch OR bytes < ` + cost + `) AND until > unixepoch();
	UPDATE function_chroma_budget SET pending = pending + 1, bytes = bytes - ` + cost + `;
END;
CREATE TRIGGER IF NOT EXISTS function_chroma_budget_index AFTER UPDATE OF dimension ON collections
WHEN old.dimension IS NULL BEGIN
	UPDATE function_chroma_budget SET bytes = bytes - 100 * (250 + 4 * coalesce(new.dimension, 0));
END;
CREATE TRIGGER IF NOT EXISTS function_chroma_budget_deleting BEFORE INSERT ON embeddings_queue
WHEN new.rowid < 0 AND new.operation = %[1]d BEGIN
	SELECT RAISE(ABORT, '%[4]s') FROM function_chroma_budget WHERE batch = 0 AND until > unixepoch();
	SELECT RAISE(ABORT, '%[3]s') FROM function_chroma_budget WHERE pending >= batch AND until > unixepoch();
	UPDATE function_chroma_budget SET pending = pending + 1;
END;
CREATE TRIGGER IF NOT EXISTS function_chroma_budget_dropping BEFORE DELETE ON collections BEGIN
	SELECT RAISE(ABORT, '%[4]s') FROM function_chroma_budget WHERE batch = 0 AND until > unixepoch();
END;
CREATE TRIGGER IF NOT EXISTS function_chroma_budget_applied BEFORE INSERT ON max_seq_id BEGIN
	UPDATE function_chroma_budget SET pending = 0 WHERE pending > 0;
END;
CREATE TRIGGER IF NOT EXISTS function_chroma_budget_ended AFTER INSERT ON acquire_write BEGIN
	DELETE FROM function_chroma_budget WHERE starts = 0;
	UPDATE function_chroma_budget SET starts = starts - 1;
END;`

// Message is the error for an addition. The volume is its PVC, as NAMESPACE/NAME, or its folder.
func Message(volume string) string {
	return "The volume " + volume + " has no room for this write, so nothing was written. " +
		"If a backup is running, repeat the write after it. " +
		"Otherwise enlarge the volume, delete records, or send smaller batches. Reads still work. " +
		"To see the next step: kubectl chroma status"
}

// MessageForDeletion is the error for a deletion whose journal would not fit.
func MessageForDeletion(volume string) string {
	return "The volume " + volume + " has no room to delete so many records at once, so nothing was deleted. " +
		"Delete them by their IDs in smaller batches, or enlarge the volume."
}

// MessageForPause is the error for a deletion while a Guard pauses all changes.
func MessageForPause(volume string) string {
	return "The volume " + volume + " has no room for more deletions while a backup or another long read runs, " +
		"so nothing was deleted. Repeat the request in a minute, or enlarge the volume."
}

// A Budget is what the server may still write.
type Budget struct {
	// Bytes that new entries may take.
	Bytes int64
	// Batch is the number of records that one request may write or delete. It is 0 during a pause.
	Batch int64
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
		err := row.Scan(&found.Bytes, &found.Batch, &until, &found.Starts)
		found.Until = time.Unix(until, 0)
		return err
	}, `SELECT bytes, batch, until, starts FROM function_chroma_budget`)
	return found, err
}

// Write a budget. The zero Budget removes all parts of the brake.
func Write(ctx context.Context, db sqlite.Writer, budget Budget, volume string) error {
	if budget.Until.IsZero() {
		return Remove(ctx, db)
	}
	volume = strings.ReplaceAll(volume, "'", "''")
	return db.Transaction(ctx, func() error {
		script := fmt.Sprintf(schema, chromadb.OpDelete,
			Message(volume), MessageForDeletion(volume), MessageForPause(volume))
		if err := db.Exec(ctx, script); err != nil {
			return fmt.Errorf("cannot limit the writes to a full volume: %w", err)
		}
		return db.Exec(ctx, `INSERT OR REPLACE INTO function_chroma_budget VALUES (1, ?, ?, ?, ?, 0)`,
			budget.Bytes, budget.Batch, budget.Until.Unix(), budget.Starts)
	})
}

// pause all changes of records until the next budget. It writes nothing if there is no brake.
func pause(ctx context.Context, db sqlite.Writer) error {
	if stored, err := Read(ctx, db); err != nil || stored.Until.IsZero() {
		return err
	}
	return db.Exec(ctx, `UPDATE function_chroma_budget SET batch = 0`)
}

// IsPaused says whether the WAL has no room, so that the agent must not compact either.
func IsPaused(ctx context.Context, db sqlite.Reader) (bool, error) {
	stored, err := Read(ctx, db)
	return stored.Batch == 0 && stored.Until.After(time.Now()), err
}

// Remove the brake. It writes nothing if there is none.
func Remove(ctx context.Context, db sqlite.Writer) error {
	script := ""
	err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&script) }, `
		SELECT coalesce(group_concat(format('DROP %s IF EXISTS "%w"', type, name), ';'), '')
		FROM sqlite_schema WHERE name GLOB ?`, Names)
	if err != nil || script == "" {
		return err
	}
	return db.Transaction(ctx, func() error { return db.Exec(ctx, script) })
}
