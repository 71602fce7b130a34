package tuning

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// prefix begins the name of each index.
const prefix = "function_chroma_tuning_"

// indexes returns their definitions by name.
//
// An index on embeddings.segment_id would make pages faster, but it is a trap: SQLite prefers it to the index of the IDs,
// and each search then reads its whole collection.
func indexes() map[string]string {
	return map[string]string{
		prefix + "segments": "segments (collection)",
		prefix + "booleans": "embedding_metadata (key, bool_value, id) WHERE bool_value IS NOT NULL",
	}
}

// A Situation says what Plan may do.
type Situation int

const (
	// Stopped allows all changes.
	Stopped Situation = iota
	// Running allows only those that take a moment, because the server waits for them.
	Running
)

// quickRecords is how many records SQLite can index while a server waits.
const quickRecords = 20_000

// A Change is a list of statements.
type Change []string

// Plan only reads. The change is empty if the database needs none. For a stopped server, it leaves the full-text index to ParkFullText and
// RestoreFullText.
func Plan(ctx context.Context, db sqlite.Reader, level v1alpha1.Tuning, situation Situation) (Change, error) {
	existing, err := existingIndexes(ctx, db)
	if err != nil {
		return nil, err
	}
	var wanted map[string]string
	if level != v1alpha1.TuningNone {
		wanted = indexes()
	}
	if situation == Stopped {
		statistics, err := removalOfStatistics(ctx, db)
		return slices.Concat(removal(existing, wanted), creation(existing, wanted), statistics), err
	}
	if large, err := db.Number(ctx, `SELECT EXISTS (SELECT 1 FROM embeddings LIMIT 1 OFFSET ?)`, quickRecords); err != nil || large > 0 {
		return nil, err
	}
	if level == v1alpha1.TuningNone {
		return nil, nil
	}
	parking, err := planParking(ctx, db, Running)
	return slices.Concat(creation(existing, wanted), parking), err
}

func removal(existing []string, wanted map[string]string) (change Change) {
	for _, name := range existing {
		if wanted[name] == "" {
			change = append(change, `DROP INDEX "`+strings.ReplaceAll(name, `"`, `""`)+`"`)
		}
	}
	return change
}

func creation(existing []string, wanted map[string]string) (change Change) {
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		if !slices.Contains(existing, name) {
			change = append(change, "CREATE INDEX "+name+" ON "+wanted[name])
		}
	}
	return change
}

func existingIndexes(ctx context.Context, db sqlite.Reader) (names []string, err error) {
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		names = append(names, "")
		return row.Scan(&names[len(names)-1])
	}, `SELECT name FROM sqlite_schema WHERE type = 'index' AND name GLOB ? ORDER BY name`, prefix+"*")
	return names, err
}

// Apply all statements, or none.
func (c Change) Apply(ctx context.Context, db sqlite.Writer) error {
	if len(c) == 0 {
		return nil
	}
	if err := db.Transaction(ctx, func() error { return db.Exec(ctx, strings.Join(c, ";")) }); err != nil {
		return fmt.Errorf("cannot tune the database: %w", err)
	}
	return nil
}
