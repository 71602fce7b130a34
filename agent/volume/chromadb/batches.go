package chromadb

import (
	"context"
	"fmt"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Chroma logs a request in one transaction. A later one applies all waiting entries of the collection, and moves the position of its
// records once. So no client sees an entry, or gets its answer, before that move. Triggers note each move that can span several chunks.

// Chunk is the number of entries that Chroma inserts with one statement. The chunks of a larger request follow each other, and can have
// different seconds.
const Chunk = 5461

// batchesSchema has a row in function_chroma_batches for each long move of a position.
//
// If a program takes a position back, the server applies entries again that clients have already seen. So function_chroma_positions has the
// highest such position of each segment. Its row without a segment has the end of the log when the notes began.
//
// Chroma's upsert overrides OR IGNORE in a trigger, but not ON CONFLICT. OR REPLACE runs only the triggers for an insertion.
func batchesSchema() string {
	const stored = `(SELECT seq_id FROM max_seq_id WHERE segment_id = new.segment_id)`
	moved := func(from string) string {
		return fmt.Sprintf(`typeof(new.seq_id) = 'integer' AND new.seq_id - %[1]s > %[2]d BEGIN
	INSERT INTO function_chroma_batches (second, segment, high, low, seen)
	SELECT CAST(strftime('%%s', 'now') AS INTEGER), new.segment_id, new.seq_id, CAST(%[1]s AS INTEGER),
		(SELECT coalesce(max(highest), 0) FROM function_chroma_positions WHERE segment IN ('', new.segment_id))
	WHERE new.segment_id IS NOT NULL ON CONFLICT DO NOTHING;
END;`, from, Chunk)
	}
	takenBack := func(segment, from string) string {
		return fmt.Sprintf(` BEGIN
	INSERT INTO function_chroma_positions (segment, highest) SELECT %[1]s, %[2]s WHERE %[1]s IS NOT NULL AND typeof(%[2]s) = 'integer'
	ON CONFLICT (segment) DO UPDATE SET highest = excluded.highest WHERE highest < excluded.highest;
END;`, segment, from)
	}
	return `
CREATE TABLE IF NOT EXISTS function_chroma_batches (second INTEGER, segment TEXT, high INTEGER, low INTEGER, seen INTEGER,
	PRIMARY KEY (second, segment, high)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS function_chroma_positions (segment TEXT PRIMARY KEY, highest INTEGER) WITHOUT ROWID;
CREATE TRIGGER IF NOT EXISTS function_chroma_batch_applied AFTER UPDATE ON max_seq_id WHEN ` + moved("coalesce(old.seq_id, 0)") + `
CREATE TRIGGER IF NOT EXISTS function_chroma_batch_first BEFORE INSERT ON max_seq_id WHEN ` + stored + ` IS NULL AND ` + moved("0") + `
CREATE TRIGGER IF NOT EXISTS function_chroma_batch_lowered AFTER UPDATE ON max_seq_id
WHEN typeof(new.seq_id) != 'integer' OR new.seq_id < old.seq_id OR new.segment_id IS NOT old.segment_id` + takenBack("old.segment_id", "old.seq_id") + `
CREATE TRIGGER IF NOT EXISTS function_chroma_batch_replaced BEFORE INSERT ON max_seq_id
WHEN typeof(new.seq_id) != 'integer' OR new.seq_id < ` + stored + takenBack("new.segment_id", stored) + `
CREATE TRIGGER IF NOT EXISTS function_chroma_batch_unset AFTER DELETE ON max_seq_id` + takenBack("old.segment_id", "old.seq_id") + `
CREATE TRIGGER IF NOT EXISTS function_chroma_batch_expired AFTER UPDATE ON function_chroma_history BEGIN
	DELETE FROM function_chroma_batches WHERE second <= new.since;
END;
CREATE TRIGGER IF NOT EXISTS function_chroma_batch_forgotten AFTER DELETE ON function_chroma_segments BEGIN
	DELETE FROM function_chroma_positions WHERE segment = old.id;
END;`
}

// batchObjects selects the tables and the triggers of batchesSchema.
const batchObjects = ` FROM sqlite_schema WHERE (name GLOB 'function_chroma_batch*' OR name = 'function_chroma_positions')`

// Notes says what a database has of the tables and triggers that note batches.
type Notes int

const (
	// NoNotes are taken. Their tables can be left.
	NoNotes Notes = iota
	// BrokenNotes lack a part, so they prove nothing. Without a table, the triggers fail the server's writes.
	BrokenNotes
	// WholeNotes have each batch since they began.
	WholeNotes
)

// ReadNotes of a database.
func ReadNotes(ctx context.Context, db sqlite.Reader) (Notes, error) {
	if parts, err := db.Number(ctx, `SELECT count(*)`+batchObjects+` AND type = 'trigger'`); err != nil || parts == 0 {
		return NoNotes, err
	}
	if complete, err := HasSchema(ctx, db, batchesSchema()); err != nil || !complete {
		return BrokenNotes, err
	}
	if begun, err := db.Number(ctx, `SELECT count(*) FROM function_chroma_positions WHERE segment = ''`); err != nil || begun == 0 {
		return BrokenNotes, err
	}
	return WholeNotes, nil
}

// CanNoteBatches says whether the database has the agent's tables with which the notes expire.
func CanNoteBatches(ctx context.Context, db sqlite.Reader) (bool, error) {
	tables, err := db.Number(ctx, `SELECT count(*) FROM sqlite_schema WHERE name IN ('function_chroma_history', 'function_chroma_segments')`)
	return tables == 2, err
}

// BeginNotes at the end of the log. Earlier notes end.
func BeginNotes(ctx context.Context, db sqlite.Writer) error {
	return db.Transaction(ctx, func() error {
		if err := EndNotes(ctx, db); err != nil {
			return err
		}
		return db.Exec(ctx, batchesSchema()+`INSERT INTO function_chroma_positions SELECT '', coalesce(max(seq_id), 0) FROM embeddings_queue`)
	})
}

// EndNotes removes their triggers, and empties their tables: a write without readers cannot drop one. It writes nothing if the database has neither.
func EndNotes(ctx context.Context, db sqlite.Writer) error {
	return clearBatchObjects(ctx, db, `type IN ('trigger', 'table')`)
}

// RemoveNotes with their tables, from a database that no server uses.
func RemoveNotes(ctx context.Context, db sqlite.Writer) error {
	if err := EndNotes(ctx, db); err != nil {
		return err
	}
	return db.Exec(ctx, `DROP TABLE IF EXISTS function_chroma_batches; DROP TABLE IF EXISTS function_chroma_positions`)
}

// EndBrokenNotes removes notes that lack a part, whose triggers can fail a write.
func EndBrokenNotes(ctx context.Context, db sqlite.Writer) error {
	if notes, err := ReadNotes(ctx, db); err != nil || notes != BrokenNotes {
		return err
	}
	return EndNotes(ctx, db)
}

// FreezeNotes of a copy, so that its restore adds none. It returns what they were before.
func FreezeNotes(ctx context.Context, db sqlite.Writer) (Notes, error) {
	notes, err := ReadNotes(ctx, db)
	if err != nil {
		return notes, err
	}
	return notes, clearBatchObjects(ctx, db, `type = 'trigger'`)
}

func clearBatchObjects(ctx context.Context, db sqlite.Writer, condition string) error {
	var drops []string
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		drops = append(drops, "")
		return row.Scan(&drops[len(drops)-1])
	}, `SELECT format(iif(type = 'table', 'DELETE FROM "%w"', 'DROP TRIGGER IF EXISTS "%w"'), name)`+batchObjects+` AND `+condition); err != nil ||
		len(drops) == 0 {
		return err
	}
	return db.Transaction(ctx, func() error { return db.Exec(ctx, strings.Join(drops, ";")) })
}

// A Batch has the entries of a collection that the server applies in one transaction.
type Batch struct {
	// Low is the position before the batch.
	Low int64
	// Seen is the last entry that clients can have seen although it is above that position.
	Seen int64
}

// BatchesAround returns the batches that have an entry and the next one, and that the server had not applied at the end of a second. It also
// returns the last entry from before the notes, which must be whole.
func BatchesAround(ctx context.Context, db sqlite.Reader, c *Collection, entry, at int64) (found []Batch, unnoted int64, err error) {
	// The entries above the position of the copy are a batch that has no note yet.
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		found = append(found, Batch{})
		return row.Scan(&found[len(found)-1].Low, &found[len(found)-1].Seen)
	}, `SELECT low, seen FROM function_chroma_batches WHERE second > ?1 AND segment = ?2 AND low < ?3 AND high > ?3
		UNION ALL SELECT ?4, (SELECT max(highest) FROM function_chroma_positions WHERE segment IN ('', ?2)) WHERE ?4 < ?3`,
		at, c.MetadataSegment, entry, c.Applied); err != nil {
		return nil, 0, err
	}
	unnoted, err = db.Number(ctx, `SELECT highest FROM function_chroma_positions WHERE segment = ''`)
	return found, unnoted, err
}
