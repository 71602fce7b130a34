// Package leftover finds the indexes of deleted collections. Chroma keeps them in memory until it stops, and leaves
// their folders, which prepare removes in the next Pod.
package leftover

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/sizing"
)

// Indexes of deleted collections. Memory and Size, which is on disk, are in bytes.
//
// Memory is an upper estimate: a folder does not show whether the running server has loaded it.
type Indexes struct{ Memory, Size int64 }

var segmentID = regexp.MustCompile(`^[-0-9a-f]{36}$`)

// Read the folders that no collection has. It opens no file of an index that is in use.
func Read(ctx context.Context, db sqlite.Reader) (Indexes, error) {
	// The folders come first, or the index of a collection that is created meanwhile would count.
	entries, err := os.ReadDir(db.Folder())
	if err != nil {
		return Indexes{}, fmt.Errorf("cannot list the indexes: %w", err)
	}
	inUse := map[string]bool{}
	// The segments of a deleted database stay in their table.
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		id := ""
		err := row.Scan(&id)
		inUse[id] = true
		return err
	}, `SELECT id FROM segments WHERE collection IN (SELECT id FROM collections)`); err != nil {
		return Indexes{}, err
	}
	var found Indexes
	for _, entry := range entries {
		if inUse[entry.Name()] || !segmentID.MatchString(entry.Name()) {
			continue
		}
		if index, isIndex := hnsw.Measure(filepath.Join(db.Folder(), entry.Name())); isIndex {
			found.Size += index.Size
			found.Memory += sizing.IndexMemory(1, index.Elements, max(0, index.Vectors-index.Elements*sizing.LinkMemory))
		}
	}
	return found, nil
}
