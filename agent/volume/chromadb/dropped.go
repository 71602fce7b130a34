package chromadb

import (
	"context"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// An ownTable is a table of the agent that a trigger, or the history, needs.
type ownTable struct {
	name string
	// create has the table, and what follows from its loss.
	create string
}

// ownTables in the order of their repair. Without the start of the history, the merged entries or the deleted collections, a restore of an
// earlier second could be wrong. So the history then begins now.
func ownTables() []ownTable {
	const beginAgain = HistorySchema + `; INSERT OR IGNORE INTO function_chroma_history VALUES (1, 0);
		UPDATE function_chroma_history SET since = max(since, unixepoch())`
	const giveUp = deletedTables + `; UPDATE function_chroma_deleted SET whole = 0`
	return []ownTable{
		{"function_chroma_leftovers", ReuseSchema + `; INSERT OR IGNORE INTO function_chroma_leftovers VALUES (1)`},
		{"function_chroma_segments", giveUp},
		{"function_chroma_settings", giveUp},
		{"function_chroma_deleted", deletedTables + `;` + adoptOrphans + `;` + beginAgain},
		{"function_chroma_collections", beginAgain},
		{"function_chroma_history", beginAgain},
	}
}

// adoptOrphans lists the collections that have only entries left, so that these expire. It takes one step in the SQL index for each collection.
const adoptOrphans = `
WITH RECURSIVE topics (topic) AS (SELECT min(topic) FROM embeddings_queue
	UNION ALL SELECT (SELECT min(topic) FROM embeddings_queue WHERE topic > topics.topic) FROM topics WHERE topic IS NOT NULL)
INSERT OR IGNORE INTO function_chroma_deleted (id, deleted, whole)
SELECT substr(topic, -36), 0, 0 FROM topics WHERE topic IS NOT NULL AND substr(topic, -36) NOT IN (SELECT id FROM collections)`

// droppedTables are missing, although a trigger names them. No trigger names the history, but it comes with function_chroma_collections.
func droppedTables(ctx context.Context, db sqlite.Reader) ([]ownTable, error) {
	existing, triggers := map[string]bool{}, ""
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		name, trigger := "", ""
		err := row.Scan(&name, &trigger)
		existing[name], triggers = true, triggers+trigger+" "
		return err
	}, `SELECT name, iif(type = 'trigger', sql, '') FROM sqlite_schema WHERE name GLOB ?`, ownPrefix+"*")
	words := strings.FieldsFunc(triggers, func(r rune) bool { return !inWord(r) })
	if existing["function_chroma_collections"] {
		words = append(words, "function_chroma_history")
	}
	return slices.DeleteFunc(ownTables(), func(t ownTable) bool { return existing[t.name] || !slices.Contains(words, t.name) }), err
}

// LacksTables says whether a program has dropped a table of the agent. A trigger that names it then fails statements of the server.
// ReadEdits says the same of the table of edits.
func LacksTables(ctx context.Context, db sqlite.Reader) (bool, error) {
	dropped, err := droppedTables(ctx, db)
	return err == nil && len(dropped) > 0, err
}

// RestoreTables that a program has dropped. It writes nothing if there are none.
func RestoreTables(ctx context.Context, db sqlite.Writer) error {
	dropped, err := droppedTables(ctx, db)
	if err != nil || len(dropped) == 0 {
		return err
	}
	script := ""
	for _, table := range dropped {
		script += table.create + ";"
	}
	return db.Transaction(ctx, func() error { return db.Exec(ctx, script) })
}
