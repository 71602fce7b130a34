package brake

import (
	"context"
	"math"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Tables of the records, without the log. A request writes each page that it changes into the WAL.
type Tables struct {
	Size, Records int64
	// Rows that one record has in the table of the metadata.
	Rows int64
}

// ReadTables estimates them from counts and samples.
func ReadTables(ctx context.Context, db sqlite.Reader) (Tables, error) {
	usage, err := erase.ReadUsage(ctx, db)
	if err != nil {
		return Tables{}, err
	}
	rows, err := db.Number(ctx, `SELECT (count(*) + 99) / 100 FROM embedding_metadata
		WHERE id IN (SELECT id FROM embeddings ORDER BY id DESC LIMIT 100)`)
	return Tables{Size: usage.Tables(), Records: usage.Records, Rows: rows}, err
}

// largestBatch of records whose changes fit into the WAL. Each row can be on another page of an SQL index, and even
// a deletion first enlarges the full-text index.
func (t Tables) largestBatch(disk filesystem.Space) int64 {
	const page, indexesOfRecord, unlimited = 4096, 2, math.MaxInt32
	all, free := 1.3*float64(t.Size), disk.Free/2 // A reader can keep the previous request in the WAL.
	if all < 0.8*disk.Free || t.Records == 0 {
		return unlimited
	}
	return max(1, int64(free/(all/float64(t.Records)+float64(page*(indexesOfRecord+t.Rows)))))
}
