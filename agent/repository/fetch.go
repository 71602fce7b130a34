package repository

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/coverage"
)

// ErrDamaged says that the store answers, but does not return all data of a backup.
var ErrDamaged = errors.New("damaged")

// Fetch runs the download of a backup into a folder. If the repository is damaged, it repairs the index and tries
// again. It never takes an older backup: its error names the newest one that is whole, so that the user decides.
func (r Repository) Fetch(ctx context.Context, from catalog.Backup, folder string, download func() error) error {
	downloadErr := download()
	if downloadErr == nil {
		return nil
	}
	if _, isOfRestic := errors.AsType[*restic.Failure](downloadErr); !isOfRestic && from.Full() != nil {
		return downloadErr
	}
	all, listErr := r.List(restic.WithConnectTimeout(ctx, ConnectTimeout))
	if listErr != nil || r.readWhole(ctx, from, readings{}) == nil { // The store is away, or the disk is full.
		return downloadErr
	}
	if err := errors.Join(os.RemoveAll(folder), os.MkdirAll(folder, 0o700)); err != nil {
		return errors.Join(downloadErr, err)
	}
	repairErr, known := r.RepairIndex(ctx, time.Minute), readings{}
	if r.readWhole(ctx, from, known) == nil {
		return download()
	}
	offer := r.offerWhole(ctx, from, all.Fallbacks(from), known)
	if ctx.Err() != nil {
		return downloadErr
	}
	if repairErr != nil {
		offer = fmt.Sprintf("Run restic repair index first, which has failed here (%.400v). %s", repairErr, offer)
	}
	return fmt.Errorf("the backup %.8s is %w in the store, so nothing was restored. %s The cause: %w",
		from.ID, ErrDamaged, offer, downloadErr)
}

// offerWhole names the first of some backups that the store returns, and says what its restore loses.
func (r Repository) offerWhole(ctx context.Context, damaged catalog.Backup, older []catalog.Backup, known readings) string {
	i := slices.IndexFunc(older, func(b catalog.Backup) bool { return r.readWhole(ctx, b, known) == nil })
	if i < 0 {
		return "No earlier backup is whole. Bring the files of the repository back, for example from the bucket's versions."
	}
	whole := older[i]
	return fmt.Sprintf("The newest whole backup is %.8s, with %d records instead of %d. It lacks the writes from %s to %s. "+
		"To give them up, restore %.8[1]s by its ID.",
		whole.ID, whole.Records, damaged.Records, coverage.Text(whole.Time), coverage.Text(damaged.Time))
}

// readings has the result of each snapshot that was read. Many backups with steps share one full backup.
type readings map[string]error

// readWhole downloads a backup without storing it. restic compares each part with its checksum.
func (r Repository) readWhole(ctx context.Context, b catalog.Backup, known readings) error {
	for _, id := range b.Snapshots() {
		if _, wasRead := known[id]; !wasRead {
			known[id] = r.Dump(ctx, id, io.Discard)
		}
		if known[id] != nil {
			return known[id]
		}
	}
	return nil
}
