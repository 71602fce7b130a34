package repository

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/function-chroma/function-chroma/agent/catalog"
	"github.com/function-chroma/function-chroma/agent/restic"
)

// listTimeout is needed because restic would wait a quarter of an hour for a store that does not answer.
const listTimeout = 2 * time.Minute

var errInsideContainer = errors.New("RESTIC_REPOSITORY is a path inside the container, where no backup can be. " +
	"Set it to the address of a store, like s3:https://HOST/BUCKET")

// List the backups of all objects in the repository. It leaves out those that restic cannot read.
func (r Repository) List(ctx context.Context) ([]catalog.Snapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	var stored []catalog.Snapshot
	if err := r.Snapshots(ctx, &stored); err != nil {
		return nil, err
	}
	return catalog.WithSteps(stored), nil
}

// ListAll returns an error with the other backups if restic cannot read a snapshot. It tries twice, because a
// continuous backup can have just replaced that snapshot.
func (r Repository) ListAll(ctx context.Context) ([]catalog.Snapshot, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	missedBefore := sets.New[string]()
	for {
		ids, err := r.SnapshotIDs(ctx)
		if err != nil {
			return nil, err
		}
		all, err := r.List(ctx)
		if err != nil {
			return nil, err
		}
		missing := sets.New(ids...)
		for _, s := range all {
			missing.Delete(s.ID)
		}
		if len(missing) == 0 {
			return all, nil
		}
		for _, id := range sets.List(missing) {
			if missedBefore.Has(id) {
				return all, fmt.Errorf("restic cannot read the file snapshots/%s of the repository, which may be the latest "+
					"backup. Bring that file back, move it out of the repository, or restore another backup by its ID", id)
			}
			missedBefore.Insert(id)
		}
	}
}

// ListOrCreate creates a missing repository first.
func (r Repository) ListOrCreate(ctx context.Context, of catalog.Source) ([]catalog.Snapshot, error) {
	all, err := r.List(ctx)
	if restic.LacksFolder(err) {
		return nil, errInsideContainer
	}
	if !restic.LacksConfig(err) && !restic.IsWrongPassword(err) && !restic.LacksBucket(err) {
		return all, err
	}
	err = r.createFor(ctx, of)
	if restic.IsWrongPassword(err) {
		return nil, fmt.Errorf("%w: correct %s in the Secret", err, restic.PasswordVariable)
	}
	if err != nil {
		return nil, err
	}
	return r.List(ctx)
}
