package volume

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// A notesChange begins or ends the notes of batches. Nil: they are unchanged.
type notesChange func(context.Context, sqlite.Writer) error

// planNotes so that a log has them exactly while it has a history. After edits, the numbers of its entries can have been used again.
func planNotes(ctx context.Context, db sqlite.Reader, log state.Log, edited bool) (change notesChange, err error) {
	notes, err := chromadb.ReadNotes(ctx, db)
	if err != nil {
		return nil, err
	}
	possible, err := chromadb.CanNoteBatches(ctx, db)
	switch wanted := possible && log.HasHistory(); {
	case wanted && (notes != chromadb.WholeNotes || edited):
		change = chromadb.BeginNotes
	case !wanted && notes != chromadb.NoNotes:
		change = chromadb.EndNotes
	}
	return change, err
}

// watchBatches after the agent's last write before a start.
func watchBatches(ctx context.Context, db sqlite.Writer, before chromadb.Edits, next state.State) error {
	change, err := planNotes(ctx, db, next.Log, before.Any())
	if err != nil || change == nil {
		return err
	}
	return change(ctx, db)
}

// followBatches beside the server.
func followBatches(ctx context.Context, db *sqlite.Running, s state.State) error {
	if !s.MayAddTables() {
		return nil
	}
	change, err := planNotes(ctx, db, s.Log, false)
	if err == nil && change != nil {
		err = db.Write(ctx, briefly(), func(db sqlite.Writer) error { return change(ctx, db) })
	}
	if err != nil {
		return fmt.Errorf("cannot note large requests: %w", err)
	}
	return nil
}
