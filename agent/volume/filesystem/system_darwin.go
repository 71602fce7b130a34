package filesystem

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"
)

// Pods run on Linux. On macOS, users inspect a copy of a volume, and developers run the tests.

func isLocal(filesystem *unix.Statfs_t) bool { return filesystem.Flags&unix.MNT_LOCAL != 0 }

func preallocates(*unix.Statfs_t) bool { return false }

// Sync writes each file below a folder. macOS has no call that waits for the whole page cache of a disk.
func Sync(folder string) error {
	return filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() && !entry.Type().IsRegular() {
			return err
		}
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		return errors.Join(file.Sync(), file.Close())
	})
}

// Exchange the names of two files in one step. Some file systems, like NFS, cannot.
func Exchange(a, b string) error {
	return os.NewSyscallError("renamex_np", unix.RenamexNp(a, b, unix.RENAME_SWAP))
}

// BirthTime of a file. If the file system does not know it, it is the year 1970.
func BirthTime(path string) time.Time {
	file := unix.Stat_t{}
	_ = unix.Stat(path, &file)
	return time.Unix(file.Btim.Unix())
}

// NodeMemory in bytes.
func NodeMemory() (int64, error) {
	bytes, err := unix.SysctlUint64("hw.memsize")
	return int64(bytes), err //nolint:gosec,wrapcheck // No machine has 2^63 bytes. The caller adds the context.
}
