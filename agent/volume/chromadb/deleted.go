package chromadb

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// deletedTables have what a restore needs of a deleted collection, apart from its entries, which stay in the log.
//
// In function_chroma_deleted, whole says that the log has all entries, and the name is NULL once the history begins after the deletion.
// The table function_chroma_segments names the collection of each segment, because a trigger must not read another table of Chroma.
const deletedTables = `
CREATE TABLE IF NOT EXISTS function_chroma_deleted (id TEXT PRIMARY KEY, deleted INTEGER, whole INTEGER, created INTEGER, merged INTEGER,
	name TEXT, dimension INTEGER, config_json_str TEXT, schema_str TEXT, database_id TEXT, database_name TEXT, tenant TEXT);
CREATE TABLE IF NOT EXISTS function_chroma_segments (collection TEXT, id TEXT UNIQUE, type TEXT, scope TEXT, position, closed INTEGER,
	PRIMARY KEY (collection, id)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS function_chroma_settings (collection TEXT, owner TEXT, key TEXT, str_value TEXT, int_value INTEGER, float_value REAL,
	bool_value INTEGER, PRIMARY KEY (collection, owner, key));
INSERT OR IGNORE INTO function_chroma_segments (collection, id, type, scope) SELECT collection, id, type, scope FROM segments`

// deletedTriggers by their names. Chroma deletes the positions of a collection just before its entries, and the collection itself last. So
// the deleted position of the records is the signal to keep the entries. It ends with the collection, or after two seconds.
func deletedTriggers(hasSchema bool) map[string]string {
	const now, values = `CAST(strftime('%s', 'now') AS INTEGER)`, `old.key, old.str_value, old.int_value, old.float_value, old.bool_value`
	schema := "NULL"
	if hasSchema {
		schema = "old.schema_str"
	}
	return map[string]string{
		"function_chroma_segment_created": `AFTER INSERT ON segments BEGIN
	INSERT OR IGNORE INTO function_chroma_segments (collection, id, type, scope) VALUES (new.collection, new.id, new.type, new.scope); END`,
		// The collection still has its metadata at this point. Kept metadata is from an earlier request that has removed all keys.
		"function_chroma_position_deleted": `AFTER DELETE ON max_seq_id BEGIN
	DELETE FROM function_chroma_settings WHERE owner = collection AND collection = (SELECT collection FROM function_chroma_segments
		WHERE id = old.segment_id AND collection NOT IN (SELECT id FROM function_chroma_deleted));
	UPDATE function_chroma_segments SET position = old.seq_id, closed = ` + now + ` WHERE id = old.segment_id; END`,
		"function_chroma_log_kept": `BEFORE DELETE ON embeddings_queue WHEN EXISTS (SELECT 1 FROM function_chroma_segments
	WHERE collection = substr(old.topic, -36) AND scope = 'METADATA' AND closed IS NOT NULL AND ` + now + ` - closed BETWEEN 0 AND 1)
	AND NOT EXISTS (SELECT 1 FROM function_chroma_edits WHERE topic = old.topic) BEGIN SELECT RAISE(IGNORE); END`,
		"function_chroma_segment_setting_deleted": `AFTER DELETE ON segment_metadata BEGIN
	INSERT OR REPLACE INTO function_chroma_settings SELECT collection, id, ` + values + ` FROM function_chroma_segments WHERE id = old.segment_id; END`,
		"function_chroma_setting_deleted": `AFTER DELETE ON collection_metadata BEGIN
	INSERT OR REPLACE INTO function_chroma_settings VALUES (old.collection_id, old.collection_id, ` + values + `); END`,
		"function_chroma_setting_replaced": `AFTER INSERT ON collection_metadata BEGIN
	DELETE FROM function_chroma_settings WHERE collection = new.collection_id; END`,
		// Without a dimension, a collection has no position, so its entries are gone. None of them has created a record.
		"function_chroma_collection_kept": `BEFORE DELETE ON collections BEGIN
	INSERT OR REPLACE INTO function_chroma_deleted VALUES (old.id, ` + now + `,
		old.dimension IS NULL OR NOT EXISTS (SELECT 1 FROM function_chroma_edits WHERE topic = '` + (&Collection{}).Topic() + `' || old.id),
		(SELECT created FROM function_chroma_collections WHERE id = old.id), (SELECT merged FROM function_chroma_collections WHERE id = old.id),
		old.name, old.dimension, old.config_json_str, ` + schema + `, old.database_id, NULL, NULL);
	UPDATE function_chroma_segments SET closed = NULL WHERE collection = old.id; END`,
		"function_chroma_database_kept": `AFTER DELETE ON databases BEGIN
	UPDATE function_chroma_deleted SET database_name = old.name, tenant = old.tenant_id WHERE database_id = old.id; END`,
		"function_chroma_deleted_edited": `AFTER INSERT ON function_chroma_edits BEGIN
	UPDATE function_chroma_deleted SET whole = 0 WHERE id = substr(new.topic, -36); END`,
		// An erasure moves the start of the history too.
		"function_chroma_deleted_expired": `AFTER UPDATE ON function_chroma_history BEGIN
	UPDATE function_chroma_deleted SET whole = 0, name = NULL, config_json_str = NULL, schema_str = NULL, database_id = NULL, database_name = NULL,
		tenant = NULL WHERE deleted <= new.since AND name IS NOT NULL;
	DELETE FROM function_chroma_settings WHERE collection NOT IN (SELECT id FROM function_chroma_deleted WHERE whole); END`,
	}
}

// MissingForDeleted returns the triggers that KeepDeleted would write, by their names. A migration can add a column that they must keep.
func MissingForDeleted(ctx context.Context, db sqlite.Reader) (map[string]string, error) {
	migrations, unknown := Layout(ctx, db)
	hasHistory, err := HasSchema(ctx, db, HistorySchema)
	watched, failed := HasSchema(ctx, db, editsSchema())
	if err := errors.Join(err, failed); err != nil || unknown != nil || len(migrations.Formats()) == 0 || !hasHistory || !watched {
		return map[string]string{}, err
	}
	hasSchema, err := db.Has(ctx, "collections", "schema_str")
	if err != nil {
		return nil, err
	}
	missing := deletedTriggers(hasSchema)
	if complete, err := HasSchema(ctx, db, deletedTables); err != nil || !complete {
		return missing, err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		name, text := "", ""
		err := row.Scan(&name, &text)
		if text == createTrigger(name, missing[name]) {
			delete(missing, name)
		}
		return err
	}, `SELECT name, sql FROM sqlite_schema WHERE type = 'trigger'`)
	return missing, err
}

func createTrigger(name, body string) string { return "CREATE TRIGGER " + name + " " + body }

// KeepDeleted collections from now on, if the log is watched and has a history.
func KeepDeleted(ctx context.Context, db sqlite.Writer) error {
	missing, err := MissingForDeleted(ctx, db)
	if err != nil || len(missing) == 0 {
		return err
	}
	script := deletedTables
	// A new column changes only this trigger. Without another one, the kept collections can be incomplete.
	if _, ofColumns := missing["function_chroma_collection_kept"]; !ofColumns || len(missing) > 1 {
		script += `; UPDATE function_chroma_deleted SET whole = 0`
	}
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		script += fmt.Sprintf("; DROP TRIGGER IF EXISTS %s; %s", name, createTrigger(name, missing[name]))
	}
	return db.Transaction(ctx, func() error { return db.Exec(ctx, script) })
}

// releaseDeleted lets Chroma delete the log of a collection again. Nothing would show an edit of the kept entries, so they no longer count.
func releaseDeleted(ctx context.Context, db sqlite.Writer) error {
	if exists, err := db.Has(ctx, "function_chroma_deleted", "id"); err != nil || !exists {
		return err
	}
	script := `UPDATE function_chroma_deleted SET whole = 0`
	for name := range deletedTriggers(false) {
		script += "; DROP TRIGGER IF EXISTS " + name
	}
	return db.Exec(ctx, script)
}
