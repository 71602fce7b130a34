package chromadb

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Tables reads and writes the metadata and the documents of records. A row is the key of a record in the table embeddings.
type Tables struct {
	sqlite.Writer

	// Older formats have no lists, and the oldest no booleans.
	hasLists, hasBooleans  bool
	hasSparse, exactFloats bool
	hasFullText            bool
	// unindexed are the rows whose document has changed, while the full-text index waits. Nil: it does not.
	unindexed map[int64]bool
}

// OpenTables in the format that the database has.
func OpenTables(ctx context.Context, db sqlite.Writer) (Tables, error) {
	hasLists, err := db.Has(ctx, "embedding_metadata_array", "key")
	hasBooleans, failed := db.Has(ctx, "embedding_metadata", "bool_value")
	hasSparse, unread := db.Has(ctx, tableSparse, "key")
	hasFullText, unknown := HasFullText(ctx, db)
	return Tables{
		Writer: db, hasLists: hasLists, hasBooleans: hasBooleans, hasSparse: hasSparse, exactFloats: Migrations{Sparse: hasSparse}.newest().ExactFloats,
		hasFullText: hasFullText,
	}, errors.Join(err, failed, unread, unknown)
}

// A StoredRecord is a row of the table embeddings. The zero value is a record that does not exist.
type StoredRecord struct{ Row, LastWrite, Created int64 }

// FindRecord of a collection by its ID.
func FindRecord(ctx context.Context, db sqlite.Reader, c *Collection, id string) (found StoredRecord, err error) {
	number := any(nil)
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&found.Row, &number, &found.Created) },
		`SELECT id, seq_id, coalesce(unixepoch(created_at), 0) FROM embeddings WHERE segment_id = ? AND embedding_id = ?`, c.MetadataSegment, id)
	found.LastWrite = NumberOf(number)
	return found, err
}

// Read the metadata of a record.
func (t Tables) Read(ctx context.Context, row int64) (Metadata, error) {
	query := `SELECT key, false, coalesce(string_value, int_value, float_value), NULL FROM embedding_metadata WHERE id = ?1`
	if t.hasBooleans {
		query = strings.Replace(query, "NULL", "bool_value", 1)
	}
	if t.hasLists { // The SQL index returns the items of a list in their order.
		query += ` UNION ALL SELECT key, true, coalesce(string_value, int_value, float_value), bool_value FROM embedding_metadata_array WHERE id = ?1`
	}
	values := map[string]value{}
	err := t.Each(ctx, func(columns sqlite.Scanner) error {
		key, isList, item, boolean := "", false, any(nil), sql.NullBool{}
		err := columns.Scan(&key, &isList, &item, &boolean)
		if boolean.Valid {
			item = boolean.Bool
		}
		if item != nil {
			values[key] = value{Items: append(values[key].Items, item), IsList: isList}
		}
		return err
	}, query, row)
	found := make(Metadata, len(values))
	for key, value := range values {
		found[key] = value.text()
	}
	if err == nil && t.hasSparse {
		err = t.addSparse(ctx, row, found)
	}
	return found, err
}

// Write the metadata of a record instead of what it has. Unchanged keys stay, because the full-text index is slow.
func (t Tables) Write(ctx context.Context, row int64, wanted Metadata) error {
	present, err := t.Read(ctx, row)
	if err != nil {
		return err
	}
	return t.replace(ctx, row, present, wanted)
}

func (t Tables) replace(ctx context.Context, row int64, present, wanted Metadata) error {
	for key, text := range present {
		if sameValue(text, wanted[key]) || sameValue(text, asStored(wanted[key])) {
			continue
		}
		delete(present, key)
		if err := t.remove(ctx, row, key); err != nil {
			return err
		}
	}
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		if present[key] != nil {
			continue
		}
		if err := t.insert(ctx, row, key, wanted[key]); err != nil {
			return err
		}
	}
	return nil
}

func (t Tables) remove(ctx context.Context, row int64, key string) error {
	err := t.Exec(ctx, `DELETE FROM embedding_metadata WHERE id = ? AND key = ?`, row, key)
	if err == nil && t.hasLists {
		err = t.Exec(ctx, `DELETE FROM embedding_metadata_array WHERE id = ? AND key = ?`, row, key)
	}
	if err == nil && t.hasSparse {
		err = t.removeSparse(ctx, row, key)
	}
	if err == nil && key == KeyDocument && !t.defers(row) {
		err = t.unindexDocument(ctx, row)
	}
	return err
}

func (t Tables) insert(ctx context.Context, row int64, key string, text json.RawMessage) error {
	if isSparse(text) && t.hasSparse {
		return t.Exec(ctx, `INSERT INTO `+tableSparse+` (id, key, value) VALUES (?, ?, ?)`, row, key, string(text))
	}
	if !t.exactFloats {
		text = asStored(text)
	}
	parsed, err := ParseValue(text)
	if err != nil {
		return err
	}
	table := "embedding_metadata"
	if parsed.IsList {
		table = "embedding_metadata_array"
	}
	for _, item := range parsed.Items {
		if err := t.Exec(ctx, fmt.Sprintf(`INSERT INTO %s (id, key, %s) VALUES (?, ?, ?)`, table, columnOf(item)), row, key, item); err != nil {
			return err
		}
		if document, isText := item.(string); isText && key == KeyDocument && !t.defers(row) {
			return t.indexDocument(ctx, row, document)
		}
	}
	return nil
}

func columnOf(item any) string {
	switch item.(type) {
	case int64:
		return "int_value"
	case float64:
		return "float_value"
	case bool:
		return "bool_value"
	}
	return "string_value"
}

// RemoveOrphans removes what Chroma leaves of deleted collections and databases.
func (t Tables) RemoveOrphans(ctx context.Context) error {
	statements := []string{
		// The entries go before the positions, whose deletion tells a trigger to keep them.
		`DELETE FROM embeddings_queue WHERE substr(topic, -36) NOT IN (SELECT id FROM collections)`,
		`DELETE FROM segments WHERE collection IS NULL OR collection NOT IN (SELECT id FROM collections)`,
		`DELETE FROM segment_metadata WHERE segment_id NOT IN (SELECT id FROM segments)`,
		`DELETE FROM max_seq_id WHERE segment_id NOT IN (SELECT id FROM segments)`,
		`DELETE FROM collection_metadata WHERE collection_id NOT IN (SELECT id FROM collections)`,
		`DELETE FROM function_chroma_collections WHERE id NOT IN (SELECT id FROM collections)`,
		`DELETE FROM embeddings WHERE segment_id NOT IN (SELECT id FROM segments) AND segment_id != ` + placeholderSegment,
		`DELETE FROM embedding_metadata WHERE id NOT IN (SELECT id FROM embeddings)`,
	}
	if t.hasLists {
		statements = append(statements, `DELETE FROM embedding_metadata_array WHERE id NOT IN (SELECT id FROM embeddings)`)
	}
	if t.hasSparse {
		statements = append(statements, `DELETE FROM `+tableSparse+` WHERE id NOT IN (SELECT id FROM embeddings)`,
			`DELETE FROM `+tableTerms+` WHERE (id, key) NOT IN (SELECT id, key FROM `+tableSparse+`)`)
	}
	for _, statement := range statements {
		if err := t.Exec(ctx, statement); err != nil {
			return err
		}
	}
	copied, _ := copyOfDocuments(t.hasFullText)
	documents, err := orphanedRows(ctx, t, copied)
	for _, row := range documents {
		if err == nil {
			err = t.unindexDocument(ctx, row)
		}
	}
	return err
}

// orphanedRows have data in a table, but no record.
func orphanedRows(ctx context.Context, db sqlite.Reader, table string) (rows []int64, err error) {
	err = db.Each(ctx, func(columns sqlite.Scanner) error {
		rows = append(rows, 0)
		return columns.Scan(&rows[len(rows)-1])
	}, `SELECT DISTINCT id FROM `+table+` WHERE id NOT IN (SELECT id FROM embeddings)`)
	return rows, err
}
