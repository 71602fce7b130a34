package main

import (
	"os"
	"testing"
)

func TestOnlyUsableTempDirCounts(t *testing.T) {
	folder := t.TempDir()
	for set, want := range map[string]string{folder: folder, folder + "/missing": "/tmp"} {
		t.Setenv("TMPDIR", set)
		dropUnusableTempDir()
		if got := os.TempDir(); got != want {
			t.Errorf("TMPDIR=%s: want %s, got %s", set, want, got)
		}
	}
}
