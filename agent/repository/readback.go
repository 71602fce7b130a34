package repository

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/function-chroma/function-chroma/internal/catalog"
)

// ReadBack compares a new snapshot in the store with the folder that it was saved from. It writes nothing to the disk.
func (r Repository) ReadBack(ctx context.Context, id, folder string, draft *catalog.Draft) error {
	return r.readArchive(ctx, id, func(archive io.Reader) error {
		return compareArchive(archive, os.DirFS(folder), filesOf(folder, draft).Names)
	})
}

// SaveAnew replaces a snapshot that could not be read back. restic saves equal data only once, so a new snapshot shares
// the damage of older ones until restic has forgotten that data. The older ones then get the new copy too.
func (r Repository) SaveAnew(ctx context.Context, failed, folder string, draft *catalog.Draft) (string, error) {
	dropErr := r.DropDamagedData(ctx, failed)
	// If the store refuses this, a restore finds the damage itself, and names an earlier backup.
	_ = r.Discard(ctx, failed)
	if dropErr != nil {
		return "", dropErr
	}
	draft.Replace(failed)
	id, err := r.Save(ctx, folder, draft)
	if err != nil {
		return "", err
	}
	if err := r.ReadBack(ctx, id, folder, draft); err != nil {
		_ = r.Discard(ctx, id)
		return "", err
	}
	return id, nil
}

// compareArchive returns an error unless a tar archive has exactly the files below some names, with the same bytes.
func compareArchive(archive io.Reader, saved fs.FS, names []string) error {
	missing, err := regularFiles(saved, names)
	if err != nil {
		return err
	}
	err = eachFile(archive, func(name string, content io.Reader) error {
		if !missing.Has(name) {
			return fmt.Errorf("the store returns the file %q, which was not saved", name)
		}
		missing.Delete(name)
		return compareFile(content, saved, name)
	})
	if err != nil {
		return err
	}
	if len(missing) > 0 {
		return fmt.Errorf("the store does not return the file %q", sets.List(missing)[0])
	}
	return nil
}

func regularFiles(in fs.FS, names []string) (sets.Set[string], error) {
	found := sets.New[string]()
	for _, name := range names {
		err := fs.WalkDir(in, name, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() {
				found.Insert(path)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("cannot list the copy: %w", err)
		}
	}
	return found, nil
}

func compareFile(download io.Reader, saved fs.FS, name string) error {
	file, err := saved.Open(name)
	if err != nil {
		return fmt.Errorf("cannot read the copy: %w", err)
	}
	defer file.Close()
	const part = 256 << 10
	var got, want bytes.Buffer
	for {
		got.Reset()
		want.Reset()
		_, downloadErr := got.ReadFrom(io.LimitReader(download, part))
		_, readErr := want.ReadFrom(io.LimitReader(file, part))
		if err := cmp.Or(downloadErr, readErr); err != nil {
			return err
		}
		if !bytes.Equal(got.Bytes(), want.Bytes()) {
			return fmt.Errorf("the store returns other bytes for the file %q", name)
		}
		if want.Len() == 0 {
			return nil
		}
	}
}
