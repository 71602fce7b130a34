package prepare

import (
	"context"
	"errors"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// protect the data if its files are known, and note in the next state what the agent beside the server has to know.
func protect(
	ctx context.Context, db *sqlite.Stopped, options Options, before state.State, starts int, next *state.State,
) v1alpha1.VolumeStatus {
	if err := chromadb.CheckMigrations(ctx, db); err != nil {
		next.OnlyInLog, next.Suspicion = before.StillOnlyInLog(), state.UntilNextStart(before.Warns(starts), starts)
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: err.Error()}
	}
	found, err := checkAndRepair(ctx, db, options, before, starts)
	if err != nil {
		left, unread := state.Read(db.Folder())
		next.SuspectVectors = unread != nil || left.Warns(starts)
		// The next start checks the database again, until a user has replaced it.
		next.OnlyInLog, next.CheckAll = true, before.CheckAll
		if errors.Is(err, sqlite.ErrDatabaseDamaged) {
			next.KeepLog = false // The agent beside the server must not write to this database either.
			return v1alpha1.VolumeStatus{State: v1alpha1.VolumeDatabaseDamaged, Message: err.Error()}
		}
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: err.Error()}
	}
	// After a failure, the agent beside the server tries again, and logs the error. Lists that stay are out of reach until
	// the next start.
	if chromadb.PreventReuse(ctx, db) == nil && !found.Full {
		_ = chromadb.RemoveLeftLists(ctx, db)
	}
	next.Log, next.OnlyInLog, next.CompactionFailure = found.Log, found.OnlyInLog, found.CompactionFailure
	next.Checked = time.Now()
	next.Suspicion = state.UntilNextStart(found.SuspectVectors, starts)
	return found.Status()
}

// checkAndRepair data of a known format. If the indexes can be trusted, the quick check is enough for most of them.
func checkAndRepair(
	ctx context.Context, db *sqlite.Stopped, options Options, before state.State, starts int,
) (*repair.Report, error) {
	if before.CheckAll {
		if err := sqlite.CheckDatabase(ctx, db); err != nil {
			return nil, err
		}
	}
	if err := repair.Clean(ctx, db); err != nil {
		return nil, err
	}
	edits, err := noticeLosses(ctx, db, &before)
	if err != nil {
		return nil, err
	}
	_ = deleted.MakeRoom(ctx, db) // After a failure, the agent beside the server tries again, and logs the error.
	disk, err := sqlite.Space(ctx, db)
	if err != nil {
		return nil, err
	}
	next := options.Wanted.Format()
	found := &repair.Report{
		Log: before.Log, MayCompact: options.KeepLog && options.Wanted.Known(), Server: volume.ServerOf(options.Wanted),
		SuspectVectors: before.Warns(starts),
	}
	// Nothing may merge, or add to, a log that has wrong entries or has lost its last number.
	if err := correctEdits(ctx, db, edits, &before, found); err != nil {
		return nil, err
	}
	if disk.Full() {
		repair.MakeRoom(ctx, db, found)
		if disk, err = sqlite.Space(ctx, db); err != nil {
			return nil, err
		}
	}
	found.Kept, found.Full = options.KeepLog && !disk.Full(), disk.Full()
	if !found.Kept {
		if err := before.Announce(db.Folder(), state.EntriesLost); err != nil {
			return nil, err
		}
	}
	found.Converted, err = convertMigrations(ctx, db, before, options.Wanted)
	if err != nil {
		return nil, err
	}
	found.WithoutWAL, err = db.SetJournal(ctx, disk.Local)
	if err != nil {
		return nil, err
	}
	err = prepareLog(ctx, db, edits, found)
	if err == nil {
		err = reconcileSparse(ctx, db, before.Record.After(starts).Last.Format(), next,
			options.Erase.Pending(before.Erased), found)
	}
	collections, failed := chromadb.Collections(ctx, db)
	if err := errors.Join(err, failed); err != nil {
		return nil, err
	}
	// Only the full check finds what an edit has lost, and completes a log that is to be kept.
	logAsExpected := !edits.Any() && (!found.Kept || before.Log.HasVectors() && edits.Watched)
	// Only the full check knows all rules by which a stricter server refuses an index.
	stricter := next.NeedsIndex && !before.Record.After(starts).Last.Format().NeedsIndex
	unchecked := collections
	if logAsExpected && !stricter && isTrusted(db.Folder(), before, options.Host, starts) {
		unchecked = afterQuickCheck(ctx, db, collections, found)
	}
	if err := repair.Collections(ctx, db, unchecked, options.Host, found); err != nil {
		return nil, err
	}
	return found, finishLog(ctx, db, collections, before.IsCopy(options.Host) || edits.Any(), found)
}
