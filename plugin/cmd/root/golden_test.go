package root_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestGoldenFilesHaveACase finds golden files whose case was deleted or renamed.
func TestGoldenFilesHaveACase(t *testing.T) {
	sources, err := filepath.Glob("*_test.go")
	if err != nil {
		t.Fatal(err)
	}
	var tests strings.Builder
	for _, source := range sources {
		text, err := os.ReadFile(source)
		if err != nil {
			t.Fatal(err)
		}
		tests.Write(text)
	}
	files, err := filepath.Glob("testdata/Test*/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("want golden files, got none: %v", err)
	}
	for _, file := range files {
		test, name := filepath.Base(filepath.Dir(file)), strings.TrimSuffix(filepath.Base(file), ".txt")
		if !strings.Contains(tests.String(), "func "+test+"(") || !strings.Contains(tests.String(), `"`+name+`"`) {
			t.Errorf("%s has no case", file)
		}
	}
}
