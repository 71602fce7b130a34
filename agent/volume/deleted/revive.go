package deleted

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Found are the collections that were deleted after a second, and not created after it.
type Found struct {
	// Kept collections have all their entries, and Lost ones do not. Both have only their IDs and their names.
	Kept, Lost []chromadb.Collection
	// Later are the IDs of the deleted collections that were created after the second.
	Later []string
	// Any says that the database has a deleted collection of any time.
	Any bool
}

// After returns the collections that were deleted after a second.
func After(ctx context.Context, db sqlite.Reader, at int64) (found Found, err error) {
	if exists, err := exists(ctx, db); err != nil || !exists {
		return found, err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		c, existed, whole, later := chromadb.Collection{}, false, false, false
		err := row.Scan(&c.ID, &c.Name, &c.Database, &c.Tenant, &existed, &whole, &later)
		found.Any = true
		switch {
		case existed && whole && c.Database != "":
			found.Kept = append(found.Kept, c)
		case existed:
			found.Lost = append(found.Lost, c)
		case later:
			found.Later = append(found.Later, c.ID)
		}
		return err
	}, `SELECT c.id, coalesce(c.name, ''), coalesce(d.name, database_name, ''), coalesce(d.tenant_id, tenant, ''),
			c.name IS NOT NULL AND deleted > ?1 AND coalesce(created, 0) <= ?1, whole, coalesce(created, 0) > ?1
		FROM function_chroma_deleted c LEFT JOIN databases d ON d.id = c.database_id WHERE c.`+gone+` ORDER BY deleted, c.rowid`, at)
	return found, err
}

// Revive a collection without its records. Until Name, its name is its ID: a collection that the restore leaves out can still have the name.
func Revive(ctx context.Context, db sqlite.Writer, id string) error {
	hasSchema, err := db.Has(ctx, "collections", "schema_str")
	if err != nil {
		return err
	}
	const of, values = ` FROM function_chroma_deleted c WHERE id = ?1`, `key, str_value, int_value, float_value, bool_value`
	columns := "dimension, config_json_str"
	if hasSchema {
		columns += ", schema_str"
	}
	// Some versions of Chroma leave some of these rows. A new database can have the name of the deleted one, and then gets the collection.
	for _, statement := range []string{
		`INSERT OR IGNORE INTO databases (id, name, tenant_id) SELECT database_id, database_name, tenant` + of + ` AND database_name IS NOT NULL`,
		`INSERT INTO collections (id, name, database_id, ` + columns + `) SELECT id, id AS name,
			coalesce((SELECT id FROM databases WHERE name = c.database_name AND tenant_id = c.tenant), database_id), ` + columns + of,
		`DELETE FROM function_chroma_collections WHERE id = ?1`,
		`INSERT INTO function_chroma_collections (id, created, merged) SELECT id, created, merged` + of + ` AND created IS NOT NULL`,
		`INSERT OR IGNORE INTO segments (id, type, scope, collection) SELECT id, type, scope, collection FROM function_chroma_segments WHERE collection = ?1`,
		`INSERT OR IGNORE INTO max_seq_id (segment_id, seq_id) SELECT id, position FROM function_chroma_segments WHERE collection = ?1 AND position IS NOT NULL`,
		`INSERT OR IGNORE INTO collection_metadata (collection_id, ` + values + `)
			SELECT owner, ` + values + ` FROM function_chroma_settings WHERE collection = ?1 AND owner = ?1`,
		`INSERT OR IGNORE INTO segment_metadata (segment_id, ` + values + `)
			SELECT owner, ` + values + ` FROM function_chroma_settings WHERE collection = ?1 AND owner != ?1`,
	} {
		if err := db.Exec(ctx, statement, id); err != nil {
			return err
		}
	}
	return chromadb.CancelCleanup(ctx, db, id)
}

// Name a revived collection as before. If another collection was renamed to that name, it gets a suffix.
func Name(ctx context.Context, db sqlite.Writer, c *chromadb.Collection) error {
	taken, err := db.Number(ctx, `SELECT count(*) FROM collections WHERE name = ? AND database_id = (SELECT database_id FROM collections WHERE id = ?)`,
		c.Name, c.ID)
	if err != nil {
		return err
	}
	if taken > 0 {
		c.Name = fmt.Sprintf("%.490s-deleted-%.8s", c.Name, c.ID) // Chroma allows 512 characters.
	}
	return db.Exec(ctx, `UPDATE collections SET name = ? WHERE id = ?`, c.Name, c.ID)
}
