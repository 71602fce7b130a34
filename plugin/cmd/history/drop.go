package history

import (
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// largestDrop in ordered rows returns a row for the whole collection or database, and whether there is one. Among equal ones, it takes the latest.
func largestDrop(rows []report.Activity) (largest report.Activity, found bool) {
	ofDatabases := map[collection]report.Activity{}
	for _, row := range rows {
		if row.Drop == "" || row.Deleted == 0 && !row.Forgotten {
			continue
		}
		if row.Drop == report.DropDatabase {
			database := collection{tenant: row.Tenant, database: row.Database}
			if first, known := ofDatabases[database]; known && row.First.Sub(first.First) < longestPause {
				row.First, row.Deleted, row.Forgotten = first.First, first.Deleted+row.Deleted, first.Forgotten || row.Forgotten
			}
			ofDatabases[database] = row
		}
		if !found || row.Deleted >= largest.Deleted {
			largest, found = row, true
		}
	}
	return largest, found
}

// bringBack returns the command for the records that a row has deleted. It is empty if the history lacks them, or a name is unfit for a terminal.
func bringBack(v *live.View, row report.Activity, began time.Time) string {
	before, _ := restore(v, began)
	if names := row.Tenant + row.Database + row.Collection; before == "" || row.Forgotten || terminal.Escape(names) != names {
		return ""
	}
	words := []string{"kubectl", "chroma", "restore", "--at", before, "--into", v.Name(), "-n", v.Namespace(), "--tenant", row.Tenant, "--database", row.Database}
	if row.Drop != report.DropDatabase {
		words = append(words, "--collection", row.Collection)
	}
	return finding.Fix{Command: append(words, "--only-missing")}.Line()
}

func stepOfDrop(v *live.View, row report.Activity) v1.NextStep {
	name := row.Collection
	if row.Drop == report.DropDatabase {
		name = row.Database
	}
	event := fmt.Sprintf("The %s %s was deleted at %s", row.Drop, terminal.Escape(name), live.Timestamp(row.First))
	if command := bringBack(v, row, row.First); command != "" {
		return v1.NextStep{Why: event + ", with " + records(row.Deleted) + ". To bring it back, and keep all later writes", Command: command}
	}
	return v1.NextStep{Why: event + ". To look for a backup from before that", Command: "kubectl chroma backup list " + change.Arguments(v.Object)}
}

// deletedCell of a row in the table.
func deletedCell(w v1.Writes, count string) string {
	switch {
	case w.Dropped == "":
		return count
	case w.Forgotten:
		return "the " + w.Dropped
	}
	return count + " with the " + w.Dropped
}
