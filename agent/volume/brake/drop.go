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

// A Weight is the most space that some records can take in the tables, in bytes.
type Weight struct{ Dropped, All float64 }

// ReadWeight estimates it for the records of a Drop, and for all records, from a sample of each collection.
func ReadWeight(ctx context.Context, db sqlite.Reader, drop Drop) (w Weight, err error) {
	// Multiples of the golden ratio spread evenly between 0 and 1. So the sample has no bias, even if only the first records are small.
	const spread = `(sample.id * 1327217885 % 2147483648) / 2147483648.0`
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&w.Dropped, &w.All) }, fmt.Sprintf(`WITH
		living AS MATERIALIZED (SELECT s.id, d.tenant_id = ?1 AND d.name = ?2 AND ?3 IN ('', c.name) AS dropped,
				(SELECT count(*) FROM embeddings WHERE segment_id = s.id) AS records
			FROM segments s JOIN collections c ON c.id = s.collection JOIN databases d ON d.id = c.database_id
			WHERE s.scope = 'METADATA'),
		weighed AS MATERIALIZED (SELECT dropped, records * (
			SELECT avg(%[6]d + (SELECT total(%[1]d + %[2]d * (%[3]s + %[4]s)) FROM embedding_metadata WHERE id = sample.id))
			FROM embeddings sample WHERE segment_id = living.id AND %[7]s * records < %[5]d) AS weight FROM living)
		SELECT total(weight * dropped), total(weight) FROM weighed`,
		perRow, perRowByte, bytesOf("key"), bytesOf("string_value"), sampledRows, perEntry/copies, spread),
		drop.Tenant, drop.Database, drop.Collection)
	return w, err
}

// WALOfDrop estimates what the deletion of some records writes into the WAL. The tables also have the remains of
// deleted collections, so the records count with at most their own weight. The server leaves the rows of lists behind.
func (t Tables) WALOfDrop(w Weight) float64 {
	tables := float64(max(0, t.Size-t.Lists.Size))
	return min(tables, dropGrowth*min(w.Dropped, tables*w.Dropped/max(1, w.All)))
}

// SpaceForWAL is the most that one transaction can write. The server reuses the WAL that it has.
func SpaceForWAL(disk filesystem.Space, wal int64) float64 { return unclaimed(disk) + float64(wal) }
