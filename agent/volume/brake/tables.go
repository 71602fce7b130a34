package brake

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Tables of the records. Sizes are in bytes.
type Tables struct {
	// Size does not include the log.
	Size, Records int64
	// Rows that one record has in the table of the metadata. Records with many keys weigh more.
	Rows  int64
	Lists Lists
	// History is the size of the entries that the log has beyond one for each record.
	History int64
}

// Lists in the metadata, and sparse vectors.
type Lists struct {
	// Size of their tables and SQL indexes.
	Size int64
	// Rows of one record that has lists. Records with long lists weigh more.
	Rows int64
}

// ReadTables estimates them from counts and samples.
func ReadTables(ctx context.Context, db sqlite.Reader) (t Tables, err error) {
	var used, entries int64
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&used, &entries, &t.Records, &t.Rows) },
		sampleOf("embedding_metadata", "id", sampledRows)+`SELECT
		(SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size),
		(SELECT count(*) FROM embeddings_queue),
		(SELECT count(*) FROM embeddings WHERE segment_id IN (SELECT id FROM segments)),
		(SELECT `+rowsOfRecord("embedding_metadata")+` FROM sample)`)
	entry, metadata, entryErr := averageEntry(ctx, db)
	arrays, arraysErr := readLists(ctx, db, "embedding_metadata_array", "string_value")
	sparse, sparseErr := readLists(ctx, db, "embedding_metadata_sparse_term", "NULL")
	t.Lists = Lists{Size: arrays.Size + sparse.Size, Rows: arrays.Rows + sparse.Rows}
	// Beside a long history, a small error in the size of the log could hide all of the tables.
	t.Size = min(used, max(used-entries*entry, t.Records*(perRow+perRowByte*metadata)/copies))
	t.History = min(used, max(0, entries-t.Records)*entry)
	return t, errors.Join(err, entryErr, arraysErr, sparseErr)
}

// sampleOf a table is the start of a query. The query finds these columns in sample, and the numbers of the table's
// first and last row in ends.
func sampleOf(table, columns string, rows int) string {
	return fmt.Sprintf(`WITH RECURSIVE
		steps (step) AS (SELECT 0 UNION ALL SELECT step + 1 FROM steps WHERE step + 1 < %[2]d),
		ends AS (SELECT (SELECT min(rowid) FROM %[1]s) AS first, (SELECT max(rowid) FROM %[1]s) AS last),
		sample AS NOT MATERIALIZED (SELECT %[3]s FROM %[1]s WHERE rowid IN (
			SELECT (SELECT min(rowid) FROM %[1]s WHERE rowid >= first + (last - first) * step / %[2]d)
			FROM steps, ends)) `, table, rows, columns)
}

// rowsOfRecord is a column for a sample of a table of metadata: the rows that the record of a sampled row has there.
func rowsOfRecord(table string) string {
	return `CAST(round(coalesce(avg((SELECT count(*) FROM ` + table + ` WHERE id = sample.id)), 0)) AS INTEGER)`
}

// averageEntry returns the space that an entry takes in the log, and the size of its metadata.
func averageEntry(ctx context.Context, db sqlite.Reader) (space, metadata int64, err error) {
	count := int64(0)
	err = db.Each(ctx, func(row sqlite.Scanner) error {
		size, ofMetadata := 0, 0
		err := row.Scan(&size, &ofMetadata)
		// An entry with metadata takes the same space as one with a longer vector.
		space += int64(chromadb.EntrySpace((size + ofMetadata) / perDimension))
		metadata, count = metadata+int64(ofMetadata), count+1
		return err
	}, sampleOf("embeddings_queue", "id, vector, metadata", sampledEntries)+
		`SELECT coalesce(length(vector), 0) + octet_length(id), coalesce(octet_length(metadata), 0) FROM sample`)
	return space / max(1, count), metadata / max(1, count), err
}

// readLists in a table with a row for each element, and with a column for its text. Older versions lack the table.
func readLists(ctx context.Context, db sqlite.Reader, table, text string) (Lists, error) {
	if exists, err := db.Has(ctx, table, "key"); err != nil || !exists {
		return Lists{}, err
	}
	var rows, ofRecord, key, value int64
	err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&rows, &ofRecord, &key, &value) },
		sampleOf(table, "id, key, "+text+" AS text", sampledRows)+fmt.Sprintf(`SELECT
			(SELECT iif(count(*) < ?1, count(*), (SELECT last - first + 1 FROM ends)) FROM (SELECT 1 FROM %s LIMIT ?1)),
			%s,
			CAST(coalesce(avg(octet_length(key)), 0) AS INTEGER), CAST(coalesce(avg(octet_length(text)), 0) AS INTEGER)
		FROM sample`, table, rowsOfRecord(table)), mostCounted)
	return Lists{Size: rows * (costOfListRow(key) + perRowByte*value) / copies, Rows: ofRecord}, err
}
