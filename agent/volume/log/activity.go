package log

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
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
	// Collection is a name. Empty: all collections.
	Collection string
	// Progress is called often, with the number of collections. It can be nil.
	Progress func(done, total int)
}

func countWrites(ctx context.Context, db sqlite.Reader, c *chromadb.Collection, p Period, found func(report.Activity) error) error {
	merged, newest := int64(0), int64(0)
	if err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&merged, &newest) }, `SELECT
		coalesce((SELECT merged FROM function_chroma_collections WHERE id = ?), 0),
		coalesce((SELECT unixepoch(created_at) FROM embeddings_queue WHERE topic = ? ORDER BY seq_id DESC LIMIT 1), 0)`, c.ID, c.Topic(),
	); err != nil || newest < p.Since.Unix() {
		return err
	}
	length, intervals := max(1, int64(p.Interval/time.Second)), map[int64]*report.Activity{}
	if err := chromadb.EachRecord(ctx, db, c, func(_ string, changes []chromadb.Change) error {
		exists := false
		for _, one := range changes {
			if !one.TakesEffect(exists) {
				continue
			}
			at := time.Unix(one.Written, 0).UTC()
			if begin := one.Written - one.Written%length; one.Number > merged && one.Written >= p.Since.Unix() && (p.Until.IsZero() || !at.After(p.Until)) {
				if intervals[begin] == nil {
					intervals[begin] = &report.Activity{Tenant: c.Tenant, Database: c.Database, Collection: c.Name, Begin: time.Unix(begin, 0).UTC(), First: at}
				}
				count(intervals[begin], at, exists, one.Operation)
			}
			exists = one.Operation != chromadb.OpDelete
		}
		if len(intervals) > mostIntervals {
			return ErrTooManyIntervals
		}
		return nil
	}); err != nil {
		return err
	}
	for _, begin := range slices.Sorted(maps.Keys(intervals)) {
		if err := found(*intervals[begin]); err != nil {
			return err
		}
	}
	return nil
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
	collections, err := chromadb.Positions(ctx, db)
	for i := range collections {
		if p.Progress != nil {
			p.Progress(i, len(collections))
		}
		if err == nil && (p.Collection == "" || p.Collection == collections[i].Name) {
			err = countWrites(ctx, db, &collections[i], p, found)
		}
	}
	return err
}
