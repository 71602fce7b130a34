package restore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
)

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
	_, err = snapshot.Fill(ctx, r.Folder, func(folder string) error {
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
	repo := r.Open(os.TempDir())
	var chosen repository.Chosen
	look := func() (err error) {
		chosen, err = r.chooseOnce(restic.WithWatch(ctx, repository.ConnectTimeout, out), repo, known.Snapshot)
		return err
	}
	if r.OnCreate {
		fmt.Fprintf(out, "Looking for a backup of %s. If the store does not answer at all, this fails after two minutes.\n", r.Of)
		err = outlastStore(ctx, os.TempDir(), look, restic.IsFaultOfStore)
	} else {
		err = look()
	}
	if none, proven := errors.AsType[*catalog.NoBackupError](err); proven {
		known.Restore = foundNoBackup(none, "--replace")
		return nil
	}
	if err != nil {
		return err
	}
	if chosen.ThroughAPI() {
		known.Restore = foundRecords(chosen)
		return nil
	}
	known.Restore = report.Restore{Snapshot: chosen.ID, Alarm: chosen.Alarm}
	if err := known.Write(r.Folder); err != nil {
		return err
	}
	known.Message, err = r.restoreFiles(ctx, repo, chosen, folder, out)
	if err == nil && chromadb.IsEmpty(ctx, folder) {
		return fmt.Errorf("the database in the snapshot %.8s is empty: restore another snapshot", chosen.ID)
	}
	return err
}

// chooseOnce keeps an earlier choice while that snapshot exists. After a choice, a missing backup is always an error.
func (r Restore) chooseOnce(
	ctx context.Context, repo repository.Repository, earlier string,
) (repository.Chosen, error) {
	if earlier != "" && r.Snapshot == catalog.Latest {
		same, err := repo.Choose(ctx, r.choice(earlier))
		if !errors.Is(err, catalog.ErrNoChoice) {
			return same, err
		}
	}
	if r.Origin != "" && earlier == "" {
		return repo.ChooseDescendant(ctx, r.choice(r.Snapshot), arguments.ParseOrigin(r.Origin))
	}
	chosen, err := choose(ctx, repo, r.choice(r.Snapshot), r.OnCreate)
	if _, none := errors.AsType[*catalog.NoBackupError](err); none && earlier != "" {
		err = fmt.Errorf("the snapshot %.8s is gone since the restore began, and %s has no other", earlier, r.Of)
	}
	return chosen, err
}

// choose a backup. For a new object, the error can be a catalog.NoBackupError.
func choose(
	ctx context.Context, repo repository.Repository, choice catalog.Choice, isNew bool,
) (repository.Chosen, error) {
	if isNew {
		return repo.ChooseOwn(ctx, choice)
	}
	return repo.Choose(ctx, choice)
}
