package watch

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/access/exact"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// describeForSearch vouches only for a version that was tested.
func (w Watch) describeForSearch(ctx context.Context, id string) exact.Collection {
	if s, err := state.Read(w.Folder); err != nil || !s.Record.Running().Known() {
		return exact.Collection{}
	}
	db, err := chromadb.Open(ctx, w.Folder, sqlite.OpenRunning)
	if err != nil {
		return exact.Collection{}
	}
	defer db.Close()
	c, records, found := chromadb.Searched(ctx, db, id, exact.EnoughRecords)
	if !found {
		return exact.Collection{}
	}
	return exact.Collection{Space: c.Parameters.Space, Dimension: c.Dimension, Records: records}
}
