package repository

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
)

// A Chosen backup, with the warnings for its restore.
type Chosen struct {
	catalog.Backup

	Warnings []string
	// Alarm is nil unless the backup reports a loss that is still open.
	Alarm *v1alpha1.BackupStatus
}

// Choose a backup to restore.
func (r Repository) Choose(ctx context.Context, choice catalog.Choice) (Chosen, error) {
	all, err := r.List(ctx)
	if err != nil {
		return Chosen{}, err
	}
	chosen, err := all.Choose(choice)
	return Chosen{Backup: chosen, Warnings: all.Warnings(chosen), Alarm: all.Alarm(chosen)}, err
}

// ChooseOwn chooses the backup for a new object. Each error except a catalog.NoBackupError is a doubt.
func (r Repository) ChooseOwn(ctx context.Context, choice catalog.Choice) (Chosen, error) {
	all, err := r.listOwn(ctx, choice.Of)
	if err != nil {
		return Chosen{}, fmt.Errorf("cannot tell whether there is a backup of %s: %w", choice.Of, err)
	}
	chosen, err := all.ChooseOwn(choice)
	return Chosen{Backup: chosen, Warnings: all.Warnings(chosen), Alarm: all.Alarm(chosen)}, err
}

// ChooseDescendant is ChooseOwn for an object with a source. Each error except catalog.ErrNewSource is a doubt.
func (r Repository) ChooseDescendant(
	ctx context.Context, choice catalog.Choice, from arguments.Origin,
) (Chosen, error) {
	all, err := r.listOwn(ctx, choice.Of)
	if err != nil {
		return Chosen{}, fmt.Errorf("cannot tell whether spec.backup has newer data than spec.storage.source: %w", err)
	}
	const note = "This backup continues the data of spec.storage.source, so you can remove that field."
	chosen, err := all.ChooseDescendant(choice, from)
	return Chosen{Backup: chosen, Warnings: append(all.Warnings(chosen), note), Alarm: all.Alarm(chosen)}, err
}

// listOwn lists the repository of a new object, which may not exist yet.
func (r Repository) listOwn(ctx context.Context, of string) (catalog.Catalog, error) {
	if restic.Password() == "" {
		return catalog.Catalog{}, ErrNoPassword
	}
	all, listErr := r.List(ctx)
	if listErr == nil {
		return all, nil
	}
	if err := r.createIfAbsent(ctx, of, listErr); err != nil {
		return catalog.Catalog{}, err
	}
	return r.List(ctx)
}

// createIfAbsent proves that a repository which does not open has never existed. restic says the same about a missing
// repository, a lost file config, and a proxy that answers 404. Only restic init tells them apart, in any store.
func (r Repository) createIfAbsent(ctx context.Context, of string, listErr error) error {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	switch {
	case restic.IsWrongPassword(listErr):
		if r.FinishCreation(ctx, of) == nil {
			return nil
		}
		return fmt.Errorf("%w. Correct %s in the Secret. If the folder snapshots of the repository is empty, "+
			"its creation may have been interrupted: then name a new one in RESTIC_REPOSITORY",
			listErr, restic.PasswordVariable)
	case !restic.LacksConfig(listErr) && !restic.LacksBucket(listErr):
		return listErr
	case restic.LacksFolder(listErr):
		return errInsideContainer
	}
	err := r.Create(ctx, of)
	if restic.LacksConfig(err) {
		return errors.New("the repository has keys or snapshots, but its file config is missing. " +
			"Bring that file back, or set RESTIC_REPOSITORY to a new repository to start empty")
	}
	if err != nil {
		return fmt.Errorf("the store shows no repository, but cannot create one either. Check RESTIC_REPOSITORY: %w", err)
	}
	return nil
}
