package volume

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

const (
	// FillFolder has the files of an unfinished restore.
	FillFolder = ".restore"
	// LostFound is a folder of every ext4 volume. It belongs to root.
	LostFound = "lost+found"
)

// DiscardFill removes the download of an interrupted restore, and the result that it had noted in advance.
func DiscardFill(folder string) error {
	from := filepath.Join(folder, FillFolder)
	if _, err := os.Stat(filepath.Join(from, sqlite.Database)); err == nil {
		if known, err := state.ReadRestore(folder); err == nil && known.Message != "" {
			known.Found, known.Message = "", ""
			if err := known.Write(folder); err != nil {
				return err
			}
		}
	}
	if err := os.RemoveAll(from); err != nil {
		return fmt.Errorf("cannot remove an interrupted restore: %w", err)
	}
	return nil
}
