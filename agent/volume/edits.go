package volume

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// noticeEdits of the log by other programs. The state then no longer vouches for the log.
func noticeEdits(ctx context.Context, db sqlite.Reader, s *state.State) (chromadb.Edits, error) {
	edits, err := chromadb.ReadEdits(ctx, db)
	if err != nil || !edits.Any() {
		return edits, err
	}
	return edits, s.Announce(db.Folder(), state.EntriesLost)
}

// noticeEarlierEdits before the agent's first start. Later, a record that only the log has can be the last copy of a lost one.
func noticeEarlierEdits(ctx context.Context, db sqlite.Reader, s *state.State) (chromadb.Edits, error) {
	edits, err := chromadb.LostDeletions(ctx, db)
	if err != nil || !edits.Any() {
		return edits, err
	}
	return edits, s.Announce(db.Folder(), state.EntriesLost)
}

// correctEdits that were noticed. A log can also have lost its end before it had triggers. The new end hides that loss, so the state
// asks for the full check first.
func correctEdits(ctx context.Context, db *sqlite.Stopped, edits chromadb.Edits, s *state.State, found *repair.Report) error {
	if edits.Any() {
		if err := repair.Edited(ctx, db, edits, found); err != nil {
			return err
		}
		s.Suspicion = state.Suspicion{SuspectVectors: found.SuspectVectors} // Announce writes the whole state.
	}
	return repair.RestoreEnds(ctx, db, func() error { return s.Distrust(db.Folder()) })
}

// watchEdits after the agent's last write before a start. Edits stay noted until the history has begun again.
func watchEdits(ctx context.Context, db sqlite.Writer, before chromadb.Edits, next state.State) error {
	switch {
	case before.Any() && next.KeepLog && !next.Log.HasHistory():
		return nil
	case next.Log.HasVectors():
		return chromadb.WatchEdits(ctx, db)
	}
	return chromadb.IgnoreEdits(ctx, db)
}

// followEdits beside the server, and say whether the status has changed. It adds the triggers to the tables that a new server has created.
func followEdits(ctx context.Context, db *sqlite.Running, s *state.State, disk filesystem.Space) (changed bool, err error) {
	kept := s.Log.HasVectors()
	edits, err := noticeEdits(ctx, db, s)
	if err == nil && edits.Blocking {
		err = db.Write(ctx, briefly(), func(db sqlite.Writer) error { return chromadb.UnblockLog(ctx, db) })
	} else if err == nil && !edits.Watched && s.Log.HasVectors() {
		err = db.Write(ctx, briefly(), func(db sqlite.Writer) error { return chromadb.WatchEdits(ctx, db) })
	}
	if changed = s.ReportLog(disk); changed && kept {
		s.Prepared.Message = "Another program has changed the log."
	}
	return changed, err
}

// restores says whether the log of a copy restores all records of a collection.
func restores(ctx context.Context, db sqlite.Reader, c *repair.Check, edits chromadb.Edits) (bool, error) {
	highest, edited := edits.Of(c.ID)
	if !edited || !c.Rebuildable() {
		return c.Rebuildable(), nil
	}
	mayBeOld, err := repair.MayHaveOldVectors(ctx, db, c.Collection, highest)
	return !mayBeOld, err
}
