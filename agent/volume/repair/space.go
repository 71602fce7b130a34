package repair

import (
	"context"
	"errors"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/graphs"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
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

// buildInRoom builds an index if it fits. A damaged index gives way first if the log has all vectors.
func buildInRoom(ctx context.Context, db sqlite.Writer, c *Check) error {
	if err := makeRoomForIndex(db, c, c.Index != IndexIntact && c.Rebuildable()); err != nil {
		return err
	}
	return BuildIndex(ctx, db, c)
}

// makeRoomForIndex deletes the old index only if that is needed, and enough. After an interruption, the next start
// builds the missing one.
func makeRoomForIndex(db sqlite.Writer, c *Check, mayDelete bool) error {
	disk, err := filesystem.Read(db.Folder())
	lacking := c.indexSpace() - int64(disk.Free)
	if err != nil || lacking <= 0 {
		return err
	}
	if len(graphs.Names(db.Folder())) > 0 && graphs.Discard(db.Folder()) { // They are only a shortcut.
		return errors.Join(filesystem.Sync(db.Folder()), makeRoomForIndex(db, c, mayDelete))
	}
	if !mayDelete || hnsw.VectorsSize(chromadb.IndexFolder(db, &c.Collection)) < lacking {
		return errNoRoom
	}
	records := c.records
	c.Close() // Open files keep their space.
	c.records = records
	return errors.Join(DeleteIndex(db, c), filesystem.Sync(db.Folder()))
}

// Shrink an intact index to the records that exist. It stays unless the log has all of them, and the new index surely
// fits into the memory and on the volume.
func Shrink(ctx context.Context, db sqlite.Writer, collection chromadb.Collection) error {
	c, err := CheckCollection(ctx, db, collection)
	if err != nil {
		return err
	}
	defer c.Close()
	limit, _ := MemoryLimit() // After an error, no index fits.
	if c.Index != IndexIntact || !c.Rebuildable() || !c.surelyFits(limit) {
		return nil
	}
	switch err := makeRoomForIndex(db, c, true); {
	case errors.Is(err, errNoRoom):
		return nil
	case err != nil:
		return err
	}
	return BuildIndex(ctx, db, c)
}

// surelyFits says whether a build needs at most half of a memory limit.
func (c *Check) surelyFits(limit int64) bool { return 2*c.Parameters.Memory(len(c.records)) < limit }
