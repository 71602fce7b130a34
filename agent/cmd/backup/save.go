package backup

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/catalog"
	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// settings that backup and export share.
type settings struct {
	source         catalog.Source
	keep           map[string]int
	image, product string
	// confirmLoss is the ID of the backup before a loss that the user accepts.
	confirmLoss string
	// unscheduled says that a continuous backup has started this one.
	unscheduled bool
}

// A saver puts one full backup into the repository.
type saver struct {
	settings

	repo repository.Repository
	// folder for the copy.
	folder string
}

// newSaver creates its folders below a temporary one.
func newSaver(flags repository.Flags, temporary string, with settings) (saver, error) {
	if os.Getenv(restic.PasswordVariable) == "" {
		return saver{}, repository.ErrNoPassword
	}
	repo, folder, err := flags.OpenWithFolder(temporary)
	return saver{settings: with, repo: repo, folder: folder}, err
}

// A filler completes the copy in a folder, and says what it restores.
type filler func(ctx context.Context, folder string) (contents catalog.Contents, size int64, err error)

// save the filled folder, and delete the backups that it replaces.
func (s saver) save(ctx context.Context, began time.Time, fill filler) (*v1alpha1.BackupStatus, error) {
	// Preparing the repository mostly waits for the store, so both work at the same time.
	filling, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		preparing  sync.WaitGroup
		damaged    bool
		prepareErr error
	)
	preparing.Go(func() {
		damaged, prepareErr = s.repo.Prepare(ctx, s.source)
		if prepareErr != nil {
			cancel()
		}
	})
	contents, size, fillErr := fill(filling, s.folder)
	preparing.Wait()
	if err := cmp.Or(prepareErr, fillErr); err != nil {
		return nil, err
	}
	contents.Image, contents.Product = s.image, s.product
	contents.Incomplete = catalog.Abridged(contents.Incomplete)
	status, err := s.store(ctx, contents, size)
	if err != nil {
		return nil, err
	}
	status.Time = metav1.NewTime(began.UTC().Truncate(time.Second))
	if damaged {
		s.checkAgain(ctx, &status)
	}
	return &status, nil
}

// checkAgain, because the new backup can have saved the lost data, and retention can have deleted the damaged backups.
func (s saver) checkAgain(ctx context.Context, status *v1alpha1.BackupStatus) {
	const before = "The repository failed restic check before this backup"
	err := s.repo.Check(ctx)
	switch {
	case restic.IsDamage(err):
		status.RepositoryDamage = err.Error()
	case err != nil:
		status.Message = sentences(fmt.Sprintf("%s, and the next backup checks it again (%v).", before, err), status.Message)
	default:
		status.Message = sentences(before+", and passes it now.", status.Message)
	}
}

// store the filled folder with its losses, and apply the retention. If the losses are unknown, it deletes nothing, and
// the next backup finds them.
func (s saver) store(ctx context.Context, contents catalog.Contents, size int64) (v1alpha1.BackupStatus, error) {
	all, listErr := s.repo.List(ctx)
	before, _ := catalog.NewestOfLineage(all, s.source, contents.Lineage)
	contents.Interim = s.unscheduled && before.ID != ""
	saved := catalog.Draft(s.source, contents, time.Now())
	losses, confirmed := catalog.LossesAt(all, saved).Confirm(s.confirmLoss)
	if listErr == nil {
		contents.Losses = losses.Tags()
	}
	id, err := s.repo.Save(ctx, s.folder, s.source, contents)
	if err != nil {
		return v1alpha1.BackupStatus{}, err
	}
	saved.ID = id
	status := statusOf(id, size, contents)
	status.ConfirmedLoss = confirmed
	status.Loss, status.Message = losses.Warning(saved)
	if status.Loss == nil && confirmed == "" {
		status.Message = catalog.PredecessorNote(all, saved)
	}
	retentionErr := listErr
	if listErr == nil {
		retentionErr = s.applyRetention(ctx, all, saved, losses)
	}
	if retentionErr != nil {
		status.Message = sentences(status.Message, "Old backups were not deleted: "+retentionErr.Error())
	}
	return status, nil
}

// applyRetention leaves the snapshots to the next backup while the repository is locked.
func (s saver) applyRetention(
	ctx context.Context, earlier []catalog.Snapshot, saved catalog.Snapshot, losses catalog.Losses,
) error {
	err := s.repo.Forget(ctx, catalog.Expired(s.source, earlier, saved, s.keep, losses))
	if restic.IsLocked(err) && saved.Contents().Lineage == "" { // With steps, the next backup can meet a lock too.
		return nil
	}
	return err
}
