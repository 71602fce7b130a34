// Package mounted writes folders as the kubelet does for a volume.
package mounted

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// Secret replaces all files in a folder at once: the link ..data leads to a new folder, and each file is a link through it.
func Secret(tb testing.TB, folder string, data map[string]string) {
	tb.Helper()
	version, err := os.MkdirTemp(folder, "..version") //nolint:usetesting // It must be in this folder.
	if err != nil {
		tb.Fatal(err)
	}
	for key, value := range data {
		_ = os.Symlink(filepath.Join("..data", key), filepath.Join(folder, key)) // An earlier version can have the key.
		err = errors.Join(err, os.WriteFile(filepath.Join(version, key), []byte(value), 0o600))
	}
	next := filepath.Join(folder, "..data_tmp")
	if err := errors.Join(err, os.Symlink(filepath.Base(version), next), os.Rename(next, filepath.Join(folder, "..data"))); err != nil {
		tb.Fatal(err)
	}
}
