package chromadb

import (
	"context"
	"database/sql"
	"encoding/binary"
	"math"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Searched returns the collection with an ID, and counts its records up to a limit. It is not found if it does not
// exist, or if it is unclear how Chroma measures its distances.
func Searched(ctx context.Context, db sqlite.Reader, id string, limit int) (_ Collection, records int, found bool) {
	all, err := readCollections(ctx, db, allColumns, `WHERE c.id = ?`, id)
	if err != nil || len(all) != 1 || all[0].VectorType != LocalIndex || all[0].HasForgottenSpace {
		return Collection{}, 0, false
	}
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&records) },
		`SELECT count(*) FROM (SELECT 1 FROM embeddings WHERE segment_id = ? LIMIT ?)`, all[0].MetadataSegment, limit)
	return all[0], records, err == nil
}

// LastVectors reads the vector in the last write of some records, whose IDs are a list in JSON. It leaves out a record
// whose last write had no vector, or is not in the log. It gives visit the same slice each time.
func LastVectors(
	ctx context.Context, db sqlite.Reader, c Collection, ids string, visit func(position int, vector []float32),
) error {
	var stored sql.RawBytes
	position, vector := 0, make([]float32, c.Dimension)
	return db.Each(ctx, func(row sqlite.Scanner) error {
		if err := row.Scan(&position, &stored); err != nil || len(stored) != 4*len(vector) {
			return err
		}
		for i := range vector {
			vector[i] = math.Float32frombits(binary.LittleEndian.Uint32(stored[4*i:]))
		}
		visit(position, vector)
		return nil
	}, `SELECT j.key, q.vector FROM json_each(?) j
		CROSS JOIN embeddings e ON e.segment_id = ? AND e.embedding_id = j.value
		CROSS JOIN embeddings_queue q ON q.seq_id = e.seq_id
		WHERE +q.id = e.embedding_id AND +q.topic = ? AND q.encoding = 'FLOAT32'`, ids, c.MetadataSegment, c.Topic())
}
