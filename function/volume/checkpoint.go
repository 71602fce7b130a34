package volume

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// checkpointByte of the file chroma.sqlite3-shm is locked during each checkpoint of SQLite.
const checkpointByte = 121

// longestCheckpoint for which a write waits. The agent tries again later.
const longestCheckpoint = 5 * time.Second

// besideServer writes to the database of a running server.
//
// Chroma's SQLite has the WAL-reset bug: it can lose pages if one connection commits while another one begins a checkpoint. So the write holds
// SQLite's lock for checkpoints. The server skips its checkpoints meanwhile, and so does this connection. Readers cannot cause the bug.
func (v *Volume) besideServer(ctx context.Context, write func() error) error {
	file, err := sharedMemory(v.folder)
	if errors.Is(err, fs.ErrNotExist) {
		return write() // The open connection would have created the file in WAL mode.
	}
	if err != nil {
		return fmt.Errorf("cannot pause the checkpoints: %w", err)
	}
	// Unlike SQLite's own locks, this kind also excludes the connections of this process.
	lock := func(kind int16) error {
		return unix.FcntlFlock(file.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: kind, Whence: io.SeekStart, Start: checkpointByte, Len: 1})
	}
	for deadline := time.Now().Add(longestCheckpoint); ; time.Sleep(5 * time.Millisecond) {
		err := lock(unix.F_WRLCK)
		if err == nil {
			return errors.Join(write(), lock(unix.F_UNLCK))
		}
		if !errors.Is(err, unix.EAGAIN) || ctx.Err() != nil || time.Now().After(deadline) {
			return fmt.Errorf("cannot pause the checkpoints: %w", err)
		}
	}
}

// sharedFiles stay open until SQLite has deleted them. Closing a file releases all locks that the process has on it, also those of a backup.
//
//nolint:gochecknoglobals // Locks of files belong to the process.
var sharedFiles struct {
	sync.Mutex

	open map[string]*os.File
}

// sharedMemory returns the open file with SQLite's locks.
func sharedMemory(folder string) (*os.File, error) {
	sharedFiles.Lock()
	defer sharedFiles.Unlock()
	path := filepath.Join(folder, Database+"-shm")
	now, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if file := sharedFiles.open[path]; file != nil {
		if before, err := file.Stat(); err != nil || os.SameFile(before, now) {
			return file, err
		}
		_ = file.Close() // Nothing was written to it.
	}
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if sharedFiles.open == nil {
		sharedFiles.open = map[string]*os.File{}
	}
	sharedFiles.open[path] = file
	return file, err
}
