package repository

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/internal/catalog"
)

// A Saved collection, with the best snapshot that has it.
type Saved struct {
	Collection chromadb.Collection
	Snapshot   string
}

// An Unsearched snapshot can have more collections.
type Unsearched struct {
	Snapshot string
	// Cause is nil if the snapshot was beyond the limits of the search.
	Cause error
}

// search the backups before a chosen one for their collections. A failure must not stop the restore.
func (r Repository) search(
	ctx context.Context, all catalog.Catalog, chosen catalog.Backup,
) (saved []Saved, unsearched []Unsearched) {
	read, skipped := all.PlanSearch(chosen)
	seen := map[string]bool{}
	for _, s := range read {
		collections, err := r.collections(ctx, s)
		if err != nil {
			unsearched = append(unsearched, Unsearched{Snapshot: s.ID, Cause: err})
		}
		for i := range collections {
			if c := &collections[i]; !seen[c.ID] {
				seen[c.ID], saved = true, append(saved, Saved{Collection: *c, Snapshot: s.ID})
			}
		}
	}
	for _, s := range skipped {
		unsearched = append(unsearched, Unsearched{Snapshot: s.ID})
	}
	return saved, unsearched
}
