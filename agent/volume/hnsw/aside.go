package hnsw

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// SetAside renames the folder of a damaged index. Without an index, the server still serves records and documents. A torn index can kill
// the server at the first request.
func SetAside(folder string) error {
	// After another power failure, only the first one has the older vectors.
	if err := os.Rename(folder, asideName(folder, len(Aside(folder)))); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot set an index aside: %w", err)
	}
	return nil
}

// suffixAside follows the name of an index that was set aside.
const suffixAside = ".damaged"

// asideName of an index that follows some earlier ones.
func asideName(folder string, earlier int) string {
	if earlier == 0 {
		return folder + suffixAside
	}
	return fmt.Sprintf("%s%s-%d", folder, suffixAside, earlier+1)
}

// Aside returns the folders of the indexes that were set aside, the oldest first. It does not list the volume, which can have thousands of
// folders.
func Aside(folder string) (found []string) {
	for {
		name := asideName(folder, len(found))
		if _, err := os.Lstat(name); err != nil {
			return found
		}
		found = append(found, name)
	}
}

// RemoveAside removes the indexes that were set aside, once the collection has all its vectors again.
func RemoveAside(folder string) error {
	for _, index := range slices.Backward(Aside(folder)) {
		if err := Remove(index); err != nil {
			return fmt.Errorf("cannot remove a damaged index: %w", err)
		}
	}
	return nil
}

// Exchange sets an index aside, and puts another one in its place.
func Exchange(folder, by string) error {
	if err := SetAside(folder); err != nil {
		return err
	}
	if err := replace(folder, by); err != nil {
		return fmt.Errorf("cannot replace a damaged index: %w", err)
	}
	return nil
}

// Block replaces an index that needs more memory or space than the server has. The server then answers requests to the collection with an error, and
// does not build the index.
func Block(folder string) error {
	blocked := folder + Temporary
	err := errors.Join(Remove(blocked), os.Mkdir(blocked, 0o750),
		os.WriteFile(filepath.Join(blocked, fileIDs), []byte("The memory limit or the volume is too small to build this index.\n"), 0o600))
	if err == nil {
		err = replace(folder, blocked)
	}
	if err != nil {
		return fmt.Errorf("cannot block an index: %w", err)
	}
	return nil
}

// IsFile says whether an index has a file with this name.
func IsFile(name string) bool { return slices.Contains(files(), name) }

// LastWritten returns when an index was written, and false for anything but a folder with only files of an index.
func LastWritten(folder string) (last time.Time, isIndex bool) {
	entries, err := os.ReadDir(folder)
	isIndex = err == nil && len(entries) > 0
	for _, entry := range entries {
		if info, err := entry.Info(); err != nil || !IsFile(entry.Name()) {
			isIndex = false
		} else if info.ModTime().After(last) {
			last = info.ModTime()
		}
	}
	return last, isIndex
}

// Touch an index, so that it counts as written now.
func Touch(folder string) error {
	if err := os.Chtimes(filepath.Join(folder, fileIDs), time.Time{}, time.Now()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot set the time of an index: %w", err)
	}
	return nil
}
