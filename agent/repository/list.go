package repository

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/internal/catalog"
)

const (
	// listTimeout is needed because restic would wait a quarter of an hour for a store that does not answer.
	listTimeout = 2 * time.Minute
	// timePerSnapshot is added to it, because the snapshots of steps pile up while nothing may be deleted.
	timePerSnapshot      = 100 * time.Millisecond
	timePerNamedSnapshot = 5 * timePerSnapshot
	// mostNamedSnapshots fit into a command line.
	mostNamedSnapshots = 1000
)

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

func (r Repository) listOnce(ctx context.Context) (catalog.Listing, error) {
	forIDs, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	ids, err := r.SnapshotIDs(forIDs)
	if err != nil {
		return catalog.Listing{}, err
	}
	stored, err := r.readAll(ctx, ids)
	if err != nil {
		return catalog.Listing{}, err
	}
	missed := sets.New(ids...)
	for _, s := range stored {
		missed.Delete(s.ID)
	}
	return catalog.Listing{Snapshots: stored, Unreadable: sets.List(missed)}, nil
}

// readAll returns the snapshots that restic can read. It names their IDs only if it has to, because restic is slower then.
func (r Repository) readAll(ctx context.Context, ids []string) ([]catalog.Snapshot, error) {
	stored, err := r.read(ctx, time.Duration(len(ids))*timePerSnapshot)
	failed, stopped := restic.UnreadableSnapshot(err, ids)
	if !stopped {
		return stored, err
	}
	if failed >= 0 {
		ids = slices.Concat(ids[:failed], ids[failed+1:])
	}
	for some := range slices.Chunk(ids, mostNamedSnapshots) {
		more, err := r.readAround(ctx, some)
		if err != nil {
			return nil, err
		}
		stored = append(stored, more...)
	}
	return stored, nil
}

// readAround returns those snapshots with the IDs that restic can read. restic has read all that come before an unreadable one,
// so no snapshot is read more than twice.
func (r Repository) readAround(ctx context.Context, ids []string) ([]catalog.Snapshot, error) {
	if len(ids) == 0 { // Without IDs, restic would read all snapshots.
		return nil, nil
	}
	stored, err := r.read(ctx, time.Duration(len(ids))*timePerNamedSnapshot, ids...)
	failed, _ := restic.UnreadableSnapshot(err, ids)
	if failed < 0 {
		return stored, err
	}
	before, err := r.readAround(ctx, ids[:failed])
	if err != nil {
		return nil, err
	}
	after, err := r.readAround(ctx, ids[failed+1:])
	return append(before, after...), err
}

func (r Repository) read(ctx context.Context, extraTime time.Duration, ids ...string) (stored []catalog.Snapshot, err error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout+extraTime)
	defer cancel()
	err = r.Snapshots(ctx, &stored, ids...)
	return stored, err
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
