package sqlite

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"
)

// checkpointByte of the file chroma.sqlite3-shm is locked during each checkpoint of SQLite.
const checkpointByte = 121

var errCheckpoint = errors.New("cannot pause the checkpoints")

// PauseCheckpoints runs a function with SQLite's lock for checkpoints. It returns errCheckpoint if the server has the lock.
func (r *Running) PauseCheckpoints(write func() error) error {
	if r.locks == nil {
		file, err := os.OpenFile(filepath.Join(r.folder, Database+"-shm"), os.O_RDWR, 0)
		if errors.Is(err, fs.ErrNotExist) {
			return write() // The open connection would have created the file in WAL mode.
		}
		if err != nil {
			return fmt.Errorf("cannot open the locks of the database: %w", err)
		}
		r.locks = file
		connections.closeLater(r.file, file)
	}
	// Unlike SQLite's own locks, this kind also excludes the connections of this process.
	lock := func(kind int16) error {
		return unix.FcntlFlock(r.locks.Fd(), lockOpenFile, &unix.Flock_t{Type: kind, Whence: io.SeekStart, Start: checkpointByte, Len: 1})
	}
	if err := lock(unix.F_WRLCK); err != nil {
		return fmt.Errorf("%w: %w", errCheckpoint, err)
	}
	return errors.Join(write(), lock(unix.F_UNLCK))
}

// connections of this process. Closing a file releases all locks that the process has on it, also those of a running backup. So the file with
// SQLite's locks is closed only after the last connection to its database.
var connections = &connectionSet{count: map[string]int{}, files: map[string][]*os.File{}} //nolint:gochecknoglobals // Locks belong to the process.

// A connectionSet has, for the path of each database, the number of connections and the files that wait for their end.
type connectionSet struct {
	mutex sync.Mutex
	count map[string]int
	files map[string][]*os.File
}

func (s *connectionSet) add(database string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.count[database]++
}

func (s *connectionSet) closeLater(database string, file *os.File) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.files[database] = append(s.files[database], file)
}

func (s *connectionSet) remove(database string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.count[database]--; s.count[database] > 0 {
		return
	}
	for _, file := range s.files[database] {
		_ = file.Close() // Nothing was written to it.
	}
	delete(s.count, database)
	delete(s.files, database)
}
