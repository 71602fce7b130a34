package brake

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// table has the budget. Its columns never change, so only the triggers ever need replacing.
const (
	table       = "function_chroma_budget"
	createTable = `CREATE TABLE IF NOT EXISTS ` + table + ` (id INTEGER PRIMARY KEY,
	bytes INTEGER, batch INTEGER, until INTEGER, starts INTEGER, pending INTEGER)`
)

// The columns with the settings of a collection. Chroma has a schema since 1.3.0.
const columnConfiguration, columnSchema = "config_json_str", "schema_str"

// refuse the running statement if the budget meets a condition. It must be ABORT: after a ROLLBACK, the server would
// not know that its transaction has ended.
func refuse(message, condition string) string {
	return fmt.Sprintf("\n\tSELECT RAISE(ABORT, '%s') FROM %s WHERE (%s) AND until > unixepoch();",
		strings.ReplaceAll(message, "'", "''"), table, condition)
}

// triggers returns their statements by their names. Only the server adds entries without a number, which is -1 in a
// trigger.
func triggers(volume string, hasSchema bool) map[string]string {
	// A refusal also undoes the charge. Charging first computes the cost only once.
	spend := func(cost string) string {
		return " BEGIN\n\tUPDATE " + table + " SET bytes = bytes - (" + cost + ");" +
			refuse(Message(volume), "bytes < 0 OR batch = 0") + "\nEND"
	}
	ofCollection, settings := []string{"new.name", "new." + columnConfiguration}, "new."+columnConfiguration
	if hasSchema {
		ofCollection = append(ofCollection, "new."+columnSchema)
		settings = "coalesce(new." + columnSchema + ", " + settings + ")"
	}
	unlessPaused := refuse(MessageForPause(volume), "batch = 0")
	bodies := map[string]string{
		// The server first commits a request to the log, and then applies it. If that does not fit into the WAL, each
		// later request to the collection fails. So pending counts the entries until the server has moved its position.
		"spent": fmt.Sprintf(`BEFORE INSERT ON embeddings_queue WHEN new.rowid < 0 AND new.operation != %d BEGIN
	UPDATE %s SET pending = pending + 1, bytes = bytes - (%s);%s
END`, chromadb.OpDelete, table, costOfEntry(), refuse(Message(volume), "bytes < 0 OR pending > batch")),
		"deleting": fmt.Sprintf(`BEFORE INSERT ON embeddings_queue WHEN new.rowid < 0 AND new.operation = %d BEGIN%s%s
	UPDATE %s SET pending = pending + 1;
END`, chromadb.OpDelete, unlessPaused, refuse(MessageForDeletion(volume), "pending >= batch"), table),
		"applied": "BEFORE INSERT ON max_seq_id BEGIN UPDATE " + table + " SET pending = 0 WHERE pending > 0; END",

		// The first write to a collection sets its dimension in a transaction of its own. From then on, even a read
		// creates the index, so this is the last moment to refuse that.
		"index": "AFTER UPDATE OF dimension ON collections WHEN old.dimension IS NULL AND new.dimension IS NOT NULL" +
			spend(fmt.Sprintf("%d * (%d * new.dimension + %s)", newIndexElements, perDimension, sizeOfElement(settings))),

		// These writes add no entry to the log. Their triggers come after the row, so a duplicate keeps its own error.
		"tenant":     "AFTER INSERT ON tenants" + spend(costOfRow("new.id")),
		"database":   "AFTER INSERT ON databases" + spend(costOfRow("new.name", "new.tenant_id")),
		"collection": "AFTER INSERT ON collections" + spend(costOfRow(ofCollection...)),
		"metadata":   "AFTER INSERT ON collection_metadata" + spend(costOfRow("new.key", "new.str_value")),
		"configuration": fmt.Sprintf("AFTER UPDATE OF %s ON collections WHEN %s > %s + %d", columnConfiguration,
			bytesOf("new."+columnConfiguration), bytesOf("old."+columnConfiguration), page) +
			spend(costOfRow("new."+columnConfiguration)),
		// The server deletes a collection in one transaction, without the log.
		"dropping": "BEFORE DELETE ON collections BEGIN" + unlessPaused + "\nEND",

		// Each server adds a row to acquire_write when it starts. That deletes the budget, unless the agent has prepared
		// this start. So the brake never stops Chroma on a copy of the folder.
		"ended": fmt.Sprintf(`AFTER INSERT ON acquire_write BEGIN
	DELETE FROM %s WHERE starts = 0;
	UPDATE %[1]s SET starts = starts - 1;
END`, table),
	}
	if hasSchema {
		// The server also adds the keys of records to the schema while it applies the log, and a refusal would stall it.
		// Those keys are paid for. Only a client changes the settings of the vectors.
		ofVectors := func(row string) string {
			const path = `'$.keys."#embedding"'`
			return bytesOf(fmt.Sprintf(`iif(json_valid(%s), json_extract(%[1]s, %s), NULL)`, row+columnSchema, path))
		}
		bodies["schema"] = fmt.Sprintf("AFTER UPDATE OF %s ON collections WHEN %s > %s + %d", columnSchema,
			ofVectors("new."), ofVectors("old."), page) + spend(costOfRow("new."+columnSchema))
	}
	statements := map[string]string{}
	for suffix, body := range bodies {
		statements[table+"_"+suffix] = "CREATE TRIGGER " + table + "_" + suffix + " " + body
	}
	return statements
}

// isComplete says whether the database has all parts of the brake.
func isComplete(ctx context.Context, db sqlite.Reader) (bool, error) {
	parts, found := triggers("", false), 0
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		name := ""
		err := row.Scan(&name)
		if parts[name] != "" || name == table {
			found++
		}
		return err
	}, `SELECT name FROM sqlite_schema WHERE name GLOB ?`, Names)
	return found == len(parts)+1, err
}

// install the table and the triggers, and replace triggers with another text. It writes nothing if all are up to date.
func install(ctx context.Context, db sqlite.Writer, volume string) error {
	hasSchema, err := db.Has(ctx, "collections", columnSchema)
	if err != nil {
		return err
	}
	missing, script := triggers(volume, hasSchema), []string{createTable}
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		name, statement, drop := "", "", ""
		err := row.Scan(&name, &statement, &drop)
		if statement == missing[name] {
			delete(missing, name)
		} else {
			script = append(script, drop)
		}
		return err
	}, `SELECT name, sql, format('DROP TRIGGER "%w"', name) FROM sqlite_schema
		WHERE type = 'trigger' AND name GLOB ?`, Names)
	if err != nil {
		return err
	}
	return db.Exec(ctx, strings.Join(append(script, slices.Sorted(maps.Values(missing))...), ";\n"))
}
