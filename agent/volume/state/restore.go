package state

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/internal/report"
)

// RestoreFile stores a Restore. With its dot, a volume still counts as new.
const RestoreFile = ".restore.json"

// A Restore is what the container restore must know when it runs again.
type Restore struct {
	// ID of the restore. The rest means nothing to another one.
	ID string `json:"id"`
	// Restore has the Snapshot once it is chosen, and the Message at the end. Found is empty for a backup of files.
	report.Restore
}

// ReadRestore returns an empty Restore if the volume has none.
func ReadRestore(folder string) (r Restore, err error) {
	path := filepath.Join(folder, RestoreFile)
	link, err := os.Readlink(path)
	text := []byte(link)
	if err != nil {
		text, err = os.ReadFile(path)
	}
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Restore{}, fmt.Errorf("cannot read %s on the volume: %w", RestoreFile, err)
	}
	return r, nil
}

// Write replaces the file.
func (r Restore) Write(folder string) error {
	path := filepath.Join(folder, RestoreFile)
	text, err := json.Marshal(r)
	if err = errors.Join(err, os.RemoveAll(path+".new")); err == nil {
		err = writeAsLink(path+".new", text)
	}
	if err = errors.Join(err, filesystem.Sync(folder)); err == nil {
		err = errors.Join(os.Rename(path+".new", path), filesystem.Sync(folder))
	}
	if err != nil {
		return fmt.Errorf("cannot write %s on the volume: %w", RestoreFile, err)
	}
	return nil
}
