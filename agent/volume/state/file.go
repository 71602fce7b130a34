package state

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
)

// File is the file beside the database that stores the state.
const File = "function-chroma.json"

// stored is the form of the file.
type stored struct {
	State
	storedLog
}

// Encode the state as the text of its file.
func (s State) Encode() ([]byte, error) {
	if !s.Log.HasHistory() {
		s.Lineage = ""
	}
	text, err := json.Marshal(stored{State: s, storedLog: s.Log.stored()})
	if err != nil {
		return nil, fmt.Errorf("cannot encode the state: %w", err)
	}
	return text, nil
}

// Read the state of a volume. Without a readable file, it vouches for nothing.
func Read(folder string) (State, error) {
	text, err := readWhole(filepath.Join(folder, File))
	if errors.Is(err, fs.ErrNotExist) {
		return State{}, nil
	}
	if err != nil {
		return State{}, fmt.Errorf("cannot read %s: %w", File, err)
	}
	s := stored{}
	// After a power failure the file can be old or empty. Then everything is checked.
	if json.Unmarshal(text, &s) != nil {
		return State{}, nil
	}
	s.State.Log = s.log()
	return s.State, nil
}

// Write replaces the file, and syncs it before the server starts.
func Write(folder string, s State) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("cannot write %s: %w", File, err)
		}
	}()
	text, err := s.Encode()
	if err != nil {
		return err
	}
	path := filepath.Join(folder, File)
	file, err := os.OpenFile(path+".new", os.O_WRONLY, 0)
	isReserved := err == nil
	if errors.Is(err, fs.ErrPermission) { // The reserve can be from a Pod with another user.
		_ = os.Remove(path + ".new")
	}
	if !isReserved {
		file, err = os.Create(path + ".new")
	}
	if err != nil {
		return err
	}
	if isReserved {
		_ = unix.Flock(int(file.Fd()), unix.LOCK_EX) // See readWhole.
	}
	_, err = file.Write(text)
	if err := errors.Join(err, file.Truncate(int64(len(text))), file.Sync(), file.Close()); err != nil {
		return err
	}
	// The old file becomes the reserve. If it were deleted, another writer could take its space.
	if !isReserved || filesystem.Exchange(path+".new", path) != nil {
		if err := os.Rename(path+".new", path); err != nil {
			return err
		}
	}
	names, err := os.Open(folder)
	if err != nil {
		return err
	}
	return errors.Join(names.Sync(), names.Close())
}

// readWhole locks the file, because it can become the reserve meanwhile, which Write overwrites. A file system
// without locks is still read.
func readWhole(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	_ = unix.Flock(int(file.Fd()), unix.LOCK_SH)
	text, err := io.ReadAll(file)
	return text, errors.Join(err, file.Close())
}

// Reserve space for all later calls of Write, so that a volume without a free byte can still be noted as full.
// The lock is the one that callers of Write hold.
func Reserve(folder string, lock sync.Locker) error {
	path := filepath.Join(folder, File)
	if hasReserve(path) {
		return nil
	}
	lock.Lock()
	defer lock.Unlock()
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return os.WriteFile(path+".new", text, 0o666) //nolint:gosec // It becomes the file.
}

func hasReserve(path string) bool {
	reserve, err := os.Stat(path + ".new")
	return err == nil && reserve.Size() > 0
}

// Update the file of a volume.
func Update(folder string, change func(*State)) error {
	s, err := Read(folder)
	if err != nil {
		return err
	}
	change(&s)
	return Write(folder, s)
}

// Announce an event before it happens, and write the file if the state changes. After an interruption, the file must not vouch for more than
// the log has.
func (s *State) Announce(folder string, event Event) error {
	next := s.Log.After(event)
	if next == s.Log {
		return nil
	}
	if s.Log = next; !next.HasHistory() {
		s.Lineage = ""
	}
	return Write(folder, *s)
}
