package releases

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// built is the folder of the current programs.
var built string

func TestMain(m *testing.M) {
	var err error
	if built, err = os.MkdirTemp("", "releases-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(built)
	m.Run()
}

var buildCurrent = sync.OnceValues(func() (tree, error) {
	source, err := filepath.Abs("../..")
	if err != nil {
		return tree{}, err
	}
	if err := program.DependOn(source, "agent", "apis", "function", "internal", "plugin", "go.mod"); err != nil {
		return tree{}, err
	}
	now := tree{source: source, built: built}
	return now, now.build(context.Background(), programAgent)
})

// current tree with its agent.
func current(t *testing.T) tree {
	t.Helper()
	skip.Below(t, level.Quick)
	now, err := buildCurrent()
	must(t, err)
	return now
}

// recorded releases that have a file, the oldest first.
func recorded(t *testing.T, file string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", "*", file))
	if err != nil || len(files) == 0 {
		t.Fatalf("no release has %s: %v", file, err)
	}
	var names []string
	for _, file := range files {
		names = append(names, filepath.Base(filepath.Dir(file)))
	}
	slices.SortFunc(names, func(a, b string) int { return strings.Compare(textOf(t, a, fileCommit), textOf(t, b, fileCommit)) })
	return names
}

func textOf(t *testing.T, release, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", release, file))
	must(t, err)
	return string(text)
}

// dataOf a release, in a new folder.
func dataOf(t *testing.T, release string) (data, answers) {
	t.Helper()
	return dataIn(t, filepath.Join("testdata", release, fileData))
}

func dataIn(t *testing.T, archive string) (data, answers) {
	t.Helper()
	stored, then := data(t.TempDir()), answers{}
	_, err := os.Stat(archive) // For the cache of go test.
	must(t, err)
	must(t, stored.unpack(t.Context(), archive))
	must(t, readJSON(stored.answers(), &then))
	return stored, then
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
