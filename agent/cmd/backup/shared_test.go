package backup

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// saveRandom is a whole backup of a Chroma with a database of some size.
func saveRandom(t *testing.T, restic, name string, size, keep int, log io.Writer) (*v1alpha1.BackupStatus, error) {
	t.Helper()
	to, err := newSaver(t.Context(), repository.Flags{Restic: restic}, t.TempDir(), settings{
		request: catalog.Request{Of: catalog.Source{UID: name, Namespace: "apps", Name: name}},
		keep:    map[string]int{"last": keep}, image: "chroma", log: log,
	})
	if err != nil {
		return nil, err
	}
	return to.save(t.Context(), time.Now(), func(_ context.Context, folder string) (_ catalog.Contents, _ int64, err error) {
		for _, file := range snapshot.Files() {
			data := make([]byte, 100)
			if strings.HasSuffix(file, ".sqlite3") {
				data = make([]byte, size)
			}
			for page := range slices.Chunk(data, 4096) { // It shrinks to a tenth, so restic later joins its pack with others.
				_, _ = rand.Read(page[:min(400, len(page))])
			}
			err = errors.Join(err, os.WriteFile(filepath.Join(folder, file), data, 0o600))
		}
		return catalog.Contents{Format: "C", Records: 10}, int64(size), err
	})
}

// Several Chromas share a healthy repository and a schedule. One applies its retention while another reads back.
func TestRetentionOfOtherChromaIsNoDamage(t *testing.T) {
	skip.Below(t, level.All)
	restic, signals := program.Restic(t), t.TempDir()
	t.Setenv("RESTIC_REPOSITORY", filepath.Join(t.TempDir(), "repository"))
	t.Setenv("RESTIC_PASSWORD", "correct-horse")
	if output, err := exec.CommandContext(t.Context(), restic, "init", "--insecure-kdf").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	for _, name := range []string{"a", "b", "c", "d", "e", "f"} {
		if _, err := saveRandom(t, restic, name, 1<<20, 1, io.Discard); err != nil {
			t.Fatal(err)
		}
	}
	// The first download takes as long as one backup of another Chroma.
	stalled, resumed := filepath.Join(signals, "stalled"), filepath.Join(signals, "resumed")
	slow := program.Script(t, "restic", fmt.Sprintf(`#!/bin/bash
set -o pipefail
[ "$2" = dump ] && [ ! -e %[2]s ] || exec %[1]s "$@"
%[1]s "$@" | { head -c 100000; touch %[2]s; until [ -e %[3]s ]; do sleep 0.05; done; cat; }
`, restic, stalled, resumed))
	other := make(chan error, 1)
	go func() {
		for _, err := os.Stat(stalled); err != nil && t.Context().Err() == nil; _, err = os.Stat(stalled) {
			time.Sleep(50 * time.Millisecond)
		}
		_, err := saveRandom(t, restic, "a", 1<<20, 1, io.Discard)
		other <- errors.Join(err, os.WriteFile(resumed, nil, 0o600))
	}()
	log := &strings.Builder{}
	status, err := saveRandom(t, slow, "demo", 24<<20, 1, log)
	if err := errors.Join(err, <-other); err != nil {
		t.Fatal(err)
	}
	if status.Warnings() != "" {
		t.Errorf("nothing is damaged, and the backup warns: %s\n%.900s", status.Warnings(), log)
	}
}
