package keeper

import (
	"context"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// followDeleted collections beside the server: keep new ones, and remove those that were deleted before the history, or
// whose space is needed.
func followDeleted(ctx context.Context, db *sqlite.Running, s state.State, compacted round) error {
	if !s.MayAddTables() {
		return nil
	}
	if s.Log.HasHistory() {
		missing, err := chromadb.MissingForDeleted(ctx, db)
		if err == nil && len(missing) > 0 {
			err = db.Write(ctx, briefly(), func(db sqlite.Writer) error { return chromadb.KeepDeleted(ctx, db) })
		}
		if err != nil {
			return fmt.Errorf("cannot keep deleted collections: %w", err)
		}
	}
	for began := time.Now(); time.Since(began) < longestRound; {
		disk, err := sqlite.Space(ctx, db)
		if err != nil {
			return err
		}
		needsSpace := disk.Less(compacted.wanted).Short() || !s.Log.HasHistory()
		next, err := deleted.Next(ctx, db, deleted.Limit{Cutoff: compacted.expired, NeedsSpace: needsSpace})
		if err != nil || next.ID == "" {
			return err
		}
		if paused, err := brake.IsPaused(ctx, db); err != nil || paused {
			return err
		}
		step := time.Now()
		err = db.Write(ctx, removal(disk), func(db sqlite.Writer) error { return next.Remove(ctx, db) })
		if sqlite.IsBusy(err) {
			return nil // The next round continues.
		} else if err != nil {
			return fmt.Errorf("cannot remove the log of a deleted collection: %w", err)
		}
		time.Sleep(time.Since(step)) // The server gets half of the time.
	}
	return nil
}

// removal is how the removal of entries waits for the server. No history is shortened before it, so it hurries when a
// merge would.
func removal(disk filesystem.Space) sqlite.Write {
	how := sqlite.Write{Timeout: time.Second, Unsynced: true, WithoutReaders: true}
	if disk.Scarce() {
		how.Timeout, how.Insist = 20*time.Millisecond, time.Second
	}
	return how
}
