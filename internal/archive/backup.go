package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Saved is what Save has written.
type Saved struct {
	Report transfer.Report
	// Size of the records in bytes.
	Size int64
	// Incomplete names what the archive lacks.
	Incomplete []string
}

// Save all that a source has as an archive in an empty folder.
func Save(ctx context.Context, from transfer.Source, folder string, progress func(transfer.Progress)) (saved Saved, err error) {
	draft, err := Create(folder)
	if err != nil {
		return saved, err
	}
	plan, err := transfer.Compare(ctx, from, draft, transfer.Options{Progress: progress})
	if err != nil {
		return saved, err
	}
	if saved.Report, err = plan.Apply(ctx); err != nil {
		return saved, err
	}
	saved.Incomplete = slices.Clone(saved.Report.Gaps)
	for _, collection := range saved.Report.Collections {
		if collection.Incomplete() {
			saved.Incomplete = append(saved.Incomplete, collection.Source.Short())
		}
	}
	saved.Size, err = draft.Finish(saved.Incomplete)
	return saved, err
}

// ErrOtherData says that a target has data which a restore would mix with, or overwrite.
var ErrOtherData = errors.New("the target has other data, and a backup is never restored over existing data")

// Restore an archive. The target may have a part of it, like that of an interrupted restore, but nothing else.
func (a *Archive) Restore(ctx context.Context, to transfer.Target, progress func(transfer.Progress)) (transfer.Report, error) {
	if err := a.refuseOtherCollections(ctx, to); err != nil {
		return transfer.Report{}, err
	}
	plan, err := transfer.Compare(ctx, a, to, transfer.Options{Progress: progress})
	if err != nil {
		return transfer.Report{}, err
	}
	for _, found := range plan.Report().Collections {
		switch {
		case found.Incomplete() && found.Refusal == "": // Then it is unknown what the target has.
			return plan.Report(), fmt.Errorf("cannot compare the backup with the target: %s", strings.Join(plan.Report().Problems(), " "))
		case found.Different+found.Surplus > 0:
			return plan.Report(), fmt.Errorf("%w: %d records of %s are not those of the backup", ErrOtherData, found.Different+found.Surplus, found.Target.Short())
		}
	}
	if !plan.Losses().None() {
		return plan.Report(), fmt.Errorf("%w: a collection has other metadata", ErrOtherData)
	}
	return plan.Apply(ctx)
}

func (a *Archive) refuseOtherCollections(ctx context.Context, to transfer.Target) error {
	var selection transfer.Selection
	for _, database := range a.manifest.Databases {
		selection.Tenants = append(selection.Tenants, database.Tenant)
	}
	there, err := to.Catalog(ctx, selection)
	if err != nil {
		return fmt.Errorf("cannot list the target: %w", err)
	}
	for _, collection := range there.Collections {
		if _, saved := a.entries[collection.Path]; !saved {
			return fmt.Errorf("%w: the backup does not have its collection %s", ErrOtherData, collection.Short())
		}
	}
	return nil
}
