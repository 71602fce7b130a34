package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

// settings that backup and export share.
type settings struct {
	request        catalog.Request
	keep           map[string]int
	image, product string
	skipReadBack   bool
	log            io.Writer
	// valdRestarts are by the name of the agent.
	valdRestarts map[string]arguments.ValdRestart
}

// A saver puts one full backup into the repository.
type saver struct {
	settings

	repo repository.Repository
	// folder for the copy.
	folder string
	// earlier has the backups from before the data is read. It is empty if the repository did not exist.
	earlier catalog.Catalog
	// receipt that the volume has given for the copy.
	receipt receipt.Receipt
	// review compares the filled folder with the earlier backups, and completes its contents. It can be nil.
	review func(ctx context.Context, earlier catalog.Catalog, contents *catalog.Contents) error
}

// newSaver creates its folders below a temporary one. Call it before you read the data.
func newSaver(ctx context.Context, flags repository.Flags, temporary string, with settings) (saver, error) {
	if os.Getenv(restic.PasswordVariable) == "" {
		return saver{}, repository.ErrNoPassword
	}
	repo, folder, err := flags.OpenWithFolder(temporary)
	if err != nil {
		return saver{}, err
	}
	earlier, err := repo.List(restic.WithConnectTimeout(ctx, repository.ConnectTimeout))
	if err != nil && !repository.MayBeNew(err) {
		return saver{}, err
	}
	return saver{settings: with, repo: repo, folder: folder, earlier: earlier}, nil
}

// A filler completes the copy in a folder, and says what it restores.
type filler func(ctx context.Context, folder string) (contents catalog.Contents, size int64, err error)

// save the filled folder, prove the backup, and only then delete the backups that it replaces.
func (s saver) save(ctx context.Context, began time.Time, fill filler) (*v1alpha1.BackupStatus, error) {
	// Preparing the repository mostly waits for the store, so both work at the same time.
	filling, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		preparing  sync.WaitGroup
		earlier    catalog.Catalog
		damaged    bool
		prepareErr error
	)
	preparing.Go(func() {
		earlier, damaged, prepareErr = s.prepare(ctx)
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
	contents.Receipt = s.receipt.With(contents.Receipt.Contents)
	contents.Incomplete = catalog.Abridged(contents.Incomplete)
	if s.review != nil {
		if err := s.review(ctx, earlier, &contents); err != nil {
			return nil, err
		}
	}
	draft := earlier.Draft(s.request, contents, time.Now())
	id, savedAnew, err := s.upload(ctx, &draft)
	if err != nil {
		return nil, err
	}
	status := draft.Status(id)
	status.Time, status.Size = metav1.NewTime(began.UTC().Truncate(time.Second)), size
	if err := s.conclude(ctx, &status); err != nil {
		return nil, fmt.Errorf("the backup %.8s was saved, but a restore would not find it: %w", id, err)
	}
	if savedAnew {
		status.Message = sentences(status.Message,
			"The store did not return the data, so it was saved anew. To check the older backups: restic check --read-data")
	}
	if damaged && status.RepositoryDamage == "" {
		s.checkAgain(ctx, &status)
	}
	return &status, nil
}

// prepare the repository, and return the earlier backups. A store can also hide a repository for a moment.
func (s saver) prepare(ctx context.Context) (earlier catalog.Catalog, damaged bool, err error) {
	damaged, err = s.repo.Prepare(ctx, s.request.Of)
	if err != nil || !s.earlier.IsZero() {
		return s.earlier, damaged, err
	}
	earlier, err = s.repo.List(ctx)
	return earlier, damaged, err
}

// upload the folder, and read it back.
func (s saver) upload(ctx context.Context, draft *catalog.Draft) (id string, savedAnew bool, err error) {
	fmt.Fprintln(s.log, "Uploading the backup.")
	if s.skipReadBack {
		id, err = s.repo.Save(ctx, s.folder, draft)
		return id, false, err
	}
	id, err = s.repo.SaveUnverified(ctx, s.folder, draft)
	if err != nil {
		return "", false, err
	}
	fmt.Fprintf(s.log, "Reading the backup %.8s back from the store.\n", id)
	readErr := s.repo.ReadBack(ctx, id, s.folder, draft)
	if readErr != nil && ctx.Err() == nil { // The retention of another Chroma can have moved the data meanwhile.
		readErr = s.repo.ReadBack(ctx, id, s.folder, draft)
	}
	if readErr == nil {
		return id, false, nil
	}
	if restic.IsArchived(readErr) {
		_ = s.repo.Discard(ctx, id) // If it stays, a restore fails with the same cause.
		return "", false, readErr
	}
	fmt.Fprintf(s.log, "Saving the data anew, because it cannot be read back: %v\n", readErr)
	id, err = s.repo.SaveAnew(ctx, id, s.folder, draft)
	if err != nil {
		return "", false, fmt.Errorf("the store does not return the new backup, so the earlier ones stay: %w. "+
			"Saving it anew has failed too: %w", readErr, err)
	}
	return id, true, nil
}

// conclude looks for a new backup as a restore would, and then applies the retention.
func (s saver) conclude(ctx context.Context, status *v1alpha1.BackupStatus) error {
	all, err := s.repo.List(ctx)
	if err != nil {
		return err
	}
	saved, err := all.Choose(catalog.Choice{Of: s.request.Of.Of(), Snapshot: status.Snapshot})
	if err != nil {
		return err
	}
	status.Size = max(status.Size, saved.Size) // A list of the backups also counts the small files beside the data.
	switch err := all.CheckLatestFinds(saved); {
	case errors.Is(err, catalog.ErrNoChoice): // Another backup would change nothing.
		status.NotLatest = true
		status.Message = sentences(status.Message, fmt.Sprintf("A restore of latest would stop and ask for an ID (%v).", err))
	case err != nil:
		return err
	case !s.skipReadBack:
		status.ProvenAt = new(metav1.NewTime(time.Now().UTC().Truncate(time.Second)))
	}
	if err := all.Unreadable(); err != nil {
		status.RepositoryDamage = err.Error()
	}
	if err := s.applyRetention(ctx, all, saved); err != nil {
		status.Message = sentences(status.Message, "Old backups were not deleted completely: "+err.Error())
	}
	return nil
}

// applyRetention leaves the snapshots to the next backup while the repository is locked.
func (s saver) applyRetention(ctx context.Context, all catalog.Catalog, saved catalog.Backup) error {
	verdicts := all.Retain(saved, s.keep)
	for i := range verdicts {
		fmt.Fprintln(s.log, verdicts[i].String())
	}
	err := s.repo.Forget(ctx, verdicts.Expired())
	if restic.IsLocked(err) && saved.Lineage == "" { // With steps, the next backup can meet a lock too.
		return nil
	}
	return err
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
