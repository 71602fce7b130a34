package log

import (
	"context"
	"errors"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A survey of the log of one collection. It finds out whether Chroma has purged the log, and until when the state of a record is then unknown:
//
//	The first entry of a record               Example                           Counts
//	is younger than its row, or lacks keys    a vector that was written back    always, and proves a purge
//	is an upsert from before the adoption     a record that was deleted later   if a purge is proven
//	is an update or a deletion                a record that the log never got   if entries are missing before the first one
//	is an addition, or a later upsert         a new record                      never
type survey struct {
	// first is the second of the first entry, and adopted that of the entries that were written back. 0: there are none.
	first, adopted int64
	// hasGap says that entries may be missing before the first one. A deleted collection leaves such a gap too.
	hasGap bool
	// The last second in which the state of a record is unknown: of records that are certainly older than the log, of those that may be,
	// and of those whose first entry changes a record that the log has not created.
	older, maybeOlder, uncreated int64

	// partial records lack metadata in the log, of this size.
	partial []partialRecord
	size    int
}

type partialRecord struct {
	row  int64
	life []chromadb.Change
}

// since returns the first second that the log restores. 0: it has all writes.
func (s *survey) since() int64 {
	switch {
	case s.adopted != 0, s.older != 0:
		return max(s.first, s.older, s.maybeOlder, s.uncreated)
	case s.hasGap: // The missing entries can have created and deleted records that have left no sign.
		return max(s.first, s.uncreated)
	}
	return 0
}

// surveyOf compares the log of a collection with its tables.
func surveyOf(ctx context.Context, t chromadb.Tables, c *chromadb.Collection) (survey, error) {
	s, err := surveyBeginning(ctx, t, c)
	if err != nil {
		return s, err
	}
	err = chromadb.EachRecord(ctx, t, c, func(id string, changes []chromadb.Change) error {
		if changes, _ = chromadb.UpTo(changes, c.Applied); len(changes) == 0 {
			return nil
		}
		return errors.Join(surveyRecord(context.WithoutCancel(ctx), t, c, &s, id, changes), ctx.Err())
	})
	return s, err
}

// surveyBeginning finds out whether the first entries were written back from an index. They are bare upserts that are younger than the
// entries after them.
func surveyBeginning(ctx context.Context, db sqlite.Reader, c *chromadb.Collection) (s survey, err error) {
	first := chromadb.Change{}
	if err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(first.Columns()...) },
		`SELECT `+chromadb.ChangeColumns+` FROM embeddings_queue WHERE topic = ? ORDER BY seq_id LIMIT 1`, c.Topic()); err != nil || first.Number == 0 {
		return s, err
	}
	earlier, err := db.Number(ctx, `SELECT count(*) FROM embeddings_queue WHERE seq_id < ?`, first.Number)
	s.first, s.hasGap = first.Written, c.Indexed != 0 && earlier < first.Number-1
	if err != nil || first.Operation != chromadb.OpUpsert || !first.Bare() {
		return s, err
	}
	// Writing back can take minutes, and ends with the last of these entries.
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&s.adopted) }, `
		WITH original AS (SELECT min(seq_id) AS number FROM embeddings_queue WHERE topic = ?1 AND (unixepoch(created_at) < ?2
			OR unixepoch(created_at) = ?2 AND (operation != ?3 OR octet_length(metadata) > 2)))
		SELECT coalesce(max(unixepoch(created_at)), 0) FROM embeddings_queue, original WHERE topic = ?1 AND seq_id < number`,
		c.Topic(), first.Written, chromadb.OpUpsert)
	return s, err
}

// surveyRecord adds one record to a survey. The changes are those that the tables have.
func surveyRecord(ctx context.Context, t chromadb.Tables, c *chromadb.Collection, s *survey, id string, changes []chromadb.Change) error {
	if deletion := slices.IndexFunc(changes, func(c chromadb.Change) bool { return c.Operation == chromadb.OpDelete }); deletion >= 0 {
		s.add(changes[0], changes[deletion].Written, false) // Only the tables had the whole record.
		return nil
	}
	stored, err := chromadb.FindRecord(ctx, t, c, id)
	r := partialRecord{row: stored.Row, life: chromadb.LifeOf(changes)}
	if err != nil || r.row == 0 || len(r.life) == 0 {
		return err // Without an error, the server has ignored all of these changes.
	}
	lacks, err := readCompletion(ctx, t, r)
	if len(lacks.entries) > 0 {
		s.partial, s.size = append(s.partial, r), s.size+lacks.size()
	}
	s.add(changes[0], lacks.unknownUntil, len(lacks.entries) > 0 || stored.Created < changes[0].Written)
	return err
}

// add a record with this first entry, whose state is unknown until a second if it is older than the log.
func (s *survey) add(first chromadb.Change, unknownUntil int64, certainlyOlder bool) {
	switch {
	case certainlyOlder:
		s.older = max(s.older, unknownUntil)
	case first.Operation == chromadb.OpAdd, s.adopted != 0 && first.Written > s.adopted: // The log has created it.
	case first.Operation == chromadb.OpUpsert:
		s.maybeOlder = max(s.maybeOlder, unknownUntil)
	default:
		s.uncreated = max(s.uncreated, unknownUntil)
	}
}
