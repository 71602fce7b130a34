package loss

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestOnlyAnotherFileIsLoss(t *testing.T) {
	write := func(path string) error { return os.WriteFile(path, []byte("data"), 0o600) }
	for name, tc := range map[string]struct {
		change func(path string) error
		want   bool
	}{
		"Written":   {write, false},
		"OtherMode": {func(path string) error { return os.Chmod(path, 0o400) }, false},
		"Deleted":   {os.Remove, true},
		"Truncated": {func(path string) error { return os.Truncate(path, 0) }, true},
		"Replaced":  {func(path string) error { return errors.Join(write(path+".new"), os.Rename(path+".new", path)) }, true},
		"NoFolder":  {func(path string) error { return os.RemoveAll(filepath.Dir(path)) }, true},
	} {
		t.Run(name, func(t *testing.T) {
			folder, memory := t.TempDir(), Memory(filepath.Join(t.TempDir(), "memory"))
			path := filepath.Join(folder, sqlite.Database)
			if err := errors.Join(write(path), memory.Begin(folder), tc.change(path)); err != nil {
				t.Fatal(err)
			}
			witness := NewWitness(folder, memory)
			if got := witness.SeesLoss(); got != tc.want {
				t.Errorf("SeesLoss(): want %t, got %t", tc.want, got)
			}
			err := errors.Join(os.MkdirAll(folder, 0o700), witness.Note(), memory.Begin(folder))
			if err != nil || NewWitness(folder, memory).SeesLoss() {
				t.Errorf("after a reboot of the Node: want a new beginning, got a loss or the error %v", err)
			}
		})
	}
}

// ext4 gives a new file the inode of the one that was just deleted. No file system does so on request, so the test
// changes what the Pod remembers.
func TestReusedInodeIsLoss(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, sqlite.Database), []byte("data"), 0o600); err != nil {
		t.Fatal(err)
	}
	present, err := identify(folder)
	if err != nil || present.Born <= 0 {
		skip.CannotRunf(t, "needs a file system with birth times, got %+v and the error %v", present, err)
	}
	for name, tc := range map[string]struct {
		born int64
		want bool
	}{
		"SameFile":     {present.Born, false},
		"EarlierFile":  {present.Born - 1, true},
		"UnknownBirth": {0, false},
	} {
		witness := Witness{folder: folder, original: identity{Inode: present.Inode, Born: tc.born}}
		if got := witness.SeesLoss(); got != tc.want {
			t.Errorf("%s: SeesLoss(): want %t, got %t", name, tc.want, got)
		}
	}
}
