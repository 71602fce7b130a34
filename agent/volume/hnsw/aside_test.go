package hnsw

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestEachDamagedIndexIsKept(t *testing.T) {
	parent := t.TempDir()
	folder := filepath.Join(parent, "index")
	left := func() (names []string) {
		t.Helper()
		entries, err := os.ReadDir(parent)
		if err != nil {
			t.Fatal(err)
		}
		for _, entry := range entries {
			names = append(names, entry.Name())
		}
		return names
	}
	for range 3 {
		if err := os.Mkdir(folder, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(folder, fileIDs), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := SetAside(folder); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff([]string{"index.damaged", "index.damaged-2", "index.damaged-3"}, left()); diff != "" {
		t.Errorf("after three power failures: -want, +got:\n%s", diff)
	}
	if err := RemoveAside(folder); err != nil || left() != nil {
		t.Errorf("after all vectors were written again: want no index, got %q: %v", left(), err)
	}
}
