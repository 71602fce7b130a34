package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/internal/report"
)

const (
	// mostRows without --interval, unless there are more collections.
	mostRows = 40
	// countedIntervals is the most that the agent counts without --interval. Most have no writes, so the plugin joins them only if necessary.
	countedIntervals = 200
	// detailedIntervals is the most that the agent counts in the search for the second of a deletion. They are of one collection.
	detailedIntervals = 4000
	// longestPause between two rows of one deletion.
	longestPause = time.Minute
)

// intervals that users know. Each is a multiple of the one before, so their rows can be joined.
func intervals() []time.Duration {
	const day = 24 * time.Hour
	return []time.Duration{
		time.Second, 5 * time.Second, 15 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, time.Hour, 3 * time.Hour, 6 * time.Hour,
		12 * time.Hour, day, 7 * day, 28 * day, 364 * day,
	}
}

// intervalFor returns the shortest interval that divides a span into at most this many parts.
func intervalFor(span time.Duration, parts int) time.Duration {
	all := intervals()
	for _, interval := range all {
		if span/interval <= time.Duration(parts) {
			return interval
		}
	}
	return all[len(all)-1]
}

// A collection is unique only with its tenant and its database.
type collection struct{ tenant, database, name string }

func collectionOf(row report.Activity) collection {
	return collection{row.Tenant, row.Database, row.Collection}
}

// inOrder returns the rows by their first write.
func inOrder(rows []report.Activity) []report.Activity {
	return slices.SortedFunc(slices.Values(rows), func(a, b report.Activity) int {
		return cmp.Or(a.First.Compare(b.First), cmp.Compare(a.Tenant, b.Tenant), cmp.Compare(a.Database, b.Database), cmp.Compare(a.Collection, b.Collection),
			cmp.Compare(a.Drop, b.Drop))
	})
}

// readable joins ordered rows into longer intervals until they are few enough. It takes a longer interval only if that saves rows.
func readable(rows []report.Activity, interval time.Duration) ([]report.Activity, time.Duration) {
	for _, longer := range intervals() {
		if longer <= interval || len(rows) <= mostRows {
			continue
		}
		if fewer := joined(rows, longer); len(fewer) < len(rows) {
			rows, interval = fewer, longer
		}
	}
	return rows, interval
}

// joined returns ordered rows in longer intervals.
func joined(rows []report.Activity, interval time.Duration) (out []report.Activity) {
	type key struct {
		collection
		begin int64
	}
	positions, seconds := map[key]int{}, int64(interval/time.Second)
	for _, row := range rows {
		at := key{collectionOf(row), row.Begin.Unix() / seconds * seconds}
		switch i, found := positions[at]; {
		case row.Drop != "": // Later writes are those of a new collection with the same name.
			delete(positions, at)
		case found:
			out[i] = sum(out[i], row)
			continue
		default:
			positions[at] = len(out)
		}
		row.Begin = time.Unix(at.begin, 0).UTC()
		out = append(out, row)
	}
	return out
}

// sum of a row and a later one.
func sum(row, later report.Activity) report.Activity {
	row.Last, row.Added, row.Changed, row.Deleted = later.Last, row.Added+later.Added, row.Changed+later.Changed, row.Deleted+later.Deleted
	return row
}

// largestDeletion returns the rows of one collection that have the most deletions without a pause. A job does not keep to intervals.
func largestDeletion(rows []report.Activity) (largest []report.Activity) {
	runs, deleted, most := map[collection][]report.Activity{}, map[collection]int64{}, int64(0)
	for _, row := range rows {
		if row.Deleted == 0 || row.Drop != "" {
			continue
		}
		of := collectionOf(row)
		if run := runs[of]; len(run) > 0 && row.First.Sub(run[len(run)-1].Last) > longestPause {
			runs[of], deleted[of] = nil, 0
		}
		runs[of], deleted[of] = append(runs[of], row), deleted[of]+row.Deleted
		if deleted[of] >= most {
			largest, most = runs[of], deleted[of]
		}
	}
	return largest
}

// A deletion of many records.
type deletion struct {
	collection collection
	records    int64
	// first is the second in which it began.
	first time.Time
	// peak is the row with the most deletions.
	peak report.Activity
}

// findDeletion returns the largest deletion in ordered rows, nil without one. If its first row also has other writes, details returns
// that row in shorter intervals: going back to the row's first write would lose good writes.
func findDeletion(rows []report.Activity, details func(report.Activity, time.Duration) ([]report.Activity, error)) (*deletion, error) {
	run := largestDeletion(rows)
	if len(run) == 0 {
		return nil, nil
	}
	row := run[0]
	found := &deletion{collection: collectionOf(row), peak: slices.MaxFunc(run, func(a, b report.Activity) int { return cmp.Compare(a.Deleted, b.Deleted) })}
	for _, one := range run {
		found.records += one.Deleted
	}
	for row.Added+row.Changed > 0 && row.Last.After(row.First) {
		span := row.Last.Sub(row.First)
		parts, err := details(row, intervalFor(span, detailedIntervals))
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(parts, func(part report.Activity) bool {
			return collectionOf(part) == found.collection && part.Deleted > 0 && part.Drop == ""
		})
		if i < 0 || parts[i].Last.Sub(parts[i].First) >= span { // The agent has compacted these writes meanwhile, or knows no more.
			break
		}
		row = parts[i]
	}
	found.first = row.First
	return found, nil
}
