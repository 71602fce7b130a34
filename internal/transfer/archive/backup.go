package archive

import (
	"cmp"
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

// A Surveyor is a source that can have data which a restore would refuse.
type Surveyor interface {
	// SurveyBackup also takes a collection without a name, which stands for an empty database.
	SurveyBackup(collection transfer.Collection) transfer.Survey
}

// Save all that a source has as an archive in an empty folder.
func Save(ctx context.Context, from transfer.Source, folder string, progress func(transfer.Progress)) (saved Saved, err error) {
	draft, err := Create(folder)
	if err != nil {
		return saved, err
	}
	draft.surveyor, _ = from.(Surveyor)
	plan, err := transfer.Compare(ctx, from, draft, transfer.Options{Progress: progress})
	if err != nil {
		return saved, err
	}
	if saved.Report, err = plan.Apply(ctx); err != nil {
		return saved, err
	}
	saved.Incomplete = slices.Clone(saved.Report.Gaps)
	for i, collection := range saved.Report.Collections {
		saved.Report.Collections[i].Warnings = slices.Concat(collection.Warnings, draft.warnings[collection.Source])
		if collection.Incomplete() {
			saved.Incomplete = append(saved.Incomplete, collection.Source.Short())
		}
	}
	saved.Report.Notes = draft.surveyEmptyDatabases()
	saved.Size, err = draft.Finish(saved.Incomplete)
	return saved, err
}

func (d *Draft) surveyEmptyDatabases() (warnings []string) {
	for _, database := range d.manifest.Databases {
		inside := func(e entry) bool { return e.Tenant == database.Tenant && e.Database == database.Name }
		if d.surveyor == nil || slices.ContainsFunc(d.manifest.Collections, inside) {
			continue
		}
		path := transfer.Path{Tenant: database.Tenant, Database: database.Name}
		for _, warning := range d.surveyor.SurveyBackup(transfer.Collection{Path: path}).Warnings() {
			warnings = append(warnings, fmt.Sprintf("%q: %s", database.Tenant+"/"+database.Name, warning))
		}
	}
	return warnings
}

// ErrOtherData says that a target has data which a restore would mix with, or overwrite.
var ErrOtherData = errors.New("the target has other data, and a backup is never restored over existing data")

// Restore writes all that the target can hold. The target may have a part of the archive, like that of an interrupted
// restore, but nothing else. If the options choose a part, only its collections must be free of other data.
func (a *Archive) Restore(ctx context.Context, to transfer.Target, options transfer.Options) (transfer.Report, error) {
	if options.Selection.All() {
		if err := a.refuseOtherCollections(ctx, to, options.Rename); err != nil {
			return transfer.Report{}, err
		}
	}
	options.Partial = true
	plan, err := transfer.Compare(ctx, a, to, options)
	if err != nil {
		return transfer.Report{}, err
	}
	for _, found := range plan.Report().Collections {
		switch {
		case found.New:
		case found.Refusal != "": // Then the collection in the target is not from this backup.
			return plan.Report(), transfer.ErrRefused
		case found.Error != "": // Then it is unknown what the target has.
			return plan.Report(), fmt.Errorf("cannot compare the backup with the target: %s", strings.Join(plan.Report().Problems(), " "))
		case found.Different+found.Surplus > 0:
			return plan.Report(), fmt.Errorf("%w: %d records of %s are not those of the backup", ErrOtherData, found.Different+found.Surplus, found.Target.Short())
		}
	}
	if !plan.Losses().None() {
		var names []string
		for _, found := range plan.Report().Collections {
			if found.OtherMetadata {
				names = append(names, found.Target.Short())
			}
		}
		return plan.Report(), fmt.Errorf("%w: the metadata of %s differs", ErrOtherData, transfer.Quoted(names, len(names)))
	}
	return plan.Apply(ctx)
}

func (a *Archive) refuseOtherCollections(ctx context.Context, to transfer.Target, rename transfer.Path) error {
	var selection transfer.Selection
	for _, database := range a.manifest.Databases {
		selection.Tenants = append(selection.Tenants, cmp.Or(rename.Tenant, database.Tenant))
	}
	saved := map[transfer.Path]bool{}
	for path := range a.entries {
		saved[rename.ApplyTo(path)] = true
	}
	there, err := to.Catalog(ctx, selection)
	if err != nil {
		return fmt.Errorf("cannot list the target: %w", err)
	}
	for _, collection := range there.Collections {
		if !saved[collection.Path] {
			return fmt.Errorf("%w: the backup does not have its collection %s", ErrOtherData, collection.Short())
		}
	}
	return nil
}
