package sqlite

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// checkpointByte of the file chroma.sqlite3-shm is locked during each checkpoint of SQLite.
const checkpointByte = 121

var errCheckpoint = errors.New("cannot pause the checkpoints")

// PauseCheckpoints runs a function with SQLite's lock for checkpoints. It returns errCheckpoint if the server has the lock.
func (r *Running) PauseCheckpoints(write func() error) error {
	if err := r.openLocks(); errors.Is(err, fs.ErrNotExist) {
		return write() // The open connection would have created the file in WAL mode.
	} else if err != nil {
		return err
	}
	if err := r.lock(lockOpenFile, unix.F_WRLCK, checkpointByte, checkpointByte); err != nil {
		return fmt.Errorf("%w: %w", errCheckpoint, err)
	}
	return errors.Join(write(), r.lock(lockOpenFile, unix.F_UNLCK, checkpointByte, checkpointByte))
}

func (r *Running) openLocks() (err error) {
	if r.locks == nil {
		r.locks, err = r.openForLocks(filepath.Join(r.folder, Database+"-shm"))
	}
	return err
}

func (r *Running) openForLocks(path string) (*os.File, error) {
	file, err := connections.borrow(r.file, path)
	if err != nil {
		return nil, fmt.Errorf("cannot open the locks of the database: %w", err)
	}
	return file, nil
}

// lock bytes of chroma.sqlite3-shm.
func (r *Running) lock(command int, kind int16, first, last int64) error {
	return lockBytes(r.locks, command, kind, first, last)
}

// lockBytes of a file without waiting. Unlike SQLite's own locks, those of lockOpenFile also exclude the connections of this process.
func lockBytes(file *os.File, command int, kind int16, first, last int64) error {
	if err := unix.FcntlFlock(file.Fd(), command, &unix.Flock_t{Type: kind, Whence: io.SeekStart, Start: first, Len: last - first + 1}); err != nil {
		return fmt.Errorf("cannot change a lock of the database: %w", err)
	}
	return nil
}
