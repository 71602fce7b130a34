package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
)

// A Plan is what a copy has to do.
type Plan struct {
	from    Source
	to      Target
	options Options
	catalog Catalog
	// databases that the target lacks.
	databases []Database
	tasks     []*task
	applied   bool
}

// ErrSelection says that the selection or the new names do not fit the source.
var ErrSelection = errors.New("cannot select")

// ErrRefused says that the target cannot hold a collection. The report says why.
var ErrRefused = errors.New("the target cannot hold all collections, so nothing was written")

// Compare a source with a target, without a write.
func Compare(ctx context.Context, from Source, to Target, options Options) (*Plan, error) {
	catalog, err := from.Catalog(ctx, options.Selection)
	if err != nil {
		return nil, fmt.Errorf("cannot list the source: %w", err)
	}
	if err := cmp.Or(unknownName(options.Selection, catalog), collision(catalog.Collections, options.Rename)); err != nil {
		return nil, err
	}
	p := &Plan{from: from, to: to, options: options, catalog: catalog, databases: wantedDatabases(catalog, options)}
	var selection Selection
	for _, database := range p.databases {
		selection.Tenants = append(selection.Tenants, database.Tenant)
		selection.Databases = append(selection.Databases, database.Name)
	}
	there, err := to.Catalog(ctx, Selection{Tenants: distinct(selection.Tenants), Databases: distinct(selection.Databases)})
	if err != nil {
		return nil, fmt.Errorf("cannot list the target: %w", err)
	}
	if len(there.Gaps) > 0 {
		return nil, fmt.Errorf("cannot list the target: it lacks %s", there.Gaps[0])
	}
	p.databases = slices.DeleteFunc(p.databases, func(d Database) bool { return slices.Contains(there.Databases, d) })
	existing := map[Path]*Collection{}
	for i, collection := range there.Collections {
		existing[collection.Path] = &there.Collections[i]
	}
	for _, collection := range catalog.Collections {
		t := newTask(collection, existing[options.Rename.applyTo(collection.Path)], options)
		err := t.compare(ctx, from, to)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if !errors.Is(err, ErrGone) || len(options.Selection.Collections) > 0 {
			t.end(err)
			p.tasks = append(p.tasks, t)
		}
	}
	return p, nil
}

// Apply the plan once. The report is also valid with an error. A failed collection is no error, and stops no other.
func (p *Plan) Apply(ctx context.Context) (Report, error) {
	if p.Report().Refused() {
		return p.Report(), ErrRefused
	}
	p.applied = true
	err := p.apply(ctx)
	for _, t := range p.tasks {
		if !t.finished && t.report.Error == "" {
			t.end(errors.New("the copy ended before this collection"))
		}
	}
	return p.Report(), err
}

func (p *Plan) apply(ctx context.Context) error {
	for _, database := range p.databases {
		if err := p.to.CreateDatabase(ctx, database); err != nil {
			return fmt.Errorf("cannot create the database %s/%s in the target: %w", database.Tenant, database.Name, err)
		}
	}
	for _, t := range p.tasks {
		if t.report.Error != "" {
			continue
		}
		err := t.apply(ctx, p.from, p.to)
		if t.finished = true; errors.Is(err, ErrGone) && len(p.options.Selection.Collections) == 0 {
			t.report.Changes = append(t.report.Changes, "It was deleted in the source during the copy.")
		} else {
			t.end(err)
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return nil
}

// Report returns what is known so far.
func (p *Plan) Report() Report {
	report := Report{
		Tenants: []string{}, AllTenants: p.catalog.AllTenants, Gaps: p.catalog.Gaps, Collections: []CollectionReport{},
		Applied: p.applied,
	}
	for _, database := range p.catalog.Databases {
		report.Tenants = append(report.Tenants, database.Tenant)
	}
	report.Tenants = slices.Compact(report.Tenants)
	for _, t := range p.tasks {
		report.Collections = append(report.Collections, t.report)
	}
	return report
}

// Losses of the target if the plan is applied.
func (p *Plan) Losses() (sum Losses) {
	for _, t := range p.tasks {
		if t.report.Error != "" {
			continue
		}
		sum.Overwritten += len(t.different)
		sum.Deleted += len(t.surplus)
		if t.overwritesMetadata() {
			sum.Metadata++
		}
	}
	return sum
}

// applyTo returns the path in the target.
func (p Path) applyTo(source Path) Path {
	return Path{
		Tenant: cmp.Or(p.Tenant, source.Tenant), Database: cmp.Or(p.Database, source.Database), Name: cmp.Or(p.Name, source.Name),
	}
}

// wantedDatabases in the target. Empty ones are left out if the user has chosen collections.
func wantedDatabases(catalog Catalog, options Options) (all []Database) {
	for _, database := range catalog.Databases {
		used := func(c Collection) bool { return c.Tenant == database.Tenant && c.Database == database.Name }
		path := options.Rename.applyTo(Path{Tenant: database.Tenant, Database: database.Name})
		wanted := Database{Tenant: path.Tenant, Name: path.Database}
		if !slices.Contains(all, wanted) && (len(options.Selection.Collections) == 0 || slices.ContainsFunc(catalog.Collections, used)) {
			all = append(all, wanted)
		}
	}
	return all
}

// unknownName returns an error for a chosen name that the source does not have. A typing error must not look like success.
func unknownName(selection Selection, catalog Catalog) error {
	var found Selection
	for _, database := range catalog.Databases {
		found.Tenants, found.Databases = append(found.Tenants, database.Tenant), append(found.Databases, database.Name)
	}
	for _, collection := range catalog.Collections {
		found.Collections = append(found.Collections, collection.Name)
	}
	where := map[string]string{"database": " in the chosen tenants", "collection": " in the chosen tenants and databases"}
	first := func(kind string, wanted, found []string) error {
		for _, name := range wanted {
			if !slices.Contains(found, name) {
				return fmt.Errorf("%w the %s %q: the source has none with this name%s", ErrSelection, kind, name, where[kind])
			}
		}
		return nil
	}
	return cmp.Or(first("database", selection.Databases, found.Databases), first("tenant", selection.Tenants, found.Tenants),
		first("collection", selection.Collections, found.Collections))
}

// collision returns an error if two collections would become one.
func collision(collections []Collection, rename Path) error {
	sources := map[Path]Path{}
	for _, collection := range collections {
		target := rename.applyTo(collection.Path)
		if other, taken := sources[target]; taken {
			return fmt.Errorf("%w both %s and %s: each would become %s. Choose one of them", ErrSelection, other, collection.Path, target)
		}
		sources[target] = collection.Path
	}
	return nil
}

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
