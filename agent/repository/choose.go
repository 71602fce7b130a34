package repository

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/catalog"
	"github.com/function-chroma/function-chroma/agent/restic"
)

// Choose a backup to restore.
func (r Repository) Choose(ctx context.Context, choice catalog.Choice) (catalog.Snapshot, error) {
	all, listErr := r.ListAll(ctx)
	chosen, err := catalog.Choose(all, choice)
	// The ID of a backup with steps means the latest step, so only that of a full backup needs no other snapshot.
	if err == nil && choice.Snapshot != catalog.Latest && chosen.Steps == nil {
		return chosen, nil
	}
	return chosen, cmp.Or(listErr, err)
}

// ChooseOwn chooses the backup for a new object. Each error except a catalog.NoBackupError is a doubt.
func (r Repository) ChooseOwn(ctx context.Context, choice catalog.Choice) (catalog.Snapshot, error) {
	if restic.Password() == "" {
		return catalog.Snapshot{}, ErrNoPassword
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	all, listErr := r.ListAll(ctx)
	if listErr == nil {
		return catalog.ChooseOwn(all, choice)
	}
	if err := r.createIfAbsent(ctx, choice.Of, listErr); err != nil {
		return catalog.Snapshot{}, err
	}
	all, err := r.ListAll(ctx)
	if err != nil {
		return catalog.Snapshot{}, err
	}
	return catalog.ChooseOwn(all, choice)
}

// createIfAbsent proves that a repository which does not open has never existed. restic says the same about a missing
// repository, a lost file config, and a proxy that answers 404. Only restic init tells them apart, in any store.
func (r Repository) createIfAbsent(ctx context.Context, of string, listErr error) error {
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
