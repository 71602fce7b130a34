package watch

import (
	"context"
	"sync"

	"github.com/function-chroma/function-chroma/agent/proxy/exact"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// A searchedVolume is the database for exact searches. They share one connection, because opening one takes longer than
// a search.
type searchedVolume struct {
	folder string

	mutex sync.Mutex
	db    *sqlite.Running
}

// read with the connection. After an error, the next read opens another one.
func (v *searchedVolume) read(ctx context.Context, with func(sqlite.Reader) error) {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	if v.db == nil {
		v.db, _ = chromadb.Open(ctx, v.folder, sqlite.OpenRunning) // Chroma then answers.
	}
	if v.db != nil && with(v.db) != nil {
		v.disconnect()
	}
}

func (v *searchedVolume) disconnect() {
	if v.db != nil {
		_ = v.db.Close() // It was only read.
		v.db = nil
	}
}

func (v *searchedVolume) close() {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	v.disconnect()
}

// describe vouches only for a version that was tested.
func (v *searchedVolume) describe(ctx context.Context, id string) (described exact.Collection) {
	if s, err := state.Read(v.folder); err != nil || !s.Record.Running().Known() || s.IsDamaged() {
		return described
	}
	own := &searchedVolume{folder: v.folder} // Searches must not wait for the count.
	defer own.close()
	own.read(ctx, func(db sqlite.Reader) error {
		c, records, found := chromadb.Searched(ctx, db, id, exact.EnoughRecords)
		if found {
			described = exact.Collection{
				Space: c.Parameters.Space, Dimension: c.Dimension, Records: records,
				Vectors: v.vectorsOf(chromadb.Collection{ID: c.ID, MetadataSegment: c.MetadataSegment, Dimension: c.Dimension}),
			}
		}
		return nil
	})
	return described
}

func (v *searchedVolume) vectorsOf(c chromadb.Collection) exact.Vectors {
	return func(ctx context.Context, ids string, visit func(int, []float32)) {
		// The read is short. A context that can end would cost a goroutine, and the connection.
		ctx = context.WithoutCancel(ctx)
		v.read(ctx, func(db sqlite.Reader) error { return chromadb.LastVectors(ctx, db, c, ids, visit) })
	}
}
