package brake

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Names is the pattern of the table and the triggers, for SQLite's GLOB.
const Names = "function_chroma_budget*"

// noRoom is the part of Message by which the proxy knows it.
const noRoom = " has no room for this write, so nothing was written. "

// IsRefusal says whether the answer of a server has the Message.
func IsRefusal(answer []byte) bool { return bytes.Contains(answer, []byte(noRoom)) }

// Message is the error for an addition. The volume is its PVC, as NAMESPACE/NAME, or its folder.
func Message(volume string) string {
	return "The volume " + volume + noRoom +
		"If a backup is running, repeat the write after it. " +
		"Otherwise enlarge the volume, delete records, or send smaller batches. Reads still work. " +
		"To see the next step: kubectl chroma status"
}

// MessageForDeletion is the error for a deletion whose journal would not fit.
func MessageForDeletion(volume string) string {
	return "The volume " + volume + " has no room to delete so many records at once, so nothing was deleted. " +
		"Delete them by their IDs in smaller batches, or enlarge the volume."
}

// MessageForPause is the error for a deletion while a Guard pauses all changes. The cause can be a long reader, or
// another program that has filled the disk, and the trigger does not know which.
func MessageForPause(volume string) string {
	return "The volume " + volume + " has no room for the journal of more deletions, so nothing was deleted. " +
		"Repeat the request in a minute. If it is refused again, enlarge the volume or free space on its disk. " +
		"To see the next step: kubectl chroma status"
}

// A Budget is what the server may still write.
type Budget struct {
	// Bytes that writes may take.
	Bytes int64
	// Batch is the number of records that one request may write or delete. It is 0 during a pause.
	Batch int64
	// Until is when the budget ends. Zero: there is no brake.
	Until time.Time
	// Starts of a server that the budget outlasts.
	Starts int64
}

// Read the budget. A brake that lacks a part counts as none.
func Read(ctx context.Context, db sqlite.Reader) (found Budget, err error) {
	if complete, err := isComplete(ctx, db); err != nil || !complete {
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

// Write a budget. The zero Budget ends the brake. Its empty table stays, because no write beside a server can drop one.
func Write(ctx context.Context, db sqlite.Writer, budget Budget, volume string) error {
	if budget.Until.IsZero() {
		return end(ctx, db)
	}
	return db.Transaction(ctx, func() error {
		if err := install(ctx, db, volume); err != nil {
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

// end the brake beside a server.
func end(ctx context.Context, db sqlite.Writer) error {
	if exists, err := db.Has(ctx, table, "id"); err != nil || !exists {
		return err
	}
	return db.Transaction(ctx, func() error {
		return errors.Join(drop(ctx, db, table+"_*"), db.Exec(ctx, `DELETE FROM `+table))
	})
}

// Remove all parts of the brake while no server runs. It writes nothing if there are none.
func Remove(ctx context.Context, db sqlite.Writer) error { return drop(ctx, db, Names) }

func drop(ctx context.Context, db sqlite.Writer, pattern string) error {
	script := ""
	err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&script) }, `
		SELECT coalesce(group_concat(format('DROP %s IF EXISTS "%w"', type, name), ';'), '')
		FROM sqlite_schema WHERE name GLOB ?`, pattern)
	if err != nil || script == "" {
		return err
	}
	return db.Transaction(ctx, func() error { return db.Exec(ctx, script) })
}
