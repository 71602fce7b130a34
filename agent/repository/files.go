package repository

import (
	"context"
	"fmt"
	"path"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
)

// RestoreFiles restores the files of a volume. It checks a user's own snapshot before the download, because the kubelet
// repeats a failed restore for ever.
func (r Repository) RestoreFiles(
	ctx context.Context, from catalog.Backup, folder string, progress func(report.Progress),
) error {
	if from.Format == "" {
		if err := r.findDatabase(ctx, from); err != nil {
			return err
		}
	}
	return r.Restore(ctx, from.ID, folder, progress)
}

// findDatabase returns an error unless the top folder of a snapshot has the database.
func (r Repository) findDatabase(ctx context.Context, in catalog.Backup) error {
	files, err := r.Find(ctx, in.ID, sqlite.Database)
	if err != nil {
		return err
	}
	cause := "has no " + sqlite.Database
	for _, file := range files {
		if file == "/"+sqlite.Database {
			return nil
		}
		cause = fmt.Sprintf("has %s in the folder %.200q, not in its top folder", sqlite.Database, path.Dir(file))
	}
	return fmt.Errorf("the snapshot %.8s %s. To create one that you can restore, run in the folder with %s: "+
		"restic backup --host %s *", in.ID, cause, sqlite.Database, in.Of)
}
