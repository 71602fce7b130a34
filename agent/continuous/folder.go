package continuous

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// A folder has files with whole steps. The name of a file is the number of its first step.
type folder string

// Each snapshot stores the list of a changed folder again, so new files have a small folder of their own.
const folderEarlier, folderRecent = "earlier", "recent"

// smallFile is the size below which files are joined. restic then saves their content a second time.
const smallFile = 1 << 20

func (f folder) path(parts ...string) string {
	return filepath.Join(append([]string{string(f)}, parts...)...)
}

func (f folder) reset() error {
	return errors.Join(os.RemoveAll(string(f)),
		os.MkdirAll(f.path(folderEarlier), 0o700), os.MkdirAll(f.path(folderRecent), 0o700))
}

// files in some of its folders, in their order. The decoder notices a missing one.
func (f folder) files(in ...string) (paths []string) {
	for _, name := range in {
		entries, _ := os.ReadDir(f.path(name))
		for _, entry := range entries {
			paths = append(paths, f.path(name, entry.Name()))
		}
	}
	return paths
}

func (f folder) open() *joinedFiles { return &joinedFiles{paths: f.files(folderEarlier, folderRecent)} }

func (f folder) recentSize() (size int64) {
	for _, path := range f.files(folderRecent) {
		if info, err := os.Stat(path); err == nil { // A join reports the error.
			size += info.Size()
		}
	}
	return size
}

// join the recent files, so that neither a step nor a restore gets slower with their number. After an error, discard
// the folder.
func (f folder) join() error {
	target := ""
	for _, path := range f.files(folderRecent) {
		info, err := os.Stat(path)
		switch {
		case err != nil:
		case info.Size() >= smallFile:
			target, err = "", os.Rename(path, f.path(folderEarlier, info.Name()))
		case target == "":
			target = f.path(folderEarlier, info.Name())
			err = os.Rename(path, target)
		default:
			err = moveToEnd(path, target)
		}
		if err != nil {
			return fmt.Errorf("cannot join the files of the steps: %w", err)
		}
	}
	return nil
}

func moveToEnd(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(to, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	return errors.Join(err, file.Close(), os.Remove(from))
}

// joinedFiles has one file open at a time.
type joinedFiles struct {
	paths []string
	file  *os.File
	// size of what was read.
	size int64
	// consumes says to delete each file at its end.
	consumes bool
}

func (j *joinedFiles) Read(into []byte) (count int, err error) {
	for ; len(j.paths) > 0; j.paths = j.paths[1:] {
		if j.file == nil {
			if j.file, err = os.Open(j.paths[0]); err != nil {
				return 0, err
			}
		}
		if count, err = j.file.Read(into); !errors.Is(err, io.EOF) {
			j.size += int64(count)
			return count, err
		}
		if j.close(); j.consumes {
			_ = os.Remove(j.paths[0]) // It only frees the space early.
		}
	}
	return 0, io.EOF
}

func (j *joinedFiles) close() {
	if j.file != nil {
		_ = j.file.Close() // It was only read.
		j.file = nil
	}
}
