package volume

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"uuid"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// WhyUnwritable says why no server can write to a folder. Empty: one can, or the cause is another.
func WhyUnwritable(folder string) v1alpha1.Unwritable {
	// The agent replaces its own file, so it only needs to read it.
	err := errors.Join(unix.Access(folder, unix.W_OK|unix.X_OK), unix.Access(filepath.Join(folder, state.File), unix.R_OK))
	entries, _ := os.ReadDir(folder) // The error of the folder is known already.
	for _, entry := range entries {
		_, parseErr := uuid.Parse(entry.Name())
		if isIndex := parseErr == nil; isIndex || strings.HasPrefix(entry.Name(), sqlite.Database) {
			if refusal := unix.Access(filepath.Join(folder, entry.Name()), unix.W_OK); refusal != nil {
				err = errors.Join(err, refusal)
				break
			}
		}
	}
	switch {
	case errors.Is(err, unix.EROFS), HasTurnedReadOnly(folder):
		return v1alpha1.VolumeReadOnly
	case errors.Is(err, fs.ErrPermission):
		return v1alpha1.VolumeOfOtherUser
	}
	return ""
}

// HasTurnedReadOnly says whether the file system at a mount point refuses all writes. That also works in a container
// whose own mount is read-only.
func HasTurnedReadOnly(mountPoint string) bool {
	mounts, _ := procfs.GetMounts() // Other systems than Linux have none.
	return isReadOnly(mounts, mountPoint)
}

func isReadOnly(mounts []*procfs.MountInfo, mountPoint string) bool {
	for _, mount := range slices.Backward(mounts) {
		if mount.MountPoint == mountPoint {
			_, isReadOnly := mount.SuperOptions["ro"]
			_, hasFailed := mount.SuperOptions["emergency_ro"] // ext4 has this instead, from Linux 6.15 on.
			return isReadOnly || hasFailed
		}
	}
	return false
}
