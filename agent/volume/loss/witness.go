package loss

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// An identity tells one file from another. A new file can get the inode of a deleted one.
type identity struct {
	Inode uint64 `json:"inode"`
	// Born is 0 if the file system does not say.
	Born int64 `json:"born"`
}

func (i identity) isSame(other identity) bool {
	return i.Inode == other.Inode && (i.Born == other.Born || i.Born == 0 || other.Born == 0)
}

// identify the database. It is zero without one. The file stays closed, because closing it releases SQLite's locks.
func identify(folder string) (identity, error) {
	path, file := filepath.Join(folder, sqlite.Database), syscall.Stat_t{}
	err := syscall.Stat(path, &file)
	if errors.Is(err, fs.ErrNotExist) || err == nil && file.Size == 0 {
		return identity{}, nil
	}
	if err != nil {
		return identity{}, fmt.Errorf("cannot identify %s: %w", sqlite.Database, err)
	}
	return identity{Inode: file.Ino, Born: filesystem.BirthTime(path).UnixNano()}, nil
}

// A Memory is the beginning of the names of two files in the Pod. They outlast its containers and the volume's data.
type Memory string

func (m Memory) identityFile() string { return string(m) + ".database" }
func (m Memory) lossFile() string     { return string(m) + ".lost" }

// Begin with the database that the next server opens. Only a local disk has stable inodes, so no other is watched.
func (m Memory) Begin(folder string) error {
	forgetErr := errors.Join(os.RemoveAll(m.identityFile()), os.RemoveAll(m.lossFile()))
	disk, diskErr := filesystem.Read(folder)
	database, statErr := identify(folder)
	text, encodeErr := json.Marshal(database)
	if err := errors.Join(forgetErr, diskErr, statErr, encodeErr); err != nil || !disk.Local {
		return err
	}
	return os.WriteFile(m.identityFile(), text, 0o600)
}

// HasLoss says whether a container of the Pod has noted the loss.
func (m Memory) HasLoss() bool { return exists(m.lossFile()) }

// A Witness compares the database with the one from the start of the Pod. The zero Witness sees no loss.
type Witness struct {
	folder string
	memory Memory
	// original is zero if the Pod remembers none. Then nothing counts as a loss.
	original identity
	lost     atomic.Bool
}

// NewWitness continues with what earlier containers of the Pod have seen.
func NewWitness(folder string, memory Memory) *Witness {
	w := &Witness{folder: folder, memory: memory}
	text, err := os.ReadFile(memory.identityFile())
	if err == nil && json.Unmarshal(text, &w.original) == nil {
		w.lost.Store(memory.HasLoss())
	}
	return w
}

// SeesLoss says whether the database has ever been gone, empty or another file. An error of the disk is no loss.
func (w *Witness) SeesLoss() bool {
	if w.original == (identity{}) {
		return false
	}
	if present, err := identify(w.folder); err == nil && !present.isSame(w.original) {
		w.lost.Store(true)
	}
	return w.lost.Load()
}

// Note the loss in the Pod, and on the volume for the next Pod.
func (w *Witness) Note() error {
	return errors.Join(touch(w.memory.lossFile()), touch(filepath.Join(w.folder, markFile)))
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func touch(path string) error {
	if exists(path) {
		return nil
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		return fmt.Errorf("cannot note the loss of the database: %w", err)
	}
	return nil
}
