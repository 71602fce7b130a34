package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/function-chroma/function-chroma/function/volume/hnsw"
)

// ErrIncompleteLog says that the index cannot be built again from the log.
var ErrIncompleteLog = errors.New("the log does not have all records")

// DeleteIndex of a collection. The server builds it again from the log at the next request to the collection.
func (v *Volume) DeleteIndex(c *Check) error {
	if !c.Rebuildable() {
		return fmt.Errorf("cannot delete the index of %q: %w", c.Name, ErrIncompleteLog)
	}
	folder := v.indexFolder(&c.Collection)
	// A server must not find half of the files, so the folder gets another name first.
	if err := os.Rename(folder, folder+hnsw.Temporary); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot delete the index of %q: %w", c.Name, err)
	}
	return os.RemoveAll(folder + hnsw.Temporary)
}

const (
	// uuid is the pattern of the folders of indexes.
	uuid = "????????-????-????-????-????????????"
	// ofLostDatabase precedes the name of an index whose database was lost.
	ofLostDatabase = "lost-"
)

// keepIndexes of a lost database, because only they have its vectors. Under their own names, clean would remove them.
func keepIndexes(folder string) error {
	found, err := filepath.Glob(filepath.Join(folder, uuid+"*"))
	for _, index := range found {
		err = errors.Join(err, os.Rename(index, filepath.Join(folder, ofLostDatabase+filepath.Base(index))))
	}
	if err != nil {
		return fmt.Errorf("cannot keep the indexes of a lost database: %w", err)
	}
	return nil
}

// clean removes what an interrupted repair has left, and the indexes of deleted collections. Chroma does not always delete them.
func (v *Volume) clean(ctx context.Context) error {
	segments := map[string]bool{}
	// The segments of a deleted database stay in their table.
	if err := v.each(ctx, func(row scanner) error {
		id := ""
		err := row.Scan(&id)
		segments[id] = true
		return err
	}, `SELECT id FROM segments WHERE collection IN (SELECT id FROM collections)`); err != nil {
		return err
	}
	entries, err := os.ReadDir(v.folder)
	own := regexp.MustCompile(`^(` + ofLostDatabase + `)?([-0-9a-f]{36})(|\.damaged(-\d+)?|\.attempt|\.salvaged|(\.salvaged)?(\.old)?\.tmp)$`)
	for _, entry := range entries {
		parts := own.FindStringSubmatch(entry.Name())
		if parts == nil {
			continue // A user has put it there.
		}
		path, lost, id, suffix := filepath.Join(v.folder, entry.Name()), parts[1] != "", parts[2], parts[3]
		switch index := filepath.Join(v.folder, id); {
		case lost && segments[id]: // The lost database is back.
			if _, missing := os.Stat(index + suffix); errors.Is(missing, fs.ErrNotExist) {
				err = errors.Join(err, os.Rename(path, index+suffix))
			}
		case lost:
		case !segments[id], strings.HasPrefix(suffix, salvaged):
			err = errors.Join(err, os.RemoveAll(path))
		case strings.HasSuffix(suffix, hnsw.Temporary):
			err = errors.Join(err, hnsw.Clean(index))
		}
	}
	if err != nil {
		return fmt.Errorf("cannot remove an old index: %w", err)
	}
	return nil
}
