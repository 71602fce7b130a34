package repository

import (
	"cmp"
	"context"
	"io"
	"path/filepath"

	"github.com/function-chroma/function-chroma/internal/catalog"
)

// Prove reads one of all backups from the store without keeping it. It treats damage as a restore does.
func (r Repository) Prove(ctx context.Context, all catalog.Catalog, choice catalog.Choice) error {
	chosen, err := all.Choose(choice)
	if err != nil {
		return err
	}
	if chosen.Format == "" { // A user has made it.
		if err := r.findDatabase(ctx, chosen); err != nil {
			return err
		}
	}
	return r.Fetch(ctx, chosen, filepath.Join(r.Scratch, "proof"), func() error {
		if err := r.readNeeded(ctx, chosen.Snapshots()[0]); err != nil || chosen.Steps == nil {
			return err
		}
		return r.readSteps(ctx, choice, chosen.Steps.Snapshot)
	})
}

// readSteps follows a running continuous backup, which replaces the snapshot of its steps.
func (r Repository) readSteps(ctx context.Context, choice catalog.Choice, id string) (readErr error) {
	const attempts = 3
	for range attempts {
		readErr = r.Dump(ctx, id, io.Discard)
		if readErr == nil {
			return nil
		}
		now, err := r.Choose(ctx, choice)
		if err != nil || now.Steps == nil || now.Steps.Snapshot == id {
			return cmp.Or(err, readErr)
		}
		id = now.Steps.Snapshot
	}
	return readErr
}
