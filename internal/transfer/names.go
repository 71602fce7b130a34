package transfer

import (
	"cmp"
	"fmt"
	"slices"
)

// ApplyTo returns the path in the target.
func (p Path) ApplyTo(source Path) Path {
	return Path{
		Tenant: cmp.Or(p.Tenant, source.Tenant), Database: cmp.Or(p.Database, source.Database), Name: cmp.Or(p.Name, source.Name),
	}
}

// desiredDatabases in the target. Empty ones are left out if the user has chosen collections.
func desiredDatabases(catalog Catalog, options Options) (all []Database) {
	for _, database := range catalog.Databases {
		used := func(c Collection) bool { return c.Tenant == database.Tenant && c.Database == database.Name }
		path := options.Rename.ApplyTo(Path{Tenant: database.Tenant, Database: database.Name})
		desired := Database{Tenant: path.Tenant, Name: path.Database}
		if !slices.Contains(all, desired) && (len(options.Selection.Collections) == 0 || slices.ContainsFunc(catalog.Collections, used)) {
			all = append(all, desired)
		}
	}
	return all
}

// unknownName returns an error for a chosen name that the source does not have. A typing error must not look like success.
func unknownName(selection Selection, catalog Catalog) error {
	found := Selection{Tenants: slices.Clone(catalog.Tenants)}
	for _, database := range catalog.Databases {
		found.Tenants, found.Databases = append(found.Tenants, database.Tenant), append(found.Databases, database.Name)
	}
	for _, collection := range catalog.Collections {
		found.Collections = append(found.Collections, collection.Name)
	}
	where := map[string]string{"database": " in the chosen tenants", "collection": " in the chosen tenants and databases"}
	first := func(kind string, desired, found []string) error {
		for _, name := range desired {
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
		target := rename.ApplyTo(collection.Path)
		if other, taken := sources[target]; taken {
			return fmt.Errorf("%w both %s and %s: each would become %s. Choose one of them", ErrSelection, other, collection.Path, target)
		}
		sources[target] = collection.Path
	}
	return nil
}

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
