package matching

import (
	"context"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// Chroma's tables have one row for each value of a record, and for each item of a list.
const tableOfValues, tableOfLists = "embedding_metadata", "embedding_metadata_array"

// mostScans of a filter are worth counting. A value of $in takes one or two.
const mostScans = 500

// A Selection of records by a request.
type Selection struct {
	// IDs are a list in JSON. Empty: each ID is selected.
	IDs    string
	Filter filter.Filter
}

// A Source of candidates has all records of a selection, and usually others too.
type Source struct {
	// Size is the number of its rows. An index also has those of other collections.
	Size int

	scans []scan
	// rest is what a candidate must still match.
	rest filter.Filter
}

// A scan of an index.
type scan struct {
	// from is the part of a query after FROM. It has the rows m.id.
	from      string
	arguments []any
	// isOwn says that all its rows are records of the collection.
	isOwn bool
}

// Whole is the source that needs no index: the IDs of a selection, or else the whole collection.
func (c *Collection) Whole(s Selection) Source {
	all := scan{from: `embeddings m WHERE m.segment_id = ?`, arguments: []any{c.MetadataSegment}, isOwn: true}
	if s.IDs != "" {
		all.from = `json_each(?) j CROSS JOIN embeddings m ON m.segment_id = ? AND m.embedding_id = j.value`
		all.arguments = []any{s.IDs, c.MetadataSegment}
	}
	return Source{Size: c.Records, scans: []scan{all}, rest: s.Filter}
}

// Narrowest returns the source with the fewest rows. Nil: each has more than a limit, which bounds the time of the count.
func (c *Collection) Narrowest(ctx context.Context, s Selection, limit int) (narrowest *Source, err error) {
	err = c.volume.scans.read(ctx, func(ctx context.Context, db sqlite.Reader) error {
		p := planner{db: db, indexed: c.counted.indexed}
		whole := c.Whole(s)
		if s.IDs != "" {
			narrowest = p.counted(ctx, whole, limit)
			return p.err
		}
		if narrowest = p.narrowest(ctx, s.Filter, nil, min(limit, whole.Size)); narrowest == nil && whole.Size <= limit {
			narrowest = &whole
		}
		return p.err
	})
	return narrowest, err
}

// CertainMatches returns how many records match at least, as far as one count of an index shows that. It returns 0 if the count exceeds a limit.
// The index has the records of all collections, so this tells something only in a collection that has most of them.
func (c *Collection) CertainMatches(ctx context.Context, f filter.Filter, limit int) (matches int, err error) {
	condition := f.Condition
	// A list or a repeated operand could count a record twice.
	if condition == nil || condition.Place != filter.Metadata || len(condition.Operands) > 1 {
		return 0, nil
	}
	err = c.volume.scans.read(ctx, func(ctx context.Context, db sqlite.Reader) error {
		// Chroma numbers the rows of all collections in turn, so the difference is at least the records of the others.
		others, err := db.Number(ctx, `SELECT (SELECT max(id) FROM embeddings) - ?`, c.leastRecords)
		if err != nil || int(others) > limit/2 {
			return err
		}
		p := planner{db: db, indexed: c.counted.indexed}
		if size := p.count(ctx, p.scansOf(condition, nil), limit); size <= limit {
			matches = size - int(others)
		}
		return p.err
	})
	return max(0, matches), err
}

// A planner finds no more sources after an error.
type planner struct {
	db      sqlite.Reader
	indexed map[string]bool
	scans   int
	err     error
}

// narrowest source of a filter within a limit, or nil. A record must also match the siblings of the filter.
func (p *planner) narrowest(ctx context.Context, f filter.Filter, siblings []filter.Filter, limit int) (best *Source) {
	switch {
	case f.Condition != nil:
		if scans := p.scansOf(f.Condition, siblings); scans != nil {
			best = p.counted(ctx, Source{scans: scans}, limit)
		}
	case f.Any:
		best = &Source{}
		for _, part := range f.Parts {
			one := p.narrowest(ctx, part, nil, limit-best.Size)
			if one == nil {
				return nil
			}
			best.Size, best.scans = best.Size+one.Size, append(best.scans, one.scans...)
			if one.rest.Parts != nil {
				best.rest = f
			}
		}
	default:
		for i, part := range f.Parts {
			if one := p.narrowest(ctx, part, f.Parts, limit); one != nil {
				one.rest = filter.Filter{Parts: slices.Concat(f.Parts[:i], []filter.Filter{one.rest}, f.Parts[i+1:])}
				best, limit = one, one.Size-1
			}
		}
	}
	return best
}

// counted returns a source with its size, or nil if that exceeds a limit.
func (p *planner) counted(ctx context.Context, source Source, limit int) *Source {
	if p.scans += len(source.scans); p.scans > mostScans {
		return nil
	}
	if source.Size = p.count(ctx, source.scans, limit); p.err != nil || source.Size > limit {
		return nil
	}
	return &source
}

// count the rows of some scans, until they exceed a limit.
func (p *planner) count(ctx context.Context, scans []scan, limit int) (size int) {
	for _, one := range scans {
		if p.err != nil || size > limit {
			break
		}
		var rows int64
		rows, p.err = p.db.Number(ctx, `SELECT count(*) FROM (SELECT 1 FROM `+one.from+` LIMIT ?)`, append(slices.Clip(one.arguments), limit-size+1)...)
		size += int(rows)
	}
	return size
}

// scansOf the records that match a condition. Nil: no index has them. SQLite compares integers with floats by arithmetic.
func (p *planner) scansOf(c *filter.Condition, siblings []filter.Filter) (scans []scan) {
	if c.Negated || c.Place == filter.Document || len(c.Operands) > mostScans {
		return nil
	}
	table := map[filter.Place]string{filter.Metadata: tableOfValues, filter.List: tableOfLists}[c.Place]
	for _, operand := range c.Operands {
		low, high := bound{">=", operand}, bound{"<=", operand}
		if c.Operator != filter.Equal {
			low, high = boundsOf(c, siblings)
		}
		for _, column := range columnsOf(operand) {
			if !p.indexed[table+"."+column] {
				return nil
			}
			scans = append(scans, scan{
				from:      table + ` m WHERE m.key = ? AND m.` + column + low.operator + `? AND m.` + column + high.operator + `?`,
				arguments: []any{c.Key, low.value, high.value},
			})
		}
	}
	return scans
}

func columnsOf(operand filter.Value) []string {
	switch operand.(type) {
	case string:
		return []string{"string_value"}
	case bool:
		return []string{"bool_value"}
	default:
		return []string{"int_value", "float_value"}
	}
}

// A bound of a scan, in SQL.
type bound struct {
	operator string
	value    filter.Value
}

// boundsOf a comparison. A sibling can give the other bound: one hour is narrow, although "after 9" and "before 10" are broad.
func boundsOf(c *filter.Condition, siblings []filter.Filter) (low, high bound) {
	low, high = bound{">=", math.Inf(-1)}, bound{"<=", math.Inf(1)}
	for _, one := range append(slices.Clip(siblings), filter.Filter{Condition: c}) {
		if one.Condition == nil || one.Condition.Field != c.Field {
			continue
		}
		switch value := one.Condition.Operands[0]; one.Condition.Operator {
		case filter.Greater:
			low = bound{">", value}
		case filter.AtLeast:
			low = bound{">=", value}
		case filter.Less:
			high = bound{"<", value}
		case filter.AtMost:
			high = bound{"<=", value}
		case filter.Equal, filter.Substring, filter.Pattern:
		}
	}
	return low, high
}
