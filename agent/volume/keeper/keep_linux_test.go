package keeper

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestServerOutrunsCompaction: the log stays, because the brake refuses the additions.
func TestServerOutrunsCompaction(t *testing.T) {
	t.Parallel()
	if os.Getuid() != 0 {
		skip.CannotRunf(t, "needs root to mount a small file system")
	}
	folder, options := t.TempDir(), prepare.Options{KeepLog: true}
	must(t, unix.Mount("tmpfs", folder, "tmpfs", 0, "size=32m"))
	t.Cleanup(func() { must(t, unix.Unmount(folder, unix.MNT_DETACH)) })
	must(t, options.Wanted.UnmarshalText([]byte("chroma=1.5.9")))
	_, err := prepare.Run(t.Context(), folder, options)
	must(t, err)
	server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: folder})
	must(t, Keep(t.Context(), folder))
	disk, err := filesystem.Read(folder)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(folder, "other"), make([]byte, int(disk.Free-0.03*disk.Size)), 0o600))
	must(t, keep(t.Context(), folder, round{worked: true, unfinished: true}))
	if found, err := Describe(t.Context(), folder); err != nil || !found.LogKept || found.Room == nil || *found.Room != 0 {
		t.Errorf("want the log kept, and no room, got %+v: %v", found, err)
	}
}
