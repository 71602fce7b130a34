package chromadb

import (
	"context"
	"math"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// markEdit is the body of a trigger that notes a changed entry.
const markEdit = ` BEGIN
	INSERT INTO function_chroma_edits (topic, highest) VALUES (entry.topic, entry.rowid)
	ON CONFLICT (topic) DO UPDATE SET highest = excluded.highest WHERE highest < excluded.highest;
END;`

const (
	createEdits = `
CREATE TABLE IF NOT EXISTS function_chroma_edits (topic TEXT PRIMARY KEY, highest INTEGER) WITHOUT ROWID;`
	dropEditTriggers = `
DROP TRIGGER IF EXISTS function_chroma_entry_removed;
DROP TRIGGER IF EXISTS function_chroma_entry_changed;
DROP TRIGGER IF EXISTS function_chroma_entry_inserted;`
)

// editsSchema notes each change of the log other than a new last entry, whichever program makes it. The table has the highest changed entry
// of each collection. The agent removes the notes of its own changes.
//
// REPLACE runs no trigger for the row that it deletes, so an insertion is judged before it happens. A row without a number then has -1.
func editsSchema() string {
	before, after := strings.ReplaceAll(markEdit, "entry.", "old."), strings.ReplaceAll(markEdit, "entry.", "new.")
	return createEdits + `
CREATE TRIGGER IF NOT EXISTS function_chroma_entry_removed AFTER DELETE ON embeddings_queue` + before + `
CREATE TRIGGER IF NOT EXISTS function_chroma_entry_changed AFTER UPDATE ON embeddings_queue` + before + `
CREATE TRIGGER IF NOT EXISTS function_chroma_entry_inserted BEFORE INSERT ON embeddings_queue
WHEN new.rowid > 0 AND new.rowid <= (SELECT max(rowid) FROM embeddings_queue)` + after
}

// Edits of the log by other programs, like chromadb-ops and sqlite3.
type Edits struct {
	// Watched says that the agent has added its triggers to this database.
	Watched bool
	// Interrupted says that a program has dropped a trigger, so any entry can have changed.
	Interrupted bool
	// Blocking says that a program has dropped the table, but not its triggers. Each write to the log then fails.
	Blocking bool
	// Highest changed entry, by the ID of its collection. Chroma itself deletes the entries of a deleted collection, so they do not count.
	Highest map[string]int64
}

// Any says whether the log can differ from what Chroma and the agent have written.
func (e Edits) Any() bool { return e.Interrupted || len(e.Highest) > 0 }

// Of returns the highest entry of a collection that can have changed.
func (e Edits) Of(collection string) (highest int64, edited bool) {
	if e.Interrupted {
		return math.MaxInt64, true
	}
	highest, edited = e.Highest[collection]
	return highest, edited
}

// ReadEdits since the last call of WatchEdits.
func ReadEdits(ctx context.Context, db sqlite.Reader) (found Edits, err error) {
	found.Watched, err = db.Has(ctx, "function_chroma_edits", "topic")
	if err != nil {
		return found, err
	}
	if !found.Watched {
		triggers, err := db.Number(ctx, `SELECT count(*) FROM sqlite_schema WHERE type = 'trigger' AND instr(sql, 'function_chroma_edits')`)
		return Edits{Watched: triggers > 0, Interrupted: triggers > 0, Blocking: triggers > 0}, err
	}
	complete, err := HasSchema(ctx, db, editsSchema())
	if err != nil {
		return found, err
	}
	found.Interrupted = !complete
	found.Highest, err = highestEdits(ctx, db)
	return found, err
}

func highestEdits(ctx context.Context, db sqlite.Reader) (map[string]int64, error) {
	all, id, highest := map[string]int64{}, "", int64(0)
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		err := row.Scan(&id, &highest)
		all[id] = highest
		return err
	}, `SELECT c.id, highest FROM function_chroma_edits e CROSS JOIN collections c ON c.id = substr(e.topic, ?)`, len((&Collection{}).Topic())+1)
	return all, err
}

// LostDeletions returns the edits of a log without triggers that show in its records: the log creates a record that the tables lack, and
// does not delete it. No entry is known to have changed, so the highest one of each collection is 0.
func LostDeletions(ctx context.Context, db sqlite.Reader) (Edits, error) {
	found, id := Edits{Highest: map[string]int64{}}, ""
	// SQLite takes the operation from the row with the maximum.
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		err := row.Scan(&id)
		found.Highest[id] = 0
		return err
	}, `SELECT DISTINCT collection FROM (SELECT s.collection, q.operation, max(q.seq_id) FROM embeddings_queue q
		JOIN segments s ON s.collection = substr(q.topic, ?) AND s.scope = 'METADATA'
		JOIN max_seq_id m ON m.segment_id = s.id AND typeof(m.seq_id) = 'integer' AND q.seq_id <= m.seq_id
		WHERE q.operation != ? AND NOT EXISTS (SELECT 1 FROM embeddings WHERE segment_id = s.id AND embedding_id = q.id)
		GROUP BY s.id, q.id) WHERE operation != ?`, len((&Collection{}).Topic())+1, OpUpdate, OpDelete)
	return found, err
}

// WatchEdits from now on, and forget the earlier ones.
func WatchEdits(ctx context.Context, db sqlite.Writer) error {
	if edits, err := ReadEdits(ctx, db); err != nil {
		return err
	} else if edits.Watched && !edits.Interrupted {
		return ForgetEdits(ctx, db)
	}
	return db.Transaction(ctx, func() error {
		if err := db.Exec(ctx, editsSchema()+`DELETE FROM function_chroma_edits`); err != nil {
			return err
		}
		return KeepDeleted(ctx, db)
	})
}

// HasEdits is the quick form of ReadEdits, for a database that is known to have the triggers.
func HasEdits(ctx context.Context, db sqlite.Reader) (bool, error) {
	all, err := highestEdits(ctx, db)
	return len(all) > 0, err
}

// ForgetEdits of a watched log, because the agent has made them or has repaired them.
func ForgetEdits(ctx context.Context, db sqlite.Writer) error {
	return db.Exec(ctx, `DELETE FROM function_chroma_edits WHERE true`) // Without a condition, SQLite also writes to an empty table.
}

// IgnoreEdits of a log that the agent does not keep.
func IgnoreEdits(ctx context.Context, db sqlite.Writer) error {
	if edits, err := ReadEdits(ctx, db); err != nil || !edits.Watched {
		return err
	}
	return db.Transaction(ctx, func() error {
		if err := releaseDeleted(ctx, db); err != nil { // Its triggers name the table.
			return err
		}
		return db.Exec(ctx, dropEditTriggers+`DROP TABLE IF EXISTS function_chroma_edits`)
	})
}

// UnblockLog whose edits are Blocking. They stay Interrupted.
func UnblockLog(ctx context.Context, db sqlite.Writer) error {
	return db.Transaction(ctx, func() error { return db.Exec(ctx, dropEditTriggers+createEdits) })
}
