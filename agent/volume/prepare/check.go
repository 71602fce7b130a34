package prepare

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A checkResult is what the check before a start has found.
type checkResult struct {
	status   v1alpha1.VolumeStatus
	findings state.Findings
	// lacking is the size of the indexes that did not fit on the volume.
	lacking int64
	// finished is false after an error, and for an unknown format. The findings then vouch for nothing in the log.
	finished bool
}

// check the data and repair it, if its format is known. A failure stops no server, so it is a part of the result.
func check(ctx context.Context, db *sqlite.Stopped, options Options, last state.State, starts int) checkResult {
	formatErr := chromadb.CheckMigrations(ctx, db)
	if last.IsDamaged() || sqlite.IsMalformed(formatErr) || last.CheckAll && formatErr == nil {
		if err := checkDatabase(ctx, db, last); err != nil {
			return failedCheck(err, last, last.Warns(starts))
		}
	}
	if formatErr != nil {
		return skippedCheck(formatErr, last, starts)
	}
	found, err := checkAndRepair(ctx, db, options, last, starts)
	if sqlite.IsMalformed(err) {
		err = cmp.Or(sqlite.CheckDatabase(ctx, db), err)
	}
	if err != nil {
		stored, readErr := state.Read(db.Folder()) // A repair stores its suspicion before it takes a vector.
		return failedCheck(err, last, readErr != nil || stored.Warns(starts))
	}
	// After a failure, the agent beside the server tries again, and logs the error. Lists that stay are out of reach until
	// the next start.
	if chromadb.PreventReuse(ctx, db) == nil && !found.Full {
		_ = chromadb.RemoveLeftLists(ctx, db)
	}
	return checkResult{
		status: found.Status(),
		findings: state.Findings{
			Suspicion:         state.UntilNextStart(found.SuspectVectors, starts),
			Log:               found.Log,
			OnlyInLog:         found.OnlyInLog,
			CompactionFailure: found.CompactionFailure,
		},
		lacking: found.Lacking, finished: true,
	}
}

// checkDatabase reads all tables. A check that is interrupted does not end known damage.
func checkDatabase(ctx context.Context, db sqlite.Reader, last state.State) error {
	err := sqlite.CheckDatabase(ctx, db)
	if err != nil && last.IsDamaged() && !errors.Is(err, sqlite.ErrDatabaseDamaged) {
		return fmt.Errorf("%w, and a new check did not finish: %w", sqlite.ErrDatabaseDamaged, err)
	}
	return err
}

// skippedCheck is the result for data whose format the agent does not know.
func skippedCheck(cause error, last state.State, starts int) checkResult {
	return checkResult{
		status: v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: cause.Error()},
		findings: state.Findings{
			Suspicion: state.UntilNextStart(last.Warns(starts), starts),
			OnlyInLog: last.StillOnlyInLog(),
		},
	}
}

// failedCheck is the result after an error. Any index can then lack vectors, so the server must keep its log.
func failedCheck(cause error, last state.State, suspectVectors bool) checkResult {
	status := v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: cause.Error()}
	if errors.Is(cause, sqlite.ErrDatabaseDamaged) {
		status.State = v1alpha1.VolumeDatabaseDamaged
	}
	return checkResult{
		status: status,
		findings: state.Findings{
			Suspicion: state.Suspicion{SuspectVectors: suspectVectors},
			OnlyInLog: true,
			CheckAll:  last.CheckAll,
		},
	}
}

// checkAndRepair data of a known format. If the indexes can be trusted, the quick check is enough for most of them.
func checkAndRepair(
	ctx context.Context, db *sqlite.Stopped, options Options, last state.State, starts int,
) (*repair.Report, error) {
	if err := repair.Clean(ctx, db); err != nil {
		return nil, err
	}
	edits, err := noticeLosses(ctx, db, &last)
	if err != nil {
		return nil, err
	}
	_ = deleted.MakeRoom(ctx, db) // After a failure, the agent beside the server tries again, and logs the error.
	disk, err := sqlite.Space(ctx, db)
	if err != nil {
		return nil, err
	}
	lastFormat, nextFormat := last.Record.After(starts).Last.Format(), options.Wanted.Format()
	found := &repair.Report{
		Log: last.Log, MayCompact: options.KeepLog && options.Wanted.Known(), Server: volume.ServerOf(options.Wanted),
		SuspectVectors: last.Warns(starts),
	}
	// Nothing may merge, or add to, a log that has wrong entries or has lost its last number.
	if err := correctEdits(ctx, db, edits, &last, found); err != nil {
		return nil, err
	}
	if disk.Scarce() {
		repair.MakeRoom(ctx, db, found)
		disk, err = sqlite.Space(ctx, db)
		if err != nil {
			return nil, err
		}
	}
	// A log that is kept stays, because the brake stops the additions. Only one that must be completed needs space.
	isKept, _ := chromadb.KeepsLog(ctx, db) // noticeLosses has read it.
	found.Kept, found.Full = options.KeepLog && (isKept || !disk.Scarce()), disk.Scarce()
	if !found.Kept {
		if err := last.Announce(db.Folder(), state.EntriesLost); err != nil {
			return nil, err
		}
	}
	found.Converted, err = convertMigrations(ctx, db, last, options.Wanted)
	if err != nil {
		return nil, err
	}
	found.WithoutWAL, err = db.SetJournal(ctx, disk.Local)
	if err != nil {
		return nil, err
	}
	err = prepareLog(ctx, db, edits, found)
	if err == nil {
		err = reconcileSparse(ctx, db, lastFormat, nextFormat, options.Erase.Pending(last.Erased), found)
	}
	collections, listErr := chromadb.Collections(ctx, db)
	if err := errors.Join(err, listErr); err != nil {
		return nil, err
	}
	// Only the full check finds what an edit has lost, and completes a log that is to be kept.
	logAsExpected := !edits.Any() && (!found.Kept || last.Log.HasVectors() && edits.Watched)
	// Only the full check knows all rules by which a stricter server refuses an index.
	stricter := nextFormat.NeedsIndex && !lastFormat.NeedsIndex
	unchecked := collections
	if logAsExpected && !stricter && isTrusted(db.Folder(), last, options.Host, starts) {
		unchecked = afterQuickCheck(ctx, db, collections, found)
	}
	if err := repair.Collections(ctx, db, unchecked, options.Host, found); err != nil {
		return nil, err
	}
	switch {
	case last.Needs.Full && found.LogComplete():
		err = shrinkIndexes(ctx, db)
	case !options.KeepLog && found.HasOnlyIntactIndexes():
		err = giveUpLog(ctx, db, collections)
	}
	if err != nil {
		return nil, err
	}
	return found, finishLog(ctx, db, collections, last.IsCopy(options.Host) || edits.Any(), found)
}
