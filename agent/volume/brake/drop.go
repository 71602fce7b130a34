package brake

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A Drop is the deletion of a collection, or of a database if Collection is empty. All three fields are names.
//
// The server deletes all records of a Drop in one transaction, and the collection last. So a trigger would come too
// late, and the proxy must ask before the request.
type Drop struct{ Tenant, Database, Collection string }

// MessageForDrop is the error for a Drop whose journal would not fit.
func MessageForDrop(volume string) string {
	return "The volume " + volume + " has no room to delete so many records at once, so nothing was deleted. " +
		"First delete the records by their IDs in small batches, or enlarge the volume. Then repeat this request."
}

// ReadPart estimates the part of the tables that a Drop deletes, from 0 to 1. A record with a document weighs more
// than one without.
func ReadPart(ctx context.Context, db sqlite.Reader, drop Drop) (part float64, err error) {
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&part) }, fmt.Sprintf(`WITH
		living AS (SELECT s.id, d.tenant_id = ?1 AND d.name = ?2 AND ?3 IN ('', c.name) AS dropped
			FROM segments s JOIN collections c ON c.id = s.collection JOIN databases d ON d.id = c.database_id
			WHERE s.scope = 'METADATA'),
		weighed AS MATERIALIZED (SELECT dropped, (SELECT count(*) FROM embeddings WHERE segment_id = living.id) * (
			SELECT avg(%[1]d + (SELECT total(%[1]d + %[2]d * (%[3]s + %[4]s)) FROM embedding_metadata WHERE id = sample.id))
			FROM (SELECT id FROM embeddings WHERE segment_id = living.id LIMIT %[5]d) sample) AS weight FROM living)
		SELECT total(weight * dropped) / max(1, total(weight)) FROM weighed`,
		perRow, perRowByte, bytesOf("key"), bytesOf("string_value"), sampledRows),
		drop.Tenant, drop.Database, drop.Collection)
	return part, err
}

// FitsDrop says whether the WAL has room for deleting a part of the tables. The server reuses the WAL that it has.
func (t Tables) FitsDrop(part float64, disk filesystem.Space, wal int64) bool {
	// The server leaves the rows of lists behind.
	return min(1, dropGrowth*part)*float64(max(0, t.Size-t.Lists.Size)) <= unclaimed(disk)+float64(wal)
}
