package archive

import (
	"context"
	"fmt"
	"slices"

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
		if collection.Suspect != "" {
			draft.markSuspect(collection.Source, collection.Suspect)
		}
		if collection.Incomplete() {
			saved.Incomplete = append(saved.Incomplete, collection.Source.Short())
		}
	}
	saved.Report.Notes = draft.surveyEmptyDatabases()
	saved.Size, err = draft.Finish(saved.Incomplete)
	return saved, err
}

// markSuspect is needed because a collection can become suspect while it is written.
func (d *Draft) markSuspect(path transfer.Path, cause string) {
	for i, listed := range d.manifest.Collections {
		if listed.Path == path {
			d.manifest.Collections[i].Suspect = cause
		}
	}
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
