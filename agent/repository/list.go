package repository

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/internal/catalog"
)

// listTimeout is needed because restic would wait a quarter of an hour for a store that does not answer.
const listTimeout = 2 * time.Minute

// ConnectTimeout is for an unreachable store. A network can refuse a new Pod for ten seconds, until it has applied the
// NetworkPolicies. restic doubles its pauses, so its last retry can come after half of the timeout.
const ConnectTimeout = 20 * time.Second

var errInsideContainer = errors.New("RESTIC_REPOSITORY is a path inside the container, where no backup can be. " +
	"Set it to the address of a store, like s3:https://HOST/BUCKET")

// List the backups of all objects in the repository. A snapshot counts as unreadable only if restic misses it twice,
// because a continuous backup can have just replaced it.
func (r Repository) List(ctx context.Context) (catalog.Catalog, error) {
	missedBefore := sets.New[string]()
	for {
		listing, err := r.listOnce(ctx)
		if err != nil {
			return catalog.Catalog{}, err
		}
		if missedBefore.HasAll(listing.Unreadable...) {
			return catalog.New(listing), nil
		}
		missedBefore.Insert(listing.Unreadable...)
	}
}

// listOnce has more time for many snapshots. Those of steps pile up while nothing may be deleted.
func (r Repository) listOnce(ctx context.Context) (catalog.Listing, error) {
	const timePerSnapshot = 100 * time.Millisecond
	forIDs, cancelIDs := context.WithTimeout(ctx, listTimeout)
	defer cancelIDs()
	ids, err := r.SnapshotIDs(forIDs)
	if err != nil {
		return catalog.Listing{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout+time.Duration(len(ids))*timePerSnapshot)
	defer cancel()
	var stored []catalog.Snapshot
	if err := r.Snapshots(ctx, &stored); err != nil {
		return catalog.Listing{}, err
	}
	missed := sets.New(ids...)
	for _, s := range stored {
		missed.Delete(s.ID)
	}
	return catalog.Listing{Snapshots: stored, Unreadable: sets.List(missed)}, nil
}

// MayBeNew says whether a failed listing can be that of a repository whose creation has not begun, or not ended.
func MayBeNew(listErr error) bool {
	return restic.LacksConfig(listErr) || restic.IsWrongPassword(listErr) || restic.LacksBucket(listErr)
}

// ListOrCreate creates a missing repository first. If that fails, restic.DoesNotOpen is true for the error.
func (r Repository) ListOrCreate(ctx context.Context, of catalog.Source) (catalog.Catalog, error) {
	all, listErr := r.List(ctx)
	if restic.LacksFolder(listErr) {
		return catalog.Catalog{}, errInsideContainer
	}
	if !MayBeNew(listErr) {
		return all, listErr
	}
	err := r.createFor(ctx, of)
	if restic.DoesNotOpen(err) {
		return catalog.Catalog{}, err
	}
	if err != nil {
		return catalog.Catalog{}, fmt.Errorf("the repository does not open (%w), and cannot be created: %w", listErr, err)
	}
	return r.List(ctx)
}
