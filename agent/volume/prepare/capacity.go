package prepare

import (
	"context"
	"errors"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/needs"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// prepareCapacity sets the brake before the first request, and notes the needs of the next server in its start. lacking is the
// size of the indexes that did not fit.
func prepareCapacity(ctx context.Context, db *sqlite.Stopped, options Options, lacking int64, start *state.Start) error {
	disk, spaceErr := sqlite.Space(ctx, db)
	unsaved, unsavedErr := brake.Unsaved(ctx, db)
	memory, memoryErr := needs.MemoryBeyond(ctx, db, options.MemoryLimit)
	starts, startsErr := chromadb.Starts(ctx, db)
	if err := errors.Join(spaceErr, unsavedErr, memoryErr, startsErr); err != nil {
		return err
	}
	at := brake.Situation{Disk: disk, Unsaved: unsaved, Now: time.Now()}
	if !brake.IsFarFromFull(disk) {
		at.Tables, _ = brake.ReadTables(ctx, db) // The agent beside the server tries again.
		at.Unapplied, _ = brake.Unapplied(ctx, db)
	}
	budget, full := brake.Plan(at)
	found := needs.Next(v1alpha1.Needs{}, needs.Observation{
		Disk: disk, Unsaved: unsaved, Full: full, Memory: memory, Limit: options.MemoryLimit,
	})
	if lacking > 0 || float64(unsaved) > disk.Free { // The server itself creates small indexes, even for a read.
		found.IndexLacksRoom, found.FileSystem, found.NodeDisk = true, int64(disk.Size), disk.OfNode
		found.Size = 2 * max(found.FileSystem, int64(disk.Size-disk.Free)+lacking+unsaved)
		// What is free now did not suffice. So the limit must be clearly above it, or the server could restart without end.
		indexes := max(lacking, unsaved)
		start.FreeForIndexes = max(indexes, int64(disk.Free)) + indexes/10
	}
	start.Needs = found
	if starts == 0 || budget.Until.IsZero() { // Chroma 0.x lacks a table that the brake needs.
		return nil
	}
	budget.Starts = 1
	return brake.Write(ctx, db, budget, options.Name)
}

// NeedsWithoutCheck are those of a volume that could not be prepared. It can be too full even to open the database.
func NeedsWithoutCheck(folder string) *v1alpha1.Needs {
	disk, err := filesystem.Read(folder)
	if err != nil || !disk.Exhausted() {
		return nil
	}
	return new(needs.Next(v1alpha1.Needs{}, needs.Observation{Disk: disk, Full: true}))
}

// isShortForIndexes says whether the space outside the database is short.
func isShortForIndexes(disk filesystem.Space) bool {
	disk.FreePages = 0
	return disk.Short()
}

// giveUpLog of a volume that is short of space. The server would delete it only after a write, and would leave its
// pages in the database, where no index can use them. If the smaller database does not fit, the pages stay.
func giveUpLog(ctx context.Context, db *sqlite.Stopped, collections []chromadb.Collection) error {
	disk, err := sqlite.Space(ctx, db)
	if err != nil || !isShortForIndexes(disk) {
		return err
	}
	for _, c := range collections {
		c.Applied = min(c.Applied, c.Indexed-1) // The index still needs the later entries.
		if err := chromadb.Purge(ctx, db, &c); err != nil {
			return err
		}
	}
	if disk, err = sqlite.Space(ctx, db); err == nil && disk.FreePages > disk.Size/20 {
		_ = erase.Shrink(ctx, db, nil) // It works on a copy.
	}
	return err
}

// shrinkIndexes builds those again that have many deleted vectors. On a full volume that cannot grow, that is the only
// way to their space.
func shrinkIndexes(ctx context.Context, db *sqlite.Stopped) error {
	collections, _, err := needs.Shrinkable(ctx, db)
	for _, collection := range collections {
		err = errors.Join(err, repair.Shrink(ctx, db, collection))
	}
	return err
}
