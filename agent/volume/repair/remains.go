package repair

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"uuid"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// HasRemains says whether a volume without data has indexes or the WAL of a lost database.
func HasRemains(folder string) bool {
	wal, err := os.Stat(filepath.Join(folder, sqlite.Database+"-wal"))
	return err == nil && wal.Size() > 0 || len(indexesIn(folder)) > 0
}

// KeepRemains moves the indexes, the journals and the database into a new folder lost-*. Unlike after KeepIndexes, the
// indexes never return: a restored database has their IDs, but not their writes.
func KeepRemains(folder string) error {
	aside := filepath.Join(folder, ofLostDatabase+uuid.New().String())
	if err := os.Mkdir(aside, 0o770); err != nil { //nolint:gosec // The next Pod can be another user of the group.
		return fmt.Errorf("cannot keep the files of a lost database: %w", err)
	}
	database := filepath.Join(folder, sqlite.Database)
	for _, path := range append(indexesIn(folder), database+"-wal", database+"-journal", database) {
		err := os.Rename(path, filepath.Join(aside, filepath.Base(path)))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("cannot keep the files of a lost database: %w", err)
		}
	}
	return nil
}

// indexesIn a folder, without the files of users that have such names.
func indexesIn(folder string) []string {
	found, _ := filepath.Glob(filepath.Join(folder, UUID+"*")) // The pattern is valid.
	return slices.DeleteFunc(found, func(path string) bool {
		_, isIndex := hnsw.LastWritten(path)
		return !isIndex
	})
}
