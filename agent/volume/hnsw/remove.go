package hnsw

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// suffixKept follows the name of a removed index whose folder had other files. The agent never removes such a folder.
const suffixKept = ".kept"

// Remove the files of an index that no server uses. If a user has put other files into its folder, the folder stays under a new name.
func Remove(folder string) (err error) {
	if info, err := os.Lstat(folder); err != nil || !info.IsDir() {
		return os.RemoveAll(folder) // It follows no link.
	}
	for _, file := range files() {
		err = errors.Join(err, os.RemoveAll(filepath.Join(folder, file)))
	}
	others, failed := os.ReadDir(folder)
	if err := errors.Join(err, failed); err != nil {
		return err
	}
	if len(others) == 0 {
		return os.Remove(folder)
	}
	segment, _, _ := strings.Cut(filepath.Base(folder), ".")
	first := filepath.Join(filepath.Dir(folder), segment+suffixKept)
	for kept, next := first, 2; ; kept, next = fmt.Sprintf("%s-%d", first, next), next+1 {
		if err := os.Rename(folder, kept); !errors.Is(err, fs.ErrExist) { // Rename replaces no folder.
			return err
		}
	}
}
