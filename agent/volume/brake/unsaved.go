package brake

import (
	"context"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Unsaved returns the bytes that the indexes take when the server next saves them. Deletions make it save too. Even a
// read creates the missing index of a collection with a dimension: after a restore, or after a refused first write.
//
// It includes the largest schema. A record with a new key makes the server write the whole schema again, and so does
// the deletion of a collection. The new copy gets pages of its own, in the WAL and in the database.
func Unsaved(ctx context.Context, db sqlite.Reader) (total int64, err error) {
	settings := "NULL"
	for _, column := range []string{columnConfiguration, columnSchema} {
		if exists, err := db.Has(ctx, "collections", column); err != nil {
			return 0, err
		} else if exists {
			settings = "coalesce(c." + column + ", " + settings + ")"
		}
	}
	total, err = db.Number(ctx, `SELECT ? * max(octet_length(`+settings+`)) FROM collections c`, copies)
	if err != nil {
		return 0, err
	}
	// The entries are counted before the join. Otherwise SQLite would copy the schema for each entry, and a schema can have megabytes.
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		segment, dimension, element, entries, ids := "", int64(0), int64(0), int64(0), int64(0)
		err := row.Scan(&segment, &dimension, &element, &entries, &ids)
		if _, missing := os.Stat(filepath.Join(db.Folder(), segment)); missing != nil {
			entries = max(entries, newIndexElements)
		}
		total += entries*(perDimension*dimension+element) + perIDByte*ids
		return err
	}, `WITH unsaved AS MATERIALIZED (
			SELECT s.id, s.collection, count(q.id) AS entries, coalesce(sum(length(q.id)), 0) AS ids
			FROM segments s LEFT JOIN embeddings_queue q ON q.topic = ? || s.collection
				AND q.seq_id > coalesce((SELECT seq_id FROM max_seq_id WHERE segment_id = s.id), 0)
			WHERE s.scope = 'VECTOR' GROUP BY s.id)
		SELECT u.id, c.dimension, `+sizeOfElement(settings)+`, u.entries, u.ids
		FROM unsaved u CROSS JOIN collections c ON c.id = u.collection WHERE c.dimension IS NOT NULL`, (&chromadb.Collection{}).Topic())
	return total, err
}

// Unapplied returns the cost of the entries that the server has logged, but has yet to write into its tables. A large
// request takes seconds for that. After an error or a kill, the next read of the collection does it.
func Unapplied(ctx context.Context, db sqlite.Reader) (int64, error) {
	return db.Number(ctx, `SELECT sum(`+costOfEntry()+`)
		FROM segments s CROSS JOIN embeddings_queue new ON new.topic = ? || s.collection
			AND new.seq_id > coalesce((SELECT seq_id FROM max_seq_id WHERE segment_id = s.id), 0)
		WHERE s.scope = 'METADATA' AND new.operation != ?`, (&chromadb.Collection{}).Topic(), chromadb.OpDelete)
}
