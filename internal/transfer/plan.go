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
	// refusals are about the databases without a collection.
	refusals []string
	tasks    []*task
	// dropped has the collections that clients have deleted since the listing, and late those that they have created.
	dropped []Path
	late    []string
	applied bool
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
	// What the source cannot list would look like surplus.
	options.Delete = options.Delete && len(catalog.Gaps) == 0
	p := &Plan{from: from, to: to, options: options, catalog: catalog, databases: desiredDatabases(catalog, options)}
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
		p.tasks = append(p.tasks, newTask(collection, existing[options.Rename.ApplyTo(collection.Path)], options))
	}
	if err := p.refuseDatabases(ctx); err != nil {
		return nil, fmt.Errorf("cannot ask the target: %w", err)
	}
	var compared []*task
	for _, t := range p.tasks {
		err := t.compare(ctx, from, to)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if !p.drop(t, err) {
			t.end(err)
			compared = append(compared, t)
		}
	}
	p.tasks = compared
	return p, nil
}

// drop notes and says whether a client has deleted a collection that the user has not named.
func (p *Plan) drop(t *task, err error) bool {
	if !errors.Is(err, ErrGone) || len(p.options.Selection.Collections) > 0 {
		return false
	}
	p.dropped = append(p.dropped, t.source.Path)
	return true
}

// findLate lists the source again. A collection that exists before and after the copy must not be missing silently.
func (p *Plan) findLate(ctx context.Context, source Relister) {
	now, err := source.Relist(ctx, p.options.Selection)
	if err != nil && len(p.dropped) > 0 {
		p.catalog.Gaps = append(p.catalog.Gaps, fmt.Sprintf("%s, which may exist again (%v)", p.dropped[0].Short(), err))
	}
	listed := map[Path]bool{}
	for _, collection := range p.catalog.Collections {
		listed[collection.Path] = true
	}
	for _, collection := range now.Collections {
		if slices.Contains(p.dropped, collection.Path) {
			p.catalog.Gaps = append(p.catalog.Gaps, collection.Short()+", which a client has deleted and created again")
		} else if !listed[collection.Path] {
			p.late = append(p.late, collection.Short())
		}
	}
}

// refuseDatabases takes the databases out of the plan that the target cannot create, and refuses their collections.
func (p *Plan) refuseDatabases(ctx context.Context) error {
	checker, checks := p.to.(NameChecker)
	if !checks {
		return nil
	}
	var accepted []Database
	for _, database := range p.databases {
		refusal, err := checker.RefuseDatabase(ctx, database)
		if err != nil {
			return err
		}
		if refusal == "" {
			accepted = append(accepted, database)
			continue
		}
		empty := true
		for _, t := range p.tasks {
			if t.found.Target.Tenant == database.Tenant && t.found.Target.Database == database.Name {
				t.found.Refusal, empty = refusal, false
			}
		}
		if empty {
			p.refusals = append(p.refusals, refusal)
		}
	}
	p.databases = accepted
	return nil
}

// Refusal returns ErrRefused if Apply would.
func (p *Plan) Refusal() error {
	fits := slices.ContainsFunc(p.tasks, func(t *task) bool { return t.found.Refusal == "" })
	if p.Report().Refused() && !(p.options.Partial && fits) {
		return ErrRefused
	}
	return nil
}

// Apply the plan once. The report is also valid with an error. A failed collection is no error, and stops no other.
func (p *Plan) Apply(ctx context.Context) (Report, error) {
	if err := p.Refusal(); err != nil {
		return p.Report(), err
	}
	p.applied = true
	failure := p.createDatabases(ctx)
	for _, t := range p.tasks {
		if t.stopped() {
			continue
		}
		if ctx.Err() != nil || failure != nil && !p.options.Partial {
			t.end(errors.New("the copy ended before this collection"))
		} else if err := t.apply(ctx, p.from, p.to); p.drop(t, err) {
			t.found.Counts = Counts{Records: t.found.Records, Gone: t.found.Records}
			t.ledger, t.found.Searches, t.found.SourceChanged = nil, SearchesSkipped, true
			t.found.Changes = append(t.found.Changes, "It was deleted in the source during the copy.")
		} else {
			t.end(err)
		}
	}
	if source, live := p.from.(Relister); live && !p.Report().HasFailure() {
		p.findLate(ctx, source)
	}
	return p.Report(), cmp.Or(ctx.Err(), failure)
}

func (p *Plan) createDatabases(ctx context.Context) (failure error) {
	for _, database := range p.databases {
		if err := p.to.CreateDatabase(ctx, database); err != nil && failure == nil {
			failure = fmt.Errorf("cannot create the database %s/%s in the target: %w", database.Tenant, database.Name, err)
		}
		if failure != nil && !p.options.Partial {
			break
		}
	}
	return failure
}

// readBacklogs at the end, because the target goes on indexing while other collections are copied.
func (p *Plan) readBacklogs(ctx context.Context) {
	for _, t := range p.tasks {
		if t.indexer == nil || t.stopped() {
			continue
		}
		if writes, known := t.indexer.Backlog(ctx); known {
			t.found.Backlog = &writes
		}
	}
}

// Report returns what is known so far.
func (p *Plan) Report() Report {
	report := Report{
		Tenants: []string{}, AllTenants: p.catalog.AllTenants, Gaps: p.catalog.Gaps, Collections: []CollectionReport{},
		Refusals: p.refusals, Late: p.late, Applied: p.applied,
	}
	for _, database := range p.catalog.Databases {
		report.Tenants = append(report.Tenants, database.Tenant)
	}
	report.Tenants = slices.Compact(report.Tenants)
	for _, t := range p.tasks {
		report.Collections = append(report.Collections, t.report())
	}
	return report
}

// Losses of the target if the plan is applied.
func (p *Plan) Losses() (sum Losses) {
	for _, t := range p.tasks {
		if t.stopped() {
			continue
		}
		if t.ledger != nil {
			sum.Overwritten += t.ledger.now[different]
		}
		sum.LengthOnly += t.lengthOnly
		sum.Deleted += len(t.surplus)
		if t.overwritesMetadata() {
			sum.Metadata++
		}
	}
	return sum
}
