// Package program finds the programs that tests run.
package program

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Restic returns the path of restic.
func Restic(tb testing.TB) string {
	tb.Helper()
	return find(tb, "restic", "RESTIC")
}

// S3Server returns the path of versitygw. The quick tests do not get it, because its build takes minutes.
func S3Server(tb testing.TB) string {
	tb.Helper()
	skip.WantMark(tb, level.Merge, "the S3 server")
	return find(tb, "versitygw", "VERSITYGW")
}

// find a program in a variable of the Makefile, or else where the Makefile puts it by default.
func find(tb testing.TB, name, variable string) string {
	tb.Helper()
	skip.Below(tb, level.Quick)
	path := cmp.Or(os.Getenv(variable), filepath.Join(checkout(tb), ".cache", "bin", name))
	if _, err := os.Stat(path); err != nil {
		skip.CannotRunf(tb, "there is no %s: run test/support/tools/build.sh %s %[1]s", name, filepath.Dir(path))
	}
	return path
}

// checkout returns the top folder of the project.
func checkout(tb testing.TB) string {
	tb.Helper()
	folder, err := os.Getwd()
	for ; err == nil && folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if _, err := os.Stat(filepath.Join(folder, "go.mod")); err == nil {
			return folder
		}
	}
	tb.Fatalf("cannot find go.mod above the working directory: %v", err)
	return ""
}

// DependOn makes go test run a test again after a change in the source of a program that the test builds. Otherwise
// go test repeats its cached result, because it sees only the files that the test process itself has opened.
func DependOn(root string, paths ...string) error {
	for _, path := range paths {
		err := filepath.Walk(filepath.Join(root, path), func(_ string, _ fs.FileInfo, err error) error { return err })
		if err != nil {
			return err
		}
	}
	return nil
}
