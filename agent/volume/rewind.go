package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/report"
)

// A Span of whole seconds, including both ends.
type Span struct{ From, To time.Time }

// Covers says whether the span has the second of a time.
func (s Span) Covers(at time.Time) bool {
	return at.Unix() >= s.From.Unix() && at.Unix() <= s.To.Unix()
}

// Empty spans cover no time.
func (s Span) Empty() bool { return s.From.IsZero() || s.To.Before(s.From) }

// NotCoveredError says that the log of a copy does not have all records of a time.
type NotCoveredError struct {
	// Covered are the times that the copy restores. It can be empty.
	Covered Span
}

func (e NotCoveredError) Error() string {
	if e.Covered.Empty() {
		return "the copy has no history"
	}
	return fmt.Sprintf("the copy covers only the times from %s to %s", e.Covered.From.Format(time.RFC3339), e.Covered.To.Format(time.RFC3339))
}

// A Moment to go back to.
type Moment struct {
	// At the end of this second.
	At time.Time
	// Copied is a time before which the copy certainly has all writes. It counts only for copies of older agents, which do not store this
	// time. Zero: the copy ends with its last write.
	Copied time.Time
	// Progress can be nil.
	Progress func(report.Progress)
}

// Rewound is what Rewind has done.
type Rewound struct {
	// Covered are the times that the copy could restore.
	Covered Span
	// Records that were changed, brought back or removed.
	Records int
	// Collections that the copy has now, and those that were left out, because they were created later.
	Collections, LeftOut []Collection
	// Misplaced counts the writes whose time is on the other side of the cut than their position, because a clock has jumped.
	Misplaced int
}

// Rewind a copy of the database to an earlier time. It changes only the records that were written later, and Prepare builds the indexes.
// After an error, discard the copy.
func Rewind(ctx context.Context, folder string, to Moment) (done Rewound, err error) {
	v, err := Open(ctx, folder)
	if err != nil {
		return done, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	v.progress = to.Progress
	// Fill syncs the copy before it uses it.
	if err := v.exec(ctx, `PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -32000`); err != nil {
		return done, err
	}
	collections, err := v.Collections(ctx)
	if err != nil {
		return done, err
	}
	if done.Covered, err = v.coverage(ctx, collections, to.Copied); err != nil {
		return done, err
	}
	if !done.Covered.Covers(to.At) {
		return done, NotCoveredError{Covered: done.Covered}
	}
	err = v.transaction(ctx, func() error { return v.rewind(ctx, collections, to.At.Unix(), &done) })
	return done, err
}

// coverage of a copy. It completes the log of one whose agent has not vouched for it.
func (v *Volume) coverage(ctx context.Context, collections []Collection, copied time.Time) (covered Span, err error) {
	s, err := readState(v.folder)
	if err != nil {
		return covered, err
	}
	if covered.From, err = v.trustedHistory(ctx, s); err == nil && covered.From.IsZero() {
		covered.From, err = v.deriveHistory(ctx, collections)
	} else if err == nil {
		covered.From, err = v.provenSince(ctx, collections, covered.From)
	}
	if err != nil || !s.Copied.IsZero() {
		return Span{From: covered.From, To: secondBefore(s.Copied)}, err
	}
	last, err := v.number(ctx, `SELECT unixepoch(created_at) FROM embeddings_queue ORDER BY seq_id DESC LIMIT 1`)
	covered.To = secondBefore(time.Unix(max(last, copied.Unix()), 0))
	return covered, err
}

// secondBefore is the last second that had ended at a time.
func secondBefore(t time.Time) time.Time { return time.Unix(t.Unix()-1, 0).UTC() }

// deriveHistory from the log and the tables, and return where it begins.
func (v *Volume) deriveHistory(ctx context.Context, collections []Collection) (time.Time, error) {
	if err := v.indexLog(ctx); err != nil {
		return time.Time{}, err
	}
	for i, collection := range collections {
		v.advance(report.StepCheckIndexes, "", i, len(collections))
		c, err := v.Check(ctx, collection)
		if err != nil {
			return time.Time{}, err
		}
		if c.Close(); !c.Rebuildable() {
			return time.Time{}, fmt.Errorf("cannot restore an earlier time of %q: %w", c.Name, ErrIncompleteLog)
		}
	}
	if err := v.makeLogWhole(ctx, collections); err != nil {
		return time.Time{}, err
	}
	if err := remember(v.folder, func(s *state) { s.WholeLog = true }); err != nil {
		return time.Time{}, err
	}
	return v.historySince(ctx)
}

func (v *Volume) rewind(ctx context.Context, collections []Collection, at int64, done *Rewound) error {
	// The log is cut before its first later entry, whatever the times of the entries after that one are. An entry that is dated after the
	// copy stays only if an earlier time follows it. Merged entries cannot be undone.
	kept, err := v.number(ctx, `
		WITH floor AS (SELECT coalesce(max(merged), 0) AS merged FROM function_chroma_collections WHERE id IN (SELECT id FROM collections)),
		later AS (SELECT coalesce((SELECT seq_id FROM embeddings_queue WHERE seq_id > merged AND unixepoch(created_at) BETWEEN ?1 + 1 AND ?2 + 1
			ORDER BY seq_id LIMIT 1), ?3) AS first FROM floor)
		SELECT max(merged, coalesce((SELECT seq_id FROM embeddings_queue WHERE seq_id < first AND unixepoch(created_at) <= ?1
			ORDER BY seq_id DESC LIMIT 1), 0)) FROM floor, later`, at, done.Covered.To.Unix(), int64(math.MaxInt64))
	if err != nil {
		return err
	}
	misplaced, err := v.number(ctx, `SELECT count(*) FROM embeddings_queue WHERE (seq_id <= ?) != (unixepoch(created_at) <= ?)`, kept, at)
	if err != nil {
		return err
	}
	done.Misplaced = int(misplaced)
	tables, err := v.recordTables(ctx)
	if err != nil {
		return err
	}
	for i := range collections {
		c := &collections[i]
		later, err := v.createdLater(ctx, c, kept, at)
		if err != nil {
			return err
		}
		records, err := tables.rewindCollection(ctx, c, kept)
		if err != nil {
			return fmt.Errorf("cannot restore an earlier time of %q: %w", c.Name, err)
		}
		if done.Records += records; !later {
			done.Collections = append(done.Collections, *c)
			continue
		}
		done.LeftOut = append(done.LeftOut, *c)
		if err := v.exec(ctx, `DELETE FROM collections WHERE id = ?`, c.ID); err != nil {
			return err
		}
	}
	if len(done.LeftOut) == 0 {
		return nil
	}
	return tables.removeOrphans(ctx)
}

// createdLater says whether a collection was created after a second. If no agent has seen its creation, its first write decides.
func (v *Volume) createdLater(ctx context.Context, c *Collection, kept, at int64) (later bool, err error) {
	err = v.each(ctx, func(row scanner) error { return row.Scan(&later) }, `
		SELECT coalesce(first > ?2, true) AND coalesce((SELECT created > ?3 FROM function_chroma_collections WHERE id = ?4), first IS NOT NULL)
		FROM (SELECT min(seq_id) AS first FROM embeddings_queue WHERE topic = ?1)`, c.topic(), kept, at, c.ID)
	return later, err
}

// A pastRecord was written after the cut.
type pastRecord struct {
	id string
	// life before the cut.
	life []change
	// deleted says that its row is gone, or belongs to a later life.
	deleted bool
}

// rewindCollection removes the writes after an entry, and returns the number of their records.
func (t recordTables) rewindCollection(ctx context.Context, c *Collection, kept int64) (int, error) {
	if newest, err := t.newestEntry(ctx, c); err != nil || newest <= kept {
		return 0, err
	}
	var records []pastRecord
	var additions []int64
	revived := int64(math.MaxInt64)
	if err := t.eachRecord(ctx, c, func(id string, changes []change) error {
		changes, _ = upTo(changes, c.applied)
		earlier, later := upTo(changes, kept)
		r := pastRecord{id: id, life: lifeOf(earlier), deleted: slices.ContainsFunc(later, func(c change) bool { return c.operation == opDelete })}
		if len(r.life) > 0 && r.life[0].operation == opAdd {
			additions = append(additions, r.life[0].number)
		}
		if r.deleted && len(r.life) > 0 {
			revived = min(revived, r.life[len(r.life)-1].number)
		}
		if len(later) > 0 {
			records = append(records, r)
		}
		return nil
	}); err != nil {
		return 0, err
	}
	slices.SortFunc(records, func(a, b pastRecord) int { return cmp.Compare(a.created(), b.created()) })
	for i, r := range records {
		t.advance(report.StepRewind, c.Name, i, len(records))
		if err := errors.Join(t.rewindRecord(context.WithoutCancel(ctx), c, r), ctx.Err()); err != nil {
			return 0, err
		}
	}
	// A record that comes back gets the highest row. Check would conclude that the other records are older than their additions.
	slices.Sort(additions)
	for _, number := range additions {
		if number <= revived {
			continue
		}
		if err := t.exec(context.WithoutCancel(ctx), `UPDATE embeddings_queue SET operation = ? WHERE seq_id = ?`, opUpsert, number); err != nil {
			return 0, err
		}
	}
	return len(records), t.cutLog(ctx, c, kept)
}

// created is the number of the entry that created the record, 0 if it did not exist.
func (r pastRecord) created() int64 {
	if len(r.life) == 0 {
		return 0
	}
	return r.life[0].number
}

// rewindRecord writes a record into the tables as it was.
func (t recordTables) rewindRecord(ctx context.Context, c *Collection, r pastRecord) error {
	if len(r.life) == 0 {
		stored, err := t.storedRecord(ctx, c, r.id)
		if err != nil || stored.row == 0 {
			return err
		}
		return errors.Join(t.write(ctx, stored.row, nil), t.exec(ctx, `DELETE FROM embeddings WHERE id = ?`, stored.row))
	}
	wanted, err := t.metadataAfter(ctx, r.life)
	if err != nil {
		return err
	}
	row, err := t.number(ctx, `INSERT INTO embeddings (segment_id, embedding_id, seq_id) VALUES (?, ?, ?)
		ON CONFLICT (segment_id, embedding_id) DO UPDATE SET seq_id = excluded.seq_id RETURNING id`, c.metadata, r.id, r.life[len(r.life)-1].number)
	if err != nil {
		return err
	}
	return t.write(ctx, row, wanted)
}

// cutLog of a collection after an entry. No position may stay above the last entry, because the server would skip the next writes.
func (v *Volume) cutLog(ctx context.Context, c *Collection, kept int64) error {
	if err := v.exec(ctx, `DELETE FROM embeddings_queue WHERE topic = ? AND seq_id > ?`, c.topic(), kept); err != nil {
		return err
	}
	last, err := v.newestEntry(ctx, c)
	if err != nil {
		return err
	}
	for _, segment := range []struct {
		id       string
		position int64
	}{{c.metadata, c.applied}, {c.segment, c.indexed}} {
		if segment.position > last {
			err = errors.Join(err, v.setPosition(ctx, segment.id, last))
		}
	}
	return errors.Join(err, v.exec(ctx, `UPDATE function_chroma_collections SET merged = min(merged, ?) WHERE id = ?`, last, c.ID),
		os.RemoveAll(v.indexFolder(c))) // The copy of a stopped server has indexes.
}

// setPosition of a segment in the log. At 0, the segment has nothing.
func (v *Volume) setPosition(ctx context.Context, segment string, position int64) error {
	if position == 0 {
		return v.exec(ctx, `DELETE FROM max_seq_id WHERE segment_id = ?`, segment)
	}
	return v.exec(ctx, `INSERT OR REPLACE INTO max_seq_id (segment_id, seq_id) VALUES (?, ?)`, segment, position)
}
