package repository

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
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
	return r.restoreNeeded(ctx, from.ID, folder, progress)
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

// RestoreUntilDamage restores the files of a snapshot in the order of their names, up to the first damaged one. restic
// restore writes no file at all if its index lacks a part of one.
func (r Repository) RestoreUntilDamage(ctx context.Context, id, folder string) error {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return err
	}
	defer root.Close()
	return r.readArchive(ctx, id, func(archive io.Reader) error {
		return eachFile(archive, func(name string, content io.Reader) error { return extractWhole(root, name, content) })
	})
}

// extractWhole leaves no part of a file, because each download of a damaged file can end at another byte.
func extractWhole(root *os.Root, name string, content io.Reader) error {
	if err := root.MkdirAll(path.Dir(name), 0o700); err != nil {
		return err
	}
	file, err := root.Create(name)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	if err := errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, root.Remove(name))
	}
	return nil
}
