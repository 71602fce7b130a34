package chromadb

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// logIndex is the name of the agent's SQL index.
const logIndex = "embeddings_queue_topic"

// Withdraw the agent's SQL index and triggers. SQLite refuses to drop a column that one of them names, so a migration could fail. The agent's
// tables refer to no table of Chroma, so they stay. It writes nothing if the database has neither.
func Withdraw(ctx context.Context, db *sqlite.Stopped) error {
	adopted, err := createdByMigration(ctx, db, logIndex) // Chroma can choose the same name, and then expects its index.
	if err != nil {
		return err
	}
	var drops []string
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		drops = append(drops, "")
		return row.Scan(&drops[len(drops)-1])
	}, `SELECT format('DROP %s "%w"', type, name) FROM sqlite_schema
		WHERE type = 'trigger' AND name GLOB ? OR type = 'index' AND name = ? AND NOT ?`, ownPrefix+"*", logIndex, adopted); err != nil || len(drops) == 0 {
		return err
	}
	if err := db.Transaction(ctx, func() error { return db.Exec(ctx, strings.Join(drops, ";")) }); err != nil {
		return fmt.Errorf("cannot remove the agent's SQL index and triggers before a migration: %w", err)
	}
	return nil
}

// createdByMigration says whether the last migration that names an index has created it.
func createdByMigration(ctx context.Context, db sqlite.Reader, index string) (created bool, err error) {
	if exists, err := db.Has(ctx, "migrations", "sql"); err != nil || !exists {
		return false, err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		script := ""
		err := row.Scan(&script)
		all, _ := statements(script)
		for _, s := range all {
			if slices.Contains(s, index) {
				created = s.begins("create")
			}
		}
		return err
	}, `SELECT sql FROM migrations WHERE instr(lower(sql), ?) ORDER BY dir, version`, index)
	return created, err
}

// CountMigrations of any format.
func CountMigrations(ctx context.Context, db sqlite.Reader) (int64, error) {
	if exists, err := db.Has(ctx, "migrations", "version"); err != nil || !exists {
		return 0, err
	}
	return db.Number(ctx, `SELECT count(*) FROM migrations`)
}
