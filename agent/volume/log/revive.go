package log

import (
	"context"
	"fmt"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// revive deleted collections without their records, and return all collections.
func revive(ctx context.Context, db sqlite.Writer, gone deleted.Found) ([]chromadb.Collection, error) {
	for _, id := range gone.Later {
		if err := chromadb.ForgetFork(ctx, db, id); err != nil {
			return nil, err
		}
	}
	kept := gone.Kept
	for i := range kept {
		if err := deleted.Revive(ctx, db, kept[i].ID); err != nil {
			return nil, fmt.Errorf("cannot restore the deleted collection %q: %w", kept[i].Name, err)
		}
	}
	all, err := chromadb.Collections(ctx, db)
	for i := range all {
		if k := indexOf(kept, all[i].ID); k >= 0 {
			all[i].Name = kept[k].Name
		}
	}
	return all, err
}

// nameRevived collections, after the later ones have left.
func nameRevived(ctx context.Context, db sqlite.Writer, kept []chromadb.Collection, done *Rewound) error {
	for k := range kept {
		if i := indexOf(done.Collections, kept[k].ID); i >= 0 {
			if err := deleted.Name(ctx, db, &done.Collections[i]); err != nil {
				return err
			}
			done.Revived = append(done.Revived, done.Collections[i])
		}
	}
	return nil
}

func indexOf(all []chromadb.Collection, id string) int {
	return slices.IndexFunc(all, func(c chromadb.Collection) bool { return c.ID == id })
}
