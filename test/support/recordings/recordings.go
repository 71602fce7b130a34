// Package recordings finds what Chroma's chart and the Vald Operator produced for sample inputs. That is the work of other projects, so
// it is not in this repository.
package recordings

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Folder of the recordings: the one in CHROMA_SHARED, or else the folder shared beside the repository.
func Folder(tb testing.TB) string {
	tb.Helper()
	if named := os.Getenv("CHROMA_SHARED"); named != "" {
		return named
	}
	root, err := os.Getwd()
	if err != nil {
		tb.Fatal(err)
	}
	for !exists(root, "go.mod") && root != filepath.Dir(root) {
		root = filepath.Dir(root)
	}
	folder := filepath.Join(root, "..", "shared")
	if !exists(folder, "chart") || !exists(folder, "vald") {
		skip.CannotRunf(tb, "the recordings of Chroma's chart and the Vald Operator are not in %s: name their folder in CHROMA_SHARED", folder)
	}
	return folder
}

func exists(path ...string) bool {
	_, err := os.Stat(filepath.Join(path...))
	return err == nil
}
