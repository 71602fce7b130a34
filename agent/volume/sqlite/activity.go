package sqlite

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// An Activity is what other processes are writing to a database at one moment.
type Activity struct {
	// Commits changes with each commit that has changed something.
	Commits uint32
	// Locked says that a transaction has the write lock. Holder is its process, or 0 if that is not visible from here.
	Locked bool
	Holder int
	// WAL also changes while a large transaction runs.
	WAL WALFile
}

// A layout says where a journal mode has its write lock and its counter of commits.
// https://sqlite.org/walformat.html and https://sqlite.org/fileformat.html describe both.
type layout struct {
	suffix        string
	lock, counter int64
}

// LookAt the database in a folder. It takes no lock and writes nothing, so it delays no request, and works on a full
// disk.
func LookAt(folder string) (Activity, error) {
	database, err := filepath.Abs(filepath.Join(folder, Database))
	if err != nil {
		return Activity{}, fmt.Errorf("cannot find the database: %w", err)
	}
	connections.add(database)
	defer connections.remove(database)
	// In WAL mode, the first file exists as long as any connection is open.
	for _, mode := range []layout{{suffix: "-shm", lock: 120, counter: 8}, {lock: pendingByte + 1, counter: 24}} {
		file, err := connections.observe(database, database+mode.suffix)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		found := Activity{WAL: StatWAL(folder)}
		if err == nil {
			err = mode.read(file, &found)
		}
		if err != nil {
			return Activity{}, fmt.Errorf("cannot read the write lock of the database: %w", err)
		}
		return found, nil
	}
	return Activity{}, nil
}

func (l layout) read(file *os.File, into *Activity) error {
	lock := unix.Flock_t{Type: unix.F_RDLCK, Whence: io.SeekStart, Start: l.lock, Len: 1}
	if err := unix.FcntlFlock(file.Fd(), unix.F_GETLK, &lock); err != nil {
		return os.NewSyscallError("fcntl", err)
	}
	if lock.Type != unix.F_UNLCK {
		into.Locked, into.Holder = true, max(0, int(lock.Pid))
	}
	var counter [4]byte
	if _, err := file.ReadAt(counter[:], l.counter); err != nil && !errors.Is(err, io.EOF) { // A new file is empty.
		return err
	}
	into.Commits = binary.NativeEndian.Uint32(counter[:])
	return nil
}
