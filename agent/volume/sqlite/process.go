package sqlite

import (
	"maps"
	"os"
	"slices"
	"sync"
)

// connections of this process. Closing a file releases all locks that the process has on it, also those of a running backup. So a file with
// SQLite's locks is closed only after the last connection to its database. Until then, a closed handle leaves the file open for the next one.
var connections = &connectionSet{databases: map[string]*shared{}} //nolint:gochecknoglobals // Locks belong to the process.

// A connectionSet has what the connections to each database share, by its path.
type connectionSet struct {
	mutex     sync.Mutex
	databases map[string]*shared
}

type shared struct {
	connections int
	// spare files, which no handle uses now.
	spare []*os.File
	// observed files are open only for reading, by their paths.
	observed map[string]*os.File
	// excluding is locked by the handle that keeps readers out. Two such handles would wait for each other.
	excluding sync.Mutex
}

func (s *connectionSet) add(database string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.databases[database] == nil {
		s.databases[database] = &shared{observed: map[string]*os.File{}}
	}
	s.databases[database].connections++
}

func (s *connectionSet) remove(database string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	open := s.databases[database]
	if open == nil {
		return
	}
	if open.connections--; open.connections > 0 {
		return
	}
	for _, file := range slices.AppendSeq(open.spare, maps.Values(open.observed)) {
		_ = file.Close() // It has only locks.
	}
	delete(s.databases, database)
}

// borrow an open file of a database with a connection.
func (s *connectionSet) borrow(database, path string) (*os.File, error) {
	wanted, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	open := s.databases[database]
	for i, file := range open.spare {
		if found, err := file.Stat(); err == nil && os.SameFile(found, wanted) {
			open.spare = slices.Delete(open.spare, i, i+1)
			return file, nil
		}
	}
	return os.OpenFile(path, os.O_RDWR, 0)
}

// observe a file of a database with a connection. All callers share the file, and must not lock or close it.
func (s *connectionSet) observe(database, path string) (*os.File, error) {
	wanted, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	observed := s.databases[database].observed
	if file := observed[path]; file != nil {
		if found, err := file.Stat(); err != nil || os.SameFile(found, wanted) {
			return file, err
		}
	}
	// The garbage collector closes a file that was replaced, as soon as no caller uses it.
	file, err := os.Open(path)
	if err == nil {
		observed[path] = file
	}
	return file, err
}

// giveBack a file without locks, before the handle closes its connections. It can be nil.
func (s *connectionSet) giveBack(database string, file *os.File) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if file != nil {
		s.databases[database].spare = append(s.databases[database].spare, file)
	}
}

// exclude the other handles of a database from keeping readers out, until the returned function is called.
func (s *connectionSet) exclude(database string) (end func()) {
	s.mutex.Lock()
	open := s.databases[database]
	s.mutex.Unlock()
	open.excluding.Lock()
	return open.excluding.Unlock
}
