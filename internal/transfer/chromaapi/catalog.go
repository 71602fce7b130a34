package chromaapi

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/paging"
)

// GapTenants is the gap of a catalog whose Config.Tenants has failed. The cause follows it.
const GapTenants = "the list of tenants"

// described is a collection as the server describes it.
type described struct {
	ID            string            `json:"id"`
	Name          string            `json:"name"`
	Dimension     int               `json:"dimension"`
	Metadata      transfer.Metadata `json:"metadata"`
	Configuration json.RawMessage   `json:"configuration_json"`
	Schema        json.RawMessage   `json:"schema"`
}

func (d described) in(tenant, database string) transfer.Collection {
	return transfer.Collection{
		Tenant: tenant, Database: database, Name: d.Name, ID: d.ID, Dimension: d.Dimension,
		Metadata: d.Metadata, Configuration: d.Configuration, Schema: d.Schema,
	}
}

// An identity says what a token opens.
type identity struct {
	Tenant    string   `json:"tenant"`
	Databases []string `json:"databases"`
}

// Catalog lists the collections, without the forks of backups.
func (s *Server) Catalog(ctx context.Context, of transfer.Selection) (transfer.Catalog, error) {
	catalog, err := s.Relist(ctx, of)
	if err == nil && len(of.Tenants) == 0 {
		err = s.refuseUnchosen(ctx, of, catalog.Tenants)
	}
	if err == nil && s.config.Loading != nil && len(catalog.Collections) > 0 && !catalog.Collections[0].Distributed {
		err = s.config.Loading(len(catalog.Collections))
	}
	return catalog, err
}

// Relist is Catalog without Config.KnownTenants and Config.Loading.
func (s *Server) Relist(ctx context.Context, of transfer.Selection) (transfer.Catalog, error) {
	catalog, err := s.catalog(ctx, of)
	catalog.Collections = slices.DeleteFunc(catalog.Collections, isFork)
	return catalog, err
}

func (s *Server) catalog(ctx context.Context, of transfer.Selection) (catalog transfer.Catalog, err error) {
	can, err := s.abilities(ctx)
	if err != nil {
		return catalog, err
	}
	var own identity
	if err := s.call(ctx, get("/auth/identity"), &own); statusOf(err) == http.StatusUnauthorized || isTransient(err) {
		return catalog, err
	}
	var gaps []string
	hasAll := false
	if len(of.Tenants) == 0 && s.config.Tenants != nil {
		of.Tenants, err = s.config.Tenants(ctx)
		hasAll = err == nil
	}
	if err != nil {
		gaps = []string{fmt.Sprintf("%s (%v)", GapTenants, err)}
	}
	if len(of.Tenants) == 0 {
		of.Tenants = []string{cmp.Or(own.Tenant, transfer.DefaultTenant)}
	}
	catalog, err = s.listTenants(ctx, of, own)
	if catalog.Gaps, catalog.AllTenants = gaps, hasAll; err != nil {
		return catalog, err
	}
	for i := range catalog.Collections {
		catalog.Collections[i].Sparse, catalog.Collections[i].Distributed = can.sparse(), can.distributed()
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.witnesses = slices.Clone(catalog.Collections[:min(len(catalog.Collections), 5)])
	return catalog, nil
}

// listTenants lists the chosen databases and collections of the chosen tenants.
func (s *Server) listTenants(ctx context.Context, of transfer.Selection, own identity) (catalog transfer.Catalog, _ error) {
	for _, tenant := range slices.Compact(slices.Sorted(slices.Values(of.Tenants))) {
		names, err := s.databases(ctx, tenant, own, of.Databases)
		if err != nil {
			return catalog, fmt.Errorf("cannot list the databases of the tenant %q: %w", tenant, err)
		}
		if len(names) > 0 {
			catalog.Tenants = append(catalog.Tenants, tenant)
		}
		for _, name := range names {
			database := transfer.Database{Tenant: tenant, Name: name}
			if !of.HasDatabase(database) {
				continue
			}
			collections, err := s.collections(ctx, database)
			if isAbsent(err) {
				continue
			}
			if err != nil {
				return catalog, fmt.Errorf("cannot list the collections of %s/%s: %w", tenant, name, err)
			}
			catalog.Databases = append(catalog.Databases, database)
			for _, one := range collections {
				if collection := one.in(tenant, name); of.Has(collection.Path) {
					catalog.Collections = append(catalog.Collections, collection)
				}
			}
		}
	}
	return catalog, nil
}

// databases of a tenant, sorted. A tenant without any has one without a name.
func (s *Server) databases(ctx context.Context, tenant string, own identity, chosen []string) (names []string, err error) {
	all, err := s.list(ctx, databasesPath(tenant))
	switch status := statusOf(err); {
	case status == http.StatusForbidden && tenant == own.Tenant && len(chosen) > 0:
		return chosen, nil
	case status == http.StatusForbidden && tenant == own.Tenant: // The token opens only these.
		return own.Databases, nil
	case status == http.StatusMethodNotAllowed:
		return nil, cmp.Or(s.tooOld(ctx), err)
	case isAbsent(err):
		return nil, nil
	case err != nil:
		return nil, err
	case len(all) == 0:
		if err := s.call(ctx, get(pathOf("tenants", tenant)), nil); isAbsent(err) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		return []string{""}, nil
	}
	for _, database := range all {
		names = append(names, database.Name)
	}
	return names, nil
}

// collections of a database, sorted.
func (s *Server) collections(ctx context.Context, database transfer.Database) ([]described, error) {
	if database.Name == "" {
		return nil, nil
	}
	path := collectionsPath(transfer.Path{Tenant: database.Tenant, Database: database.Name})
	return s.list(ctx, path)
}

// list returns databases or collections, sorted by their names.
func (s *Server) list(ctx context.Context, path string) ([]described, error) {
	// One that is created again during the listing appears with two IDs. The later answer has the one that exists.
	latest := map[string]described{}
	pages, err := paging.List[described]{
		Size: 100, ID: func(d described) string { return d.ID },
		Fetch: func(offset, limit int) (page []described, err error) {
			err = s.call(ctx, get(fmt.Sprintf("%s?limit=%d&offset=%d", path, limit, offset)), &page)
			for _, one := range page {
				latest[one.Name] = one
			}
			return page, err
		},
	}.Pages()
	all := slices.Concat(pages...)
	for i, one := range all {
		all[i] = latest[one.Name]
	}
	slices.SortFunc(all, func(a, b described) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(all, func(a, b described) bool { return a.Name == b.Name }), err
}

// CreateDatabase and its tenant, unless they exist.
func (s *Server) CreateDatabase(ctx context.Context, database transfer.Database) error {
	create := func(parent, name string) error {
		if err := s.call(ctx, get(parent+pathOf(name)), nil); statusOf(err) != http.StatusNotFound {
			return err
		}
		if err := s.call(ctx, post(parent, map[string]string{"name": name}), nil); statusOf(err) != http.StatusConflict {
			return err
		}
		return nil
	}
	if err := create("/tenants", database.Tenant); err != nil || database.Name == "" {
		return err
	}
	return create(databasesPath(database.Tenant), database.Name)
}
