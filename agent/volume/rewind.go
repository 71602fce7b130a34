package volume

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/report"
)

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

// Rewind a copy of the database to an earlier time. It changes only the records that were written later, and Prepare builds the indexes.
// After an error, discard the copy.
func Rewind(ctx context.Context, folder string, to Moment) (done log.Rewound, err error) {
	v, err := chromadb.Open(ctx, folder, sqlite.OpenStopped)
	if err != nil {
		return done, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	ctx = report.WithProgress(ctx, to.Progress)
	// Fill syncs the copy before it uses it.
	if err := v.Exec(ctx, `PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -32000`); err != nil {
		return done, err
	}
	collections, err := chromadb.Collections(ctx, v)
	if err := errors.Join(err, chromadb.EndBrokenNotes(ctx, v)); err != nil {
		return done, err
	}
	done.Covered, err = coverage(ctx, v, collections, to.Copied)
	if err != nil {
		return done, err
	}
	if !done.Covered.Covers(to.At) {
		return done, log.NotCoveredError{Covered: done.Covered}
	}
	gone, err := deleted.After(ctx, v, to.At.Unix())
	if err != nil {
		return done, err
	}
	if err := chromadb.IgnoreEdits(ctx, v); err != nil { // Prepare adds the triggers again.
		return done, err
	}
	err = v.Transaction(ctx, func() error { return log.Rewind(ctx, v, gone, to.At.Unix(), &done) })
	return done, err
}

// coverage of a copy. It completes the log of one whose agent has not vouched for it.
func coverage(ctx context.Context, db *sqlite.Stopped, collections []chromadb.Collection, copied time.Time) (covered log.Span, err error) {
	s, err := state.Read(db.Folder())
	if err != nil {
		return covered, err
	}
	// Nothing shows which states the edited entries had.
	if edits, err := chromadb.ReadEdits(ctx, db); err != nil || edits.Any() {
		return covered, err
	}
	covered.From, err = log.TrustedHistory(ctx, db, s)
	if err == nil && covered.From.IsZero() {
		covered.From, err = deriveHistory(ctx, db, collections)
	} else if err == nil {
		covered.From, err = provenSince(ctx, db, collections, covered.From)
	}
	if err != nil || !s.Copied.IsZero() {
		return log.Span{From: covered.From, To: secondBefore(s.Copied)}, err
	}
	last, err := db.Number(ctx, `SELECT unixepoch(created_at) FROM embeddings_queue ORDER BY seq_id DESC LIMIT 1`)
	covered.To = secondBefore(time.Unix(max(last, copied.Unix()), 0))
	return covered, err
}

// secondBefore is the last second that had ended at a time.
func secondBefore(t time.Time) time.Time { return time.Unix(t.Unix()-1, 0).UTC() }

// deriveHistory from the log and the tables, and return where it begins.
func deriveHistory(ctx context.Context, db *sqlite.Stopped, collections []chromadb.Collection) (time.Time, error) {
	if err := chromadb.IndexLog(ctx, db); err != nil {
		return time.Time{}, err
	}
	for i, collection := range collections {
		report.Advance(ctx, report.StepCheckIndexes, "", i, len(collections))
		c, err := repair.CheckCollection(ctx, db, collection)
		if err != nil {
			return time.Time{}, err
		}
		c.Close()
		if !c.Rebuildable() {
			return time.Time{}, fmt.Errorf("cannot restore an earlier time of %q: %w", c.Name, repair.ErrIncompleteLog)
		}
	}
	if err := log.MakeWhole(ctx, db, collections); err != nil {
		return time.Time{}, err
	}
	if err := state.Update(db.Folder(), func(s *state.State) {
		s.Log = s.Log.After(state.VectorsProven, state.RecordsCompleted, state.DatabaseCopied)
	}); err != nil {
		return time.Time{}, err
	}
	return chromadb.HistorySince(ctx, db)
}
