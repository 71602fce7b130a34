package keeper

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// TestCheckIsRequestedOnce because everyone who can reach the agent can request it. If it is killed, the next start must not build the same index
// again.
func TestCheckIsRequestedOnce(t *testing.T) {
	folder := t.TempDir()
	attempt := filepath.Join(folder, "0f0e0d0c-0000-4000-8000-000000000000"+repair.Attempted)
	if err := os.WriteFile(attempt, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	written := func() os.FileInfo {
		if err := CheckAll(folder); err != nil {
			t.Fatal(err)
		}
		file, err := os.Stat(filepath.Join(folder, state.File))
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	if first, second := written(), written(); !os.SameFile(first, second) {
		t.Error("the second request replaced the file")
	}
	if s, err := state.Read(folder); err != nil || !s.CheckAll {
		t.Errorf("want a check, got %+v, %v", s, err)
	}
	if _, err := os.Stat(attempt); err == nil {
		t.Error("the last attempt to build an index was not forgotten")
	}
}
