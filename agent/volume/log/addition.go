package log

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// An addition has created a record. It has the numbers of its own entry, and of the last write of that record.
type addition struct{ number, last int64 }

// A recordRow has the key of a record in the tables, and the number of its last write.
type recordRow struct{ key, last int64 }

// upsertOvertaken turns the additions into upserts that the check of a collection would take for ignored ones. The check
// trusts the order of the rows, but a record that this or an earlier restore has brought back has a new row.
func upsertOvertaken(ctx context.Context, db sqlite.Writer, c *chromadb.Collection, added []addition) error {
	var rows []recordRow
	key, last := int64(0), any(nil)
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		err := row.Scan(&key, &last)
		rows = append(rows, recordRow{key: key, last: chromadb.NumberOf(last)})
		return err
	}, `SELECT id, seq_id FROM embeddings WHERE segment_id = ?`, c.MetadataSegment); err != nil {
		return err
	}
	for _, number := range overtaken(added, rows) {
		if err := db.Exec(ctx, `UPDATE embeddings_queue SET operation = ? WHERE seq_id = ?`, chromadb.OpUpsert, number); err != nil {
			return err
		}
	}
	return nil
}

// overtaken returns the numbers of the additions that are later than the last write of a record with a newer row.
// It sorts its arguments.
func overtaken(added []addition, rows []recordRow) (numbers []int64) {
	slices.SortFunc(added, func(a, b addition) int { return cmp.Compare(a.last, b.last) })
	slices.SortFunc(rows, func(a, b recordRow) int { return cmp.Compare(b.key, a.key) })
	least := int64(math.MaxInt64)
	for _, row := range rows {
		least = min(least, row.last)
		i, found := slices.BinarySearchFunc(added, row.last, func(a addition, last int64) int { return cmp.Compare(a.last, last) })
		if found && added[i].number > least {
			numbers = append(numbers, added[i].number)
		}
	}
	slices.Sort(numbers) // In the order of the log, each page is written once.
	return numbers
}
