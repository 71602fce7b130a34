package prepare

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// noticeLosses of entries since the last start, through the server or through other programs.
func noticeLosses(ctx context.Context, db sqlite.Writer, before *state.State) (chromadb.Edits, error) {
	kept, err := chromadb.KeepsLog(ctx, db)
	if !kept && (err == nil || errors.Is(err, chromadb.ErrEmpty)) {
		err = before.Announce(db.Folder(), state.EntriesLost)
	}
	if err != nil {
		return chromadb.Edits{}, err
	}
	edits, err := volume.NoticeEdits(ctx, db, before)
	if err == nil && !edits.Watched && before.Checked.IsZero() && before.Prepared == nil {
		edits, err = noticeEarlierEdits(ctx, db, before)
	}
	if err == nil && edits.Blocking {
		err = chromadb.UnblockLog(ctx, db)
	}
	if err == nil {
		err = errors.Join(chromadb.RestoreTables(ctx, db), chromadb.EndBrokenNotes(ctx, db))
	}
	return edits, err
}

// noticeEarlierEdits before the agent's first start. Later, a record that only the log has can be the last copy of a
// lost one.
func noticeEarlierEdits(ctx context.Context, db sqlite.Reader, s *state.State) (chromadb.Edits, error) {
	edits, err := chromadb.LostDeletions(ctx, db)
	if err != nil || !edits.Any() {
		return edits, err
	}
	return edits, s.Announce(db.Folder(), state.EntriesLost)
}

// correctEdits that were noticed. A log can also have lost its end before it had triggers. The new end hides that loss,
// so the state asks for the full check first.
func correctEdits(
	ctx context.Context, db *sqlite.Stopped, edits chromadb.Edits, s *state.State, found *repair.Report,
) error {
	if edits.Any() {
		if err := repair.Edited(ctx, db, edits, found); err != nil {
			return err
		}
		s.Suspicion = state.Suspicion{SuspectVectors: found.SuspectVectors} // Announce writes the whole state.
	}
	return repair.RestoreEnds(ctx, db, func() error { return s.Distrust(db.Folder()) })
}

// prepareLog for the check.
func prepareLog(ctx context.Context, db *sqlite.Stopped, edits chromadb.Edits, found *repair.Report) (err error) {
	switch {
	case found.Kept:
		err = chromadb.KeepLog(ctx, db, true)
	case !found.Full:
		err = chromadb.IndexLog(ctx, db) // Otherwise the check reads the whole log for each collection.
	}
	if err == nil {
		found.Unblocked, err = removeObstacles(ctx, db)
	}
	if err != nil || !edits.Watched || edits.Any() {
		return err
	}
	// The check can take long. If it is interrupted, the next start must not take the agent's writes for edits.
	return chromadb.ForgetEdits(ctx, db)
}

// finishLog lets the server purge a log that is not kept, and prepares the history of a complete one.
func finishLog(
	ctx context.Context, db *sqlite.Stopped, all []chromadb.Collection, foreign bool, found *repair.Report,
) error {
	if !found.LogComplete() {
		found.Log = found.Log.After(state.EntriesLost)
	}
	switch {
	case !found.Kept:
		return chromadb.SetPurge(ctx, db, !found.OnlyInLog)
	case found.LogComplete():
		repair.PrepareHistory(ctx, db, all, foreign, found)
		return ctx.Err()
	}
	return nil
}
