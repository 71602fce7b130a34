package log

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
)

var (
	// ErrNoHistory says that the log does not have all writes. The field NotCompacted of the described volume says why.
	ErrNoHistory = errors.New("the log has no history")
	// ErrTooManyIntervals says that the counts of one collection would need too much memory.
	ErrTooManyIntervals = errors.New("too many intervals have writes: choose a longer interval or a shorter time")
)

// mostIntervals with writes in one collection.
const mostIntervals = 20_000

// A Period to count the writes of.
type Period struct {
	// Since and Until include their seconds. Zero: no limit.
	Since, Until time.Time
	// Interval is at least a second. Intervals begin at multiples of it since 1970.
	Interval time.Duration
	// Tenant and Collection are names. Empty: all of them.
	Tenant, Collection string
	// Progress is called often, with the number of collections. It can be nil.
	Progress func(done, total int)
}

func (p Period) has(c *chromadb.Collection) bool {
	return (p.Tenant == "" || p.Tenant == c.Tenant) && (p.Collection == "" || p.Collection == c.Name)
}

func (p Period) includes(at time.Time) bool {
	return !at.Before(p.Since) && (p.Until.IsZero() || !at.After(p.Until))
}

// rowAt returns an empty row for the interval with a time.
func (p Period) rowAt(c *chromadb.Collection, at time.Time) *report.Activity {
	begin := at.Unix() - at.Unix()%max(1, int64(p.Interval/time.Second))
	return &report.Activity{Tenant: c.Tenant, Database: c.Database, Collection: c.Name, Begin: time.Unix(begin, 0).UTC(), First: at, Last: at}
}

func countLiving(ctx context.Context, db sqlite.Reader, c *chromadb.Collection, p Period, found func(report.Activity) error) error {
	merged, newest := int64(0), int64(0)
	if err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&merged, &newest) }, `SELECT
		coalesce((SELECT merged FROM function_chroma_collections WHERE id = ?), 0),
		coalesce((SELECT unixepoch(created_at) FROM embeddings_queue WHERE topic = ? ORDER BY seq_id DESC LIMIT 1), 0)`, c.ID, c.Topic(),
	); err != nil || newest < p.Since.Unix() {
		return err
	}
	_, err := countWrites(ctx, db, c, merged, p, found)
	return err
}

// countDropped counts the writes of a deleted collection, and ends with the row of its deletion.
func countDropped(ctx context.Context, db sqlite.Reader, c *deleted.Dropped, p Period, found func(report.Activity) error) (err error) {
	end := p.rowAt(&c.Collection, c.At)
	end.Drop, end.Forgotten = c.Drop, !c.Whole
	if c.Whole {
		end.Deleted, err = countWrites(ctx, db, &c.Collection, c.Merged, p, found)
	}
	if err != nil || !p.includes(c.At) {
		return err
	}
	return found(*end)
}

// countWrites after the merged entry, and return the number of records after the last write.
func countWrites(
	ctx context.Context, db sqlite.Reader, c *chromadb.Collection, merged int64, p Period, found func(report.Activity) error,
) (records int64, err error) {
	length, intervals := max(1, int64(p.Interval/time.Second)), map[int64]*report.Activity{}
	if err := chromadb.EachRecord(ctx, db, c, func(_ string, changes []chromadb.Change) error {
		exists := false
		for _, one := range changes {
			if !one.TakesEffect(exists) {
				continue
			}
			at := time.Unix(one.Written, 0).UTC()
			if begin := one.Written - one.Written%length; one.Number > merged && p.includes(at) {
				if intervals[begin] == nil {
					intervals[begin] = p.rowAt(c, at)
				}
				count(intervals[begin], at, exists, one.Operation)
			}
			exists = one.Operation != chromadb.OpDelete
		}
		if exists {
			records++
		}
		if len(intervals) > mostIntervals {
			return ErrTooManyIntervals
		}
		return nil
	}); err != nil {
		return 0, err
	}
	for _, begin := range slices.Sorted(maps.Keys(intervals)) {
		if err := found(*intervals[begin]); err != nil {
			return 0, err
		}
	}
	return records, nil
}

// count a write that took effect.
func count(a *report.Activity, at time.Time, existed bool, operation int) {
	switch {
	case operation == chromadb.OpDelete:
		a.Deleted++
	case existed:
		a.Changed++
	default:
		a.Added++
	}
	if at.Before(a.First) {
		a.First = at
	}
	if at.After(a.Last) {
		a.Last = at
	}
}

// CountWrites of a log whose history begins at a second.
func CountWrites(ctx context.Context, db sqlite.Reader, since time.Time, p Period, found func(report.Activity) error) error {
	if p.Since.Before(since) {
		p.Since = since
	}
	// In this order, a collection that is deleted meanwhile is not counted twice.
	dropped, droppedErr := deleted.Since(ctx, db, p.Since)
	living, err := chromadb.Positions(ctx, db)
	err = errors.Join(err, droppedErr)
	for i := 0; i < len(living)+len(dropped) && err == nil; i++ {
		if p.Progress != nil {
			p.Progress(i, len(living)+len(dropped))
		}
		if i < len(living) && p.has(&living[i]) {
			err = countLiving(ctx, db, &living[i], p, found)
		} else if i >= len(living) && p.has(&dropped[i-len(living)].Collection) {
			err = countDropped(ctx, db, &dropped[i-len(living)], p, found)
		}
	}
	return err
}
