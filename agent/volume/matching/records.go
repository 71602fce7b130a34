package matching

import (
	"context"
	"database/sql"
	"encoding/binary"
	"math"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// eachRow tells visit the row of each ID that exists. The IDs are a list in JSON.
func (c *Collection) eachRow(ctx context.Context, db sqlite.Reader, ids string, visit func(position int, row int64)) error {
	var position, row int64
	return db.Each(ctx, func(columns sqlite.Scanner) error {
		err := columns.Scan(&position, &row)
		visit(int(position), row)
		return err
	}, `SELECT j.key, e.id FROM json_each(?) j CROSS JOIN embeddings e ON e.segment_id = ? AND e.embedding_id = j.value`, ids, c.MetadataSegment)
}

// Rows of those IDs that exist. The IDs are a list in JSON.
func (c *Collection) Rows(ctx context.Context, ids string) (rows []int64, err error) {
	err = c.volume.scans.read(ctx, func(ctx context.Context, db sqlite.Reader) error {
		return c.eachRow(ctx, db, ids, func(_ int, row int64) { rows = append(rows, row) })
	})
	return rows, err
}

// IDs of some rows. A row is missing if its record has been deleted.
func (c *Collection) IDs(ctx context.Context, rows []int64) (map[int64]string, error) {
	ids := make(map[int64]string, len(rows))
	return ids, c.volume.scans.read(ctx, func(ctx context.Context, db sqlite.Reader) error {
		return db.Each(ctx, func(columns sqlite.Scanner) error {
			row, id := int64(0), ""
			err := columns.Scan(&row, &id)
			ids[row] = id
			return err
		}, `SELECT e.id, e.embedding_id FROM json_each(?) j CROSS JOIN embeddings e ON e.id = j.value WHERE +e.segment_id = ?`, listOf(rows), c.MetadataSegment)
	})
}

// Vectors reads the vector in the last write of each record, and gives visit the same slice each time. It returns the rows whose last write had no
// vector, or is not in the log.
func (c *Collection) Vectors(ctx context.Context, rows []int64, visit func(row int64, vector []float32)) (missing []int64, err error) {
	var stored sql.RawBytes
	row, vector := int64(0), make([]float32, c.Dimension)
	err = c.volume.scans.read(ctx, func(ctx context.Context, db sqlite.Reader) error {
		return db.Each(ctx, func(columns sqlite.Scanner) error {
			if err := columns.Scan(&row, &stored); err != nil || len(stored) != 4*len(vector) {
				missing = append(missing, row)
				return err
			}
			for i := range vector {
				vector[i] = math.Float32frombits(binary.LittleEndian.Uint32(stored[4*i:]))
			}
			visit(row, vector)
			return nil
		}, `SELECT e.id, q.vector FROM json_each(?) j CROSS JOIN embeddings e ON e.id = j.value
			LEFT JOIN embeddings_queue q ON q.seq_id = e.seq_id AND +q.id = e.embedding_id AND +q.topic = ? AND q.encoding = 'FLOAT32'
			WHERE +e.segment_id = ?`, listOf(rows), c.Topic(), c.MetadataSegment)
	})
	return missing, err
}
