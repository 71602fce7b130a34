package repository

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/words"
)

// ErrDamaged says that the store answers, but does not return all data of a backup.
var ErrDamaged = errors.New("damaged")

// Fetch runs the download of a backup into a folder. If the repository is damaged, it repairs the index and tries
// again. It never takes an older backup: its error names the newest whole backup, so that the user decides.
func (r Repository) Fetch(ctx context.Context, from catalog.Backup, folder string, download func() error) error {
	downloadErr := download()
	if downloadErr == nil {
		return nil
	}
	_, isOfRestic := errors.AsType[*restic.Failure](downloadErr)
	if !isOfRestic && from.Full() != nil || restic.IsArchived(downloadErr) {
		return downloadErr
	}
	all, listErr := r.List(restic.WithConnectTimeout(ctx, ConnectTimeout))
	if listErr != nil || r.newInspection().isWhole(ctx, from) { // The store is away, or the disk is full.
		return downloadErr
	}
	if err := errors.Join(os.RemoveAll(folder), os.MkdirAll(folder, 0o700)); err != nil {
		return errors.Join(downloadErr, err)
	}
	_ = r.Unlock(ctx) // The repair fails for the same cause.
	repairErr, repaired := r.RepairIndex(ctx, time.Minute), r.newInspection()
	if repaired.isWhole(ctx, from) {
		return download()
	}
	older := all.Fallbacks(from)
	i := slices.IndexFunc(older, func(b catalog.Backup) bool { return repaired.isWhole(ctx, b) })
	if repaired.storeFailed {
		return downloadErr
	}
	var advice []string
	if repairErr != nil {
		advice = append(advice, fmt.Sprintf("Run restic repair index first, which has failed here (%.400v).", repairErr))
	}
	if i >= 0 {
		advice = append(advice, offer(all, older[i], from))
	}
	return fmt.Errorf("the backup %.8s is %w in the store, so nothing was restored. %s The cause: %w",
		from.ID, ErrDamaged, cmp.Or(strings.Join(advice, " "), noneIsWhole), downloadErr)
}

const noneIsWhole = "No earlier backup is whole. Bring back the repository's files, for example from old versions."

// offer a whole backup instead of a damaged one, and say what its restore loses.
func offer(all catalog.Catalog, whole, damaged catalog.Backup) string {
	if all.WasReplacedBetween(whole, damaged) {
		return fmt.Sprintf("The newest whole backup is %.8s from %s, with %s instead of %s. The volume was "+
			"replaced since, so this backup can have writes that you gave up. To use it, restore %.8[1]s by its ID.",
			whole.ID, coverage.Text(whole.Time), words.Count(whole.Records, "record"), words.Number(damaged.Records))
	}
	return fmt.Sprintf("The newest whole backup is %.8s, with %s instead of %s. "+
		"It lacks the writes from %s to %s. To give them up, restore %.8[1]s by its ID.",
		whole.ID, words.Count(whole.Records, "record"), words.Number(damaged.Records),
		coverage.Text(whole.Time), coverage.Text(damaged.Time))
}

// An inspection downloads backups without storing them. restic compares each part with its checksum.
type inspection struct {
	repo Repository
	// whole has the result for each snapshot. Many backups with steps share one full backup.
	whole map[string]bool
	// storeFailed says that a failed download proves no damage.
	storeFailed bool
}

func (r Repository) newInspection() *inspection {
	return &inspection{repo: r, whole: map[string]bool{}}
}

func (in *inspection) isWhole(ctx context.Context, b catalog.Backup) bool {
	for _, id := range b.Snapshots() {
		if _, wasRead := in.whole[id]; !wasRead && !in.storeFailed {
			in.read(ctx, id)
		}
		if !in.whole[id] {
			return false
		}
	}
	return true
}

func (in *inspection) read(ctx context.Context, id string) {
	in.whole[id] = in.repo.readNeeded(ctx, id) == nil
	if !in.whole[id] {
		_, listErr := in.repo.SnapshotIDs(restic.WithConnectTimeout(ctx, ConnectTimeout))
		in.storeFailed = listErr != nil
	}
}
