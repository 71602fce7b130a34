package restic

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A full backup and a continuous backup can both delete the same steps.
func TestForgetPassesOverDeletedSnapshots(t *testing.T) {
	skip.Below(t, level.Merge)
	c, whole := newClient(t)
	var ids []string
	for _, text := range []string{"a", "b", "c"} {
		id, err := c.Backup(t.Context(), Files{Folder: filepath.Dir(fileWith(t, text)), Names: []string{"file"}, Host: "apps/demo"})
		must(t, err)
		ids = append(ids, id)
	}
	empty := func(path string) error { return os.Truncate(path, 0) }
	type result struct {
		Left   []int
		Failed bool
	}
	// Each case forgets the snapshots 0 and 1.
	for name, tc := range map[string]struct {
		faults map[int]func(string) error
		want   result
	}{
		"OneDeleted":      {map[int]func(string) error{0: os.Remove}, result{Left: []int{2}}},
		"BothDeleted":     {map[int]func(string) error{0: os.Remove, 1: os.Remove}, result{Left: []int{2}}},
		"Unreadable":      {map[int]func(string) error{1: empty}, result{Left: []int{0, 1, 2}, Failed: true}},
		"OtherUnreadable": {map[int]func(string) error{2: empty}, result{Left: []int{2}, Failed: true}},
	} {
		t.Run(name, func(t *testing.T) {
			c.Scratch = t.TempDir() // The cache would hide the faults.
			folder := t.TempDir()
			setVariables(t, "RESTIC_REPOSITORY="+folder)
			err := os.CopyFS(folder, os.DirFS(whole))
			for i, fault := range tc.faults {
				err = errors.Join(err, fault(filepath.Join(folder, "snapshots", ids[i])))
			}
			must(t, err)
			got := result{Failed: c.Forget(t.Context(), ids[:2]) != nil}
			stored, err := c.SnapshotIDs(t.Context())
			must(t, err)
			for i, id := range ids {
				if slices.Contains(stored, id) {
					got.Left = append(got.Left, i)
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
