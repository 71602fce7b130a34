package keeper

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// restoreTables of the agent beside the server, in any state of the log: their triggers fail the server's statements
// until then.
func restoreTables(ctx context.Context, db *sqlite.Running, s state.State) error {
	if s.Migration.Pending || s.Prepared == nil || s.IsDamaged() {
		return nil
	}
	if lacks, err := chromadb.LacksTables(ctx, db); err != nil || !lacks {
		return err
	}
	if err := db.Write(ctx, briefly(), func(db sqlite.Writer) error {
		return chromadb.RestoreTables(ctx, db)
	}); err != nil {
		return fmt.Errorf("cannot create a dropped table again: %w", err)
	}
	return nil
}

// preventReuseWhileRunning, if the server has created its tables since its start, or has reset or rebuilt them.
func preventReuseWhileRunning(ctx context.Context, db *sqlite.Running, s state.State) error {
	if !s.MayAddTables() {
		return nil
	}
	if complete, err := chromadb.HasSchema(ctx, db, chromadb.ReuseSchema); err != nil || complete {
		return err
	}
	if _, err := chromadb.KeepsLog(ctx, db); err != nil { // The server has yet to make its first write.
		return err
	}
	if err := db.Write(ctx, briefly(), func(db sqlite.Writer) error {
		return chromadb.PreventReuse(ctx, db)
	}); err != nil {
		return fmt.Errorf("cannot keep new records from inheriting deleted lists: %w", err)
	}
	return nil
}

// followEdits beside the server, and say whether the status has changed. It adds the triggers to the tables that a new
// server has created.
func followEdits(
	ctx context.Context, db *sqlite.Running, s *state.State, disk filesystem.Space,
) (changed bool, err error) {
	kept := s.Log.HasVectors()
	edits, err := volume.NoticeEdits(ctx, db, s)
	if err == nil && edits.Blocking {
		err = db.Write(ctx, briefly(), func(db sqlite.Writer) error { return chromadb.UnblockLog(ctx, db) })
	} else if err == nil && !edits.Watched && s.Log.HasVectors() {
		err = db.Write(ctx, briefly(), func(db sqlite.Writer) error { return chromadb.WatchEdits(ctx, db) })
	}
	changed = s.ReportLog(disk)
	if changed && kept {
		s.Prepared.Message = "Another program has changed the log."
	}
	return changed, err
}

// followBatches beside the server.
func followBatches(ctx context.Context, db *sqlite.Running, s state.State) error {
	if !s.MayAddTables() {
		return nil
	}
	change, err := volume.PlanNotes(ctx, db, s.Log, false)
	if err == nil && change != nil {
		err = db.Write(ctx, briefly(), func(db sqlite.Writer) error { return change(ctx, db) })
	}
	if err != nil {
		return fmt.Errorf("cannot note large requests: %w", err)
	}
	return nil
}
