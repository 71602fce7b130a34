package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/function-chroma/function-chroma/agent/backup"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/report"
)

// storeTimeout is for an unreachable store. restic doubles its pauses, so its last retry can come after half of it.
const storeTimeout = 2 * admissionTimeout

// errNoFiles ends a fill whose result leaves the volume empty.
var errNoFiles = errors.New("there are no files to restore")

// fillOnce has the same result whenever it runs with the same ID. Found is empty if it has restored files.
func (r Restore) fillOnce(ctx context.Context, id string, out io.Writer) (report.Restore, error) {
	if err := volume.DiscardFill(r.Folder); err != nil {
		return report.Restore{}, err
	}
	known, err := state.ReadRestore(r.Folder)
	if known.ID != id {
		known = state.Restore{ID: id}
	}
	if err != nil || known.Found != "" {
		return known.Restore, err
	}
	_, err = volume.Fill(ctx, r.Folder, func(folder string) error {
		if err := r.download(ctx, &known, folder, out); err != nil {
			return err
		}
		// The result comes before the database, which a later run would otherwise take for earlier data.
		if err := known.Write(r.Folder); err != nil || known.Found == "" {
			return err
		}
		return errNoFiles
	})
	switch {
	case err != nil && !errors.Is(err, errNoFiles):
		return report.Restore{}, errors.Join(err, volume.DiscardFill(r.Folder))
	case known.Message == "":
		return report.Restore{Found: report.FoundData, Message: volumeHasData}, nil
	}
	return known.Restore, nil
}

// download the files of the backup, if it has any, and set the result.
func (r Restore) download(ctx context.Context, known *state.Restore, folder string, out io.Writer) (err error) {
	if r.At != nil { // The time decides, whichever backup covers it.
		known.Message, err = r.restore(ctx, folder, out)
		return err
	}
	restic := backup.Restic{Program: r.Restic, Scratch: os.TempDir()}
	chosen, err := r.chooseOnce(ctx, restic, known.Snapshot)
	if none, proven := errors.AsType[*backup.NoBackupError](err); proven {
		known.Restore = foundNoBackup(none)
		return nil
	} else if err != nil {
		return err
	}
	if chosen.Contents().ThroughAPI() {
		known.Restore = foundRecords(chosen)
		return nil
	}
	known.Restore = report.Restore{Snapshot: chosen.ID}
	if err := known.Write(r.Folder); err != nil {
		return err
	}
	if known.Message, err = restoreFiles(ctx, restic, chosen, folder, out); err == nil && volume.IsEmpty(ctx, folder) {
		return fmt.Errorf("the database in the snapshot %.8s is empty: restore another snapshot", chosen.ID)
	}
	return err
}

// chooseOnce keeps an earlier choice while that snapshot exists. After a choice, a missing backup is always an error.
func (r Restore) chooseOnce(ctx context.Context, restic backup.Restic, earlier string) (backup.Snapshot, error) {
	restic.ConnectBy = time.Now().Add(storeTimeout)
	if earlier != "" && r.Snapshot == backup.Latest {
		all, err := restic.Snapshots(ctx)
		if err != nil {
			return backup.Snapshot{}, err
		}
		same := choiceOf(r.Of, earlier, r.Before)
		if _, err := backup.Choose(all, same); err == nil {
			return choose(ctx, restic, same, false)
		}
	}
	chosen, err := choose(ctx, restic, choiceOf(r.Of, r.Snapshot, r.Before), r.OnCreate)
	if _, none := errors.AsType[*backup.NoBackupError](err); none && earlier != "" {
		err = fmt.Errorf("the snapshot %.8s is gone since the restore began, and %s has no other", earlier, r.Of)
	}
	return chosen, err
}

// choose a backup. For a new object, the error can be a backup.NoBackupError.
func choose(ctx context.Context, restic backup.Restic, choice backup.Choice, isNew bool) (backup.Snapshot, error) {
	if isNew {
		return restic.ChooseOwn(ctx, choice)
	}
	all, unlisted := restic.AllSnapshots(ctx)
	chosen, err := backup.Choose(all, choice)
	// The ID of a backup with steps means the latest step, so only that of a full backup needs no other snapshot.
	if err == nil && choice.Snapshot != backup.Latest && chosen.Steps == nil {
		return chosen, nil
	}
	return chosen, cmp.Or(unlisted, err)
}
