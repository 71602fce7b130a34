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

// largestBatch of records whose changes fit into this much space for the WAL. Each row can be on another page of an SQL
// index, and even a deletion first enlarges the full-text index.
func (t Tables) largestBatch(space float64) int64 {
	const page, indexesOfRecord, unlimited = 4096, 2, math.MaxInt32
	all, forOne := 1.3*float64(t.Size), space/2 // A second request can begin before the Guard has seen the first.
	if all < 0.8*space || t.Records == 0 {
		return unlimited
	}
	return max(1, int64(forOne/(all/float64(t.Records)+float64(page*(indexesOfRecord+t.Rows)))))
}

// A Share of a volume for its WAL, in bytes.
type Share struct {
	// Largest is the size beyond which requests wait until the WAL is empty.
	Largest int64
	// Spare is the space that is still free at that size, for the running requests.
	Spare int64
}

// ShareOfWAL on a disk, given the size of the WAL and what the indexes have yet to save. The WAL may take all space
// outside the reserve, and on a full volume a third of what is left.
func ShareOfWAL(disk filesystem.Space, wal, unsaved int64) Share {
	const least = 256 << 10 // Otherwise each write of the agent would make requests wait.
	all := max(0, int64(unclaimed(disk))+wal-unsaved)
	largest := max(all-int64(reserve(disk)), all/3)
	return Share{Largest: max(largest, least), Spare: all - largest}
}
