package repair

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

var errNoRoom = errors.New("the new index does not fit on the volume")

// indexSpace is the space that a new index needs, with a little for the server to start beside it.
func (c *Check) indexSpace() int64 {
	const forServer = 1 << 20
	space := int64(forServer)
	for id, r := range c.records {
		if r.stored != 0 || r.inIndex && !c.getsAllWrites() {
			space += int64(c.Parameters.ElementSize() + chromadb.ElementOverhead + 2*len(id))
		}
	}
	return space
}

// buildInRoom builds an index if it fits. If the log has all vectors, the old index gives way first: after an
// interruption, the next start builds the missing one.
func buildInRoom(ctx context.Context, db sqlite.Writer, c *Check) error {
	disk, err := filesystem.Read(db.Folder())
	if err != nil {
		return err
	}
	old := hnsw.VectorsSize(chromadb.IndexFolder(db, &c.Collection))
	switch lacking := c.indexSpace() - int64(disk.Free); {
	case lacking <= 0:
	case !c.Rebuildable() || old < lacking:
		return errNoRoom
	default:
		records := c.records
		c.Close() // Open files keep their space.
		c.records = records
		if err := errors.Join(DeleteIndex(db, c), filesystem.Sync(db.Folder())); err != nil {
			return err
		}
	}
	return BuildIndex(ctx, db, c)
}

// withoutRoom leaves an index as it is. Only one that the server would try to build itself is blocked, because that
// would fill the volume. The log has all its vectors.
func withoutRoom(folder string, c *Check, found *Report) (outcome, error) {
	found.Lacking += c.indexSpace()
	switch {
	case c.Rebuildable() && c.Unusable():
		return outcomeNotBuilt, hnsw.Block(folder)
	case c.WithoutVector == 0:
		return outcomeNotBuilt, nil
	}
	return outcomeUnchanged, nil
}

// Shrink an intact index to the records that exist, if the log has all of them and the memory suffices.
func Shrink(ctx context.Context, db sqlite.Writer, collection chromadb.Collection, host state.Host) error {
	c, err := CheckCollection(ctx, db, collection)
	if err != nil {
		return err
	}
	defer c.Close()
	if c.Index != IndexIntact || !c.Rebuildable() {
		return nil
	}
	if err := Attempt(ctx, db, c, host); c.index == nil { // The old index has given way.
		return err
	}
	return ctx.Err()
}
