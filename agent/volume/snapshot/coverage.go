package snapshot

import (
	"context"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/report"
)

// coveredTimes of a copy. It completes the log of one whose agent has not vouched for it.
func coveredTimes(
	ctx context.Context, db *sqlite.Stopped, collections []chromadb.Collection, copied time.Time,
) (covered coverage.Span, err error) {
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
		covered.From, err = chromadb.ProvenSince(ctx, db, collections, covered.From)
	}
	if err != nil || !s.Copied.IsZero() {
		return coverage.Span{From: covered.From, To: secondBefore(s.Copied)}, err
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
