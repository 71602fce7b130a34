package volume_test

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// mountSmall mounts 32 MB on a folder, until the test ends.
func mountSmall(t *testing.T, folder string) {
	t.Helper()
	if os.Getuid() != 0 {
		skip.CannotRunf(t, "needs root to mount a small file system")
	}
	must(t, unix.Mount("tmpfs", folder, "tmpfs", 0, "size=32m"))
	t.Cleanup(func() { must(t, unix.Unmount(folder, unix.MNT_DETACH)) })
}
