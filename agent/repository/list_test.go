package repository

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/program"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// repositoryWith returns a repository in a folder, and the sorted IDs of its snapshots.
func repositoryWith(t *testing.T, snapshots int) (r Repository, folder string, ids []string) {
	t.Helper()
	r, folder = Flags{Restic: program.Restic(t)}.Open(t.TempDir()), t.TempDir()
	t.Setenv("RESTIC_REPOSITORY", folder)
	t.Setenv(restic.PasswordVariable, "correct-horse")
	// With a strong key, restic needs half a second for each command.
	if output, err := exec.CommandContext(t.Context(), r.Program, "init", "--insecure-kdf", "--no-cache").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	for i := range snapshots {
		id, err := r.Backup(t.Context(), restic.Files{Folder: folder, Names: []string{"config"}, Host: fmt.Sprint("apps/demo-", i)})
		if err != nil {
			t.Fatal(err)
		}
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return r, folder, ids
}

func TestListingReadsAroundUnreadableSnapshots(t *testing.T) {
	skip.Below(t, level.Merge)
	r, whole, ids := repositoryWith(t, 5)
	empty := func(path string) error { return os.Truncate(path, 0) }
	changed := func(path string) error { return os.WriteFile(path, make([]byte, 200), 0o600) }
	for name, tc := range map[string]struct {
		fault   func(path string) error
		damaged []int
	}{
		"None":       {empty, nil},
		"First":      {empty, []int{0}},
		"Last":       {changed, []int{4}},
		"Neighbours": {changed, []int{1, 2, 3}},
		"EveryOther": {empty, []int{0, 2, 4}},
		"All":        {empty, []int{0, 1, 2, 3, 4}},
	} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			t.Setenv("RESTIC_REPOSITORY", folder)
			type listing struct{ Read, Unreadable []string }
			var want listing
			err := os.CopyFS(folder, os.DirFS(whole))
			for i, id := range ids {
				if slices.Contains(tc.damaged, i) {
					want.Unreadable, err = append(want.Unreadable, id), errors.Join(err, tc.fault(filepath.Join(folder, "snapshots", id)))
				} else {
					want.Read = append(want.Read, id)
				}
			}
			listed, listErr := r.listOnce(t.Context())
			if err := errors.Join(err, listErr); err != nil {
				t.Fatal(err)
			}
			got := listing{Unreadable: listed.Unreadable}
			for _, s := range listed.Snapshots {
				got.Read = append(got.Read, s.ID)
			}
			slices.Sort(got.Read)
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// A store that fails during the slow listing must not make the remaining snapshots look damaged or absent.
func TestListingFailsWithTheStore(t *testing.T) {
	skip.Below(t, level.Merge)
	r, folder, ids := repositoryWith(t, 2)
	file := filepath.Join(folder, "snapshots", ids[0])
	if err := errors.Join(os.Chmod(file, 0o600), os.Truncate(file, 0)); err != nil {
		t.Fatal(err)
	}
	r.Program = program.Script(t, "restic", fmt.Sprintf("#!/bin/sh\ncase \"$*\" in *%s*) rm -f %q/config ;; esac\nexec %q \"$@\"\n", ids[1], folder, r.Program))
	if got, err := r.listOnce(t.Context()); !restic.LacksConfig(err) {
		t.Errorf("want the failure of the store, got %+v, %v", got, err)
	}
}
