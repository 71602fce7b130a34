package restore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
)

// plan chooses the backup, and refuses it as the restore would. The target can be nil.
func (i Import) plan(ctx context.Context, to transfer.Target, out io.Writer) (report.Restore, error) {
	if i.Created != nil && to != nil {
		data, err := earlierData(ctx, to, *i.Created)
		if err != nil {
			return report.Restore{}, fmt.Errorf("cannot tell whether the target has data: %w", err)
		}
		if data != "" {
			return i.foundData(data), nil
		}
		i.OnlyMissing = !i.Overwrite // What clients have written since does not stop the restore.
	}
	repo, folder, err := i.OpenWithFolder(i.Folder)
	if err != nil {
		return report.Restore{}, err
	}
	chosen, err := i.choose(restic.WithWatch(ctx, repository.ConnectTimeout, out), repo)
	if none, proven := errors.AsType[*catalog.NoBackupError](err); proven {
		return foundNoBackup(none), nil
	}
	if err != nil || to == nil {
		return foundRecords(chosen), err
	}
	if len(choiceFlags(i.Choice)) == 0 {
		var manifest []byte
		err := repo.Fetch(ctx, chosen.Backup, folder, func() (err error) {
			manifest, err = repo.ReadFile(ctx, chosen.ID, archive.ManifestFile)
			return err
		})
		if err != nil {
			return report.Restore{}, err
		}
		if fits, err := archive.FitsEmpty(ctx, manifest, to); err != nil || fits {
			return foundRecords(chosen), err
		}
	}
	from, err := i.download(ctx, repo, chosen, folder, out)
	if err == nil {
		_, err = i.apply(ctx, chosen, from, to, out)
	}
	return foundRecords(chosen), err
}

// earlierData names what a new object has from an earlier one. Only a Vald has clients before its restore.
func earlierData(ctx context.Context, in transfer.Target, created time.Time) (string, error) {
	if vald, is := in.(*valdstore.Store); is {
		if has, err := vald.HasVectorsBefore(ctx, created); err != nil || !has {
			return "", err
		}
		return "vectors from before its creation", nil
	}
	catalog, err := in.Catalog(ctx, transfer.Selection{})
	switch {
	case err != nil:
		return "", err
	case len(catalog.Collections) > 0:
		return "collections", nil
	case len(catalog.Gaps) > 0:
		return "", fmt.Errorf("cannot read %s", catalog.Gaps[0])
	}
	return "", nil
}
