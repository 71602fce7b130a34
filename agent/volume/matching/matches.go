package matching

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// ErrUndecided says that only Chroma can tell whether a record matches.
var ErrUndecided = errors.New("only Chroma can evaluate this filter")

// errEnough ends a query before its last row.
var errEnough = errors.New("enough rows")

// batchSize is the number of candidates that are tested together.
const batchSize = 256

// Matches returns the rows of the matches in a source, sorted, and how many candidates it has tested. It stops soon after it has more than most.
func (c *Collection) Matches(ctx context.Context, source Source, most int) (rows []int64, tested int, err error) {
	err = c.volume.scans.read(ctx, func(ctx context.Context, db sqlite.Reader) error {
		var batch []int64
		test := func() error {
			found, err := matchesAmong(ctx, db, source.rest, batch)
			rows, tested, batch = append(rows, found...), tested+len(batch), batch[:0]
			if len(rows) > most { // Two scans, or two items of a list, can have the same record.
				slices.Sort(rows)
				rows = slices.Compact(rows)
			}
			if err == nil && len(rows) > most {
				return errEnough
			}
			return cmp.Or(err, ctx.Err())
		}
		row := int64(0)
		add := func(columns sqlite.Scanner) error {
			err := columns.Scan(&row)
			if batch = append(batch, row); err == nil && len(batch) == batchSize {
				return test()
			}
			return err
		}
		for _, one := range source.scans {
			query, arguments := c.rowsOf(one)
			if err := db.Each(ctx, add, query, arguments...); err != nil {
				return unlessEnough(err)
			}
		}
		return unlessEnough(test())
	})
	slices.Sort(rows)
	return slices.Compact(rows), tested, err
}

func unlessEnough(err error) error {
	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}

// rowsOf returns the query for the records of this collection in a scan.
func (c *Collection) rowsOf(s scan) (query string, arguments []any) {
	if s.isOwn {
		return `SELECT m.id FROM ` + s.from, s.arguments
	}
	return `SELECT m.id FROM ` + s.from + ` AND (SELECT segment_id FROM embeddings WHERE id = m.id) = ?`, append(slices.Clip(s.arguments), c.MetadataSegment)
}

// matchesAmong some rows, in their order.
func matchesAmong(ctx context.Context, db sqlite.Reader, f filter.Filter, rows []int64) (matches []int64, _ error) {
	truths, err := evaluate(ctx, db, f, rows)
	for i, truth := range truths {
		switch truth {
		case filter.Yes:
			matches = append(matches, rows[i])
		case filter.Unknown:
			return nil, ErrUndecided
		case filter.No:
		}
	}
	return matches, err
}

func evaluate(ctx context.Context, db sqlite.Reader, f filter.Filter, rows []int64) ([]filter.Truth, error) {
	return f.Evaluate(len(rows), func(field filter.Field, records []int, visit func(int, filter.Value)) error {
		table, key := tableOfValues, field.Key
		switch field.Place {
		case filter.List:
			table = tableOfLists
		case filter.Document:
			key = chromadb.KeyDocument
		case filter.Metadata, filter.Answered: // Only distributed Chroma answers conditions.
		}
		wanted := make([]int64, len(records))
		for i, record := range records {
			wanted[i] = rows[record]
		}
		var position int64
		var value any
		return db.Each(ctx, func(columns sqlite.Scanner) error {
			err := columns.Scan(&position, &value)
			if text, isBool := value.([]byte); isBool {
				value = string(text) == "1"
			}
			visit(records[position], value)
			return cmp.Or(err, ctx.Err())
		}, `SELECT j.key, coalesce(m.string_value, m.int_value, m.float_value, CAST(m.bool_value AS BLOB))
			FROM json_each(?) j CROSS JOIN `+table+` m ON m.id = j.value AND m.key = ?`, listOf(wanted), key)
	})
}

// listOf rows, as JSON.
func listOf(rows []int64) string {
	text := append(make([]byte, 0, 8*len(rows)+2), '[')
	for i, row := range rows {
		if i > 0 {
			text = append(text, ',')
		}
		text = strconv.AppendInt(text, row, 10)
	}
	return string(append(text, ']'))
}

// A Sample of random rows. Each record of the collection was drawn with the same chance.
type Sample struct {
	// Drawn counts the draws from a Population of rows, and Hits those that are matches.
	Drawn, Hits, Population int
}

// Sample draws more and more rows, until the sample suffices. Its seed is fixed.
func (c *Collection) Sample(ctx context.Context, f filter.Filter, suffices func(Sample) bool) (sample Sample, err error) {
	sample.Population = int(c.counted.last - c.counted.first + 1)
	random := rand.New(rand.NewPCG(1, 1)) //nolint:gosec // It hides nothing.
	err = c.volume.scans.read(ctx, func(ctx context.Context, db sqlite.Reader) error {
		for !suffices(sample) {
			rows := make([]int64, max(24, sample.Drawn/2))
			for i := range rows {
				rows[i] = c.counted.first + random.Int64N(int64(sample.Population))
			}
			slices.Sort(rows)
			matches, err := matchesAmong(ctx, db, f, rows)
			if err != nil {
				return err
			}
			hits, err := db.Number(ctx, `SELECT count(*) FROM json_each(?) j CROSS JOIN embeddings e ON e.id = j.value WHERE +e.segment_id = ?`,
				listOf(matches), c.MetadataSegment)
			if err != nil {
				return err
			}
			sample.Drawn, sample.Hits = sample.Drawn+len(rows), sample.Hits+int(hits)
		}
		return nil
	})
	return sample, err
}

// MatchingPositions returns the positions of the matches among some IDs, which are a list in JSON.
func (c *Collection) MatchingPositions(ctx context.Context, f filter.Filter, ids string) (positions []int, err error) {
	err = c.volume.scans.read(ctx, func(ctx context.Context, db sqlite.Reader) error {
		var rows []int64
		positionOf := map[int64]int{}
		if err := c.eachRow(ctx, db, ids, func(position int, row int64) { rows, positionOf[row] = append(rows, row), position }); err != nil {
			return err
		}
		matches, err := matchesAmong(ctx, db, f, rows)
		for _, row := range matches {
			positions = append(positions, positionOf[row])
		}
		return err
	})
	return positions, err
}
