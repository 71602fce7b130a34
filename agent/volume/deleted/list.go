package deleted

import (
	"context"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A Dropped collection has only its ID and its names.
type Dropped struct {
	chromadb.Collection

	At   time.Time
	Drop report.Drop
	// Whole says that the log has all its entries. Those up to Merged no longer have their own times.
	Whole  bool
	Merged int64
}

// Since returns the collections that were deleted in a second or after it.
//
// Chroma deletes the collections of a database one by one. So those of the database's last minute count as deleted with it.
func Since(ctx context.Context, db sqlite.Reader, first time.Time) (all []Dropped, err error) {
	if exists, err := exists(ctx, db); err != nil || !exists {
		return nil, err
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		c, at, withDatabase := Dropped{Drop: report.DropCollection}, int64(0), false
		err := row.Scan(&c.ID, &c.Name, &c.Database, &c.Tenant, &at, &c.Whole, &c.Merged, &withDatabase)
		if c.At = time.Unix(at, 0).UTC(); withDatabase {
			c.Drop = report.DropDatabase
		}
		all = append(all, c)
		return err
	}, `SELECT c.id, c.name, coalesce(d.name, database_name, ''), coalesce(d.tenant_id, tenant, ''), deleted, whole, coalesce(merged, 0),
			d.id IS NULL AND deleted + 60 > (SELECT max(deleted) FROM function_chroma_deleted WHERE database_id = c.database_id)
		FROM function_chroma_deleted c LEFT JOIN databases d ON d.id = c.database_id
		WHERE c.name IS NOT NULL AND deleted >= ? AND c.`+gone+` ORDER BY deleted, c.rowid`, first.Unix())
	return all, err
}
