package volume

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// A NotesChange begins or ends the notes of batches. Nil: they are unchanged.
type NotesChange func(context.Context, sqlite.Writer) error

// PlanNotes so that a log has them exactly while it has a history. After edits, the numbers of its entries can have been used again.
func PlanNotes(ctx context.Context, db sqlite.Reader, log state.Log, edited bool) (change NotesChange, err error) {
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

// NoticeEdits of the log by other programs. The state then no longer vouches for the log.
func NoticeEdits(ctx context.Context, db sqlite.Reader, s *state.State) (chromadb.Edits, error) {
	edits, err := chromadb.ReadEdits(ctx, db)
	if err != nil || !edits.Any() {
		return edits, err
	}
	return edits, s.Announce(db.Folder(), state.EntriesLost)
}
