package filesystem

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// zfsMagic is the type of a ZFS file system. Linux does not define it.
const zfsMagic = 0x2fc12fc1

func isLocal(filesystem *unix.Statfs_t) bool {
	switch filesystem.Type {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, zfsMagic, unix.TMPFS_MAGIC, unix.OVERLAYFS_SUPER_MAGIC:
		return true
	}
	return false
}

func preallocates(filesystem *unix.Statfs_t) bool { return filesystem.Type == unix.XFS_SUPER_MAGIC }

// Sync writes the page cache of the disk with a folder.
func Sync(folder string) error {
	file, err := os.Open(folder)
	if err != nil {
		return err
	}
	return errors.Join(unix.Syncfs(int(file.Fd())), file.Close())
}

// Exchange the names of two files in one step. Some file systems, like NFS, cannot.
func Exchange(a, b string) error {
	return os.NewSyscallError("renameat2", unix.Renameat2(unix.AT_FDCWD, a, unix.AT_FDCWD, b, unix.RENAME_EXCHANGE))
}

// BirthTime of a file. If the file system does not know it, it is the year 1970.
func BirthTime(path string) time.Time {
	file := unix.Statx_t{}
	_ = unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_BTIME, &file)
	return time.Unix(file.Btime.Sec, int64(file.Btime.Nsec))
}

// NodeMemory in bytes.
func NodeMemory() (int64, error) {
	node := unix.Sysinfo_t{}
	err := unix.Sysinfo(&node)
	return int64(node.Totalram) * int64(node.Unit), err //nolint:gosec,wrapcheck // No node has 2^63 bytes. The caller adds the context.
}
