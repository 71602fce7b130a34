package snapshot

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// Import an exported copy into a folder.
func Import(folder string, in io.Reader) error {
	archive := tar.NewReader(in)
	for _, name := range Files() {
		header, err := archive.Next()
		if err != nil {
			return fmt.Errorf("cannot read the copy of the database: %w", err)
		}
		if header.Name != name {
			return fmt.Errorf("cannot read the copy of the database: it has %q instead of %s", header.Name, name)
		}
		if err := writeFile(filepath.Join(folder, name), archive); err != nil {
			return err
		}
	}
	return nil
}

// writeFile in steps that it syncs. Otherwise the kernel writes much at once, and the writes of a server on the same
// disk wait for it. The disk syncs one step while the next one arrives.
func writeFile(path string, content io.Reader) error {
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("cannot write the copy of the database: %w", err)
	}
	synced := make(chan error, 1)
	synced <- nil
	for written := int64(1); written > 0 && err == nil; {
		written, err = io.Copy(file, io.LimitReader(content, 8<<20))
		err = errors.Join(err, <-synced)
		go func() { synced <- file.Sync() }()
	}
	if err := errors.Join(err, <-synced, file.Close()); err != nil {
		return fmt.Errorf("cannot write the copy of the database: %w", err)
	}
	return nil
}
