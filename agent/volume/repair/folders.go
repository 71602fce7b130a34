package repair

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// ErrIncompleteLog says that the index cannot be built again from the log.
var ErrIncompleteLog = errors.New("the log does not have all records")

// DeleteIndex of a collection. The server builds it again from the log at the next request to the collection.
func DeleteIndex(db sqlite.Reader, c *Check) error {
	if !c.Rebuildable() {
		return fmt.Errorf("cannot delete the index of %q: %w", c.Name, ErrIncompleteLog)
	}
	folder := chromadb.IndexFolder(db, &c.Collection)
	// A server must not find half of the files, so the folder gets another name first.
	if err := os.Rename(folder, folder+hnsw.Temporary); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot delete the index of %q: %w", c.Name, err)
	}
	return hnsw.Remove(folder + hnsw.Temporary)
}

// ForgetIndex of a collection: its files, and then its position.
func ForgetIndex(ctx context.Context, db sqlite.Writer, c *Check) error {
	if err := errors.Join(DeleteIndex(db, c), filesystem.Sync(db.Folder())); err != nil {
		return err
	}
	return chromadb.SetPosition(ctx, db, c.VectorSegment, 0)
}

const (
	// UUID is the pattern of the folders of indexes.
	UUID = "????????-????-????-????-????????????"
	// ofLostDatabase precedes the name of an index whose database was lost.
	ofLostDatabase = "lost-"
)

// indexNames are the names that Chroma and this package give to the folders of indexes.
var indexNames = regexp.MustCompile(`^(` + ofLostDatabase + `)?([-0-9a-f]{36})(|\.damaged(-\d+)?|\.attempt|\.partial|(\.partial)?(\.old)?\.tmp)$`)

// An indexName is the name of a folder with an index.
type indexName struct {
	lost            bool
	segment, suffix string
}

func parseIndexName(name string) (_ indexName, own bool) {
	parts := indexNames.FindStringSubmatch(name)
	if parts == nil {
		return indexName{}, false
	}
	return indexName{lost: parts[1] != "", segment: parts[2], suffix: parts[3]}, true
}

func (n indexName) aside() bool { return strings.HasPrefix(n.suffix, ".damaged") }

// keepUnread renames an index whose IDs can lead to the vectors of other records. The new name does not match indexNames, so the agent
// neither reads nor removes it.
func keepUnread(folder string) error {
	for i := 1; ; i++ {
		if err := os.Rename(folder, fmt.Sprintf("%s.foreign-%d", folder, i)); !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
}

// KeepIndexes of a lost database, because only they have its vectors. Under their own names, clean would remove them.
func KeepIndexes(folder string) error {
	var err error
	for _, index := range indexesIn(folder) {
		err = errors.Join(err, os.Rename(index, filepath.Join(folder, ofLostDatabase+filepath.Base(index))))
	}
	if err != nil {
		return fmt.Errorf("cannot keep the indexes of a lost database: %w", err)
	}
	return nil
}

// Clean removes what an interrupted repair has left, and the indexes of deleted collections. Chroma does not always delete them.
func Clean(ctx context.Context, db sqlite.Reader) error {
	// A damaged table could hide a collection.
	if err := sqlite.CheckTables(ctx, db, []string{"collections", "segments"}, nil); err != nil {
		return err
	}
	inUse := map[string]bool{}
	// The segments of a deleted database stay in their table.
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		id, used := "", false
		err := row.Scan(&id, &used)
		inUse[id] = used
		return err
	}, `SELECT id, coalesce(collection IN (SELECT id FROM collections), false) FROM segments`); err != nil {
		return err
	}
	entries, err := os.ReadDir(db.Folder())
	err = errors.Join(err, os.RemoveAll(filepath.Join(db.Folder(), FileShrunk)), os.RemoveAll(filepath.Join(db.Folder(), FileShrunk+"-journal")))
	for _, entry := range entries {
		name, own := parseIndexName(entry.Name())
		if !own {
			continue // A user has put it there.
		}
		path, lost, id, suffix := filepath.Join(db.Folder(), entry.Name()), name.lost, name.segment, name.suffix
		index := filepath.Join(db.Folder(), id)
		switch used, listed := inUse[id]; {
		case lost && used: // The lost database is back.
			if _, missing := os.Stat(index + suffix); errors.Is(missing, fs.ErrNotExist) {
				err = errors.Join(err, os.Rename(path, index+suffix))
			}
		case lost:
		case strings.HasPrefix(suffix, partial), !used && suffix == Attempted:
			err = errors.Join(err, os.RemoveAll(path))
		case !used:
			err = errors.Join(err, removeUnused(db, path, listed))
		case strings.HasSuffix(suffix, hnsw.Temporary):
			err = errors.Join(err, hnsw.Clean(index))
		}
	}
	if err != nil {
		return fmt.Errorf("cannot remove an old index: %w", err)
	}
	return nil
}

// removeUnused removes an index that no collection has, and nothing else. If the index is older than the file of a database that does not list
// it, the index can belong to a lost database: Chroma creates a new one without a warning.
func removeUnused(db sqlite.Reader, path string, listed bool) error {
	written, isIndex := hnsw.LastWritten(path)
	if !isIndex {
		return nil
	}
	if listed || !written.Before(filesystem.BirthTime(filepath.Join(db.Folder(), sqlite.Database))) {
		return os.RemoveAll(path)
	}
	if err := os.Rename(path, filepath.Join(db.Folder(), ofLostDatabase+filepath.Base(path))); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// TouchIndexes after a copy has replaced the file of the database. Otherwise removeUnused would take them for those of a lost database.
func TouchIndexes(ctx context.Context, db sqlite.Reader, except []chromadb.Collection) error {
	collections, err := chromadb.Positions(ctx, db)
	for i := range collections {
		if !slices.ContainsFunc(except, func(c chromadb.Collection) bool { return c.ID == collections[i].ID }) {
			err = errors.Join(err, hnsw.Touch(chromadb.IndexFolder(db, &collections[i])))
		}
	}
	return err
}

// AsideFolders returns the names of the indexes that were set aside or belong to a lost database.
func AsideFolders(folder string) (names []string) {
	entries, _ := os.ReadDir(folder) // The database in it could be opened.
	for _, entry := range entries {
		if name, own := parseIndexName(entry.Name()); own && (name.lost || name.aside()) {
			names = append(names, entry.Name())
		}
	}
	return names
}

// FileShrunk is the copy of the database without its free pages, until it replaces the database.
const FileShrunk = sqlite.Database + ".compact"
