// Package golden compares the results of tests with files. With UPDATE=1, the tests write the files instead.
package golden

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Updating says whether this run writes the golden files.
func Updating() bool { return os.Getenv("UPDATE") != "" }

// Compare compares a text with a file below testdata.
func Compare(tb testing.TB, name, got string) {
	tb.Helper()
	CompareFile(tb, filepath.Join("testdata", name), got)
}

// CompareFile compares a text with a file anywhere, for example with a generated page of the manual.
func CompareFile(tb testing.TB, path, got string) {
	tb.Helper()
	if Updating() {
		if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
			tb.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o600); err != nil {
			tb.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		tb.Fatalf("%v: UPDATE=1 writes it", err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		tb.Errorf("%s: -want, +got (UPDATE=1 writes it):\n%s", path, diff)
	}
}
