package transfer

import (
	"encoding/json"
	"slices"
)

// The names that Chroma's clients use by default.
const (
	DefaultTenant   = "default_tenant"
	DefaultDatabase = "default_database"
)

// A Database of a tenant. Without a name, it stands for a tenant that has none.
type Database struct {
	Tenant string `json:"tenant"`
	Name   string `json:"name"`
}

// A Path names a collection. Vald has only the last part.
type Path struct {
	Tenant   string `json:"tenant,omitempty"`
	Database string `json:"database,omitempty"`
	Name     string `json:"name"`
}

func (p Path) String() string {
	if p.Tenant == "" {
		return p.Name
	}
	return p.Tenant + "/" + p.Database + "/" + p.Name
}

// Short leaves out the default tenant and database.
func (p Path) Short() string {
	if p.Tenant == DefaultTenant && p.Database == DefaultDatabase {
		return p.Name
	}
	return p.String()
}

// A Collection with its settings.
type Collection struct {
	Path
	// ID is chosen by the system that has the collection.
	ID string `json:"id,omitempty"`
	// Dimension is 0 before the first record.
	Dimension int      `json:"dimension,omitempty"`
	Metadata  Metadata `json:"metadata,omitempty"`
	// Configuration and Schema are as the system describes them, unless an Examiner has corrected them.
	Configuration json.RawMessage `json:"configuration,omitempty"`
	Schema        json.RawMessage `json:"schema,omitempty"`
	// Sparse says that records can have sparse vectors in their metadata.
	Sparse bool `json:"sparse,omitempty"`
	// Distributed says that the collection is one of a distributed Chroma.
	Distributed bool `json:"distributed,omitempty"`
	// Distance is what an Examiner has found. Empty: it is unknown.
	Distance string `json:"distance,omitempty"`
	// Suspect says why the source may return wrong records or lack some, like "its index has lost vectors". Such a
	// collection only adds to a target, and is never verified. Catalog or Examine sets it. That of a target is ignored.
	Suspect string `json:"suspect,omitempty"`
	// Warnings are sentences about what an Examiner could not find out.
	Warnings []string `json:"warnings,omitempty"`
	// Probes are queries that tell the distances of the system apart, which the vector of a record may not.
	Probes [][]float32 `json:"-"`
	// Searches have the answers that the source gave during a backup.
	Searches []Search `json:"searches,omitempty"`
}

// A Catalog is what a source has.
type Catalog struct {
	// Tenants include those without a chosen database. It can be empty if Databases names all.
	Tenants []string
	// Databases include the empty ones.
	Databases   []Database
	Collections []Collection
	// Gaps name what the source has but could not list, like an agent of Vald that does not answer.
	Gaps []string
	// AllTenants says that no other tenants exist. Chroma's API cannot list them.
	AllTenants bool
}

// An UnchosenError says that the user has chosen no tenant, although other tenants than the default have collections.
type UnchosenError struct {
	// Tenants are some of those.
	Tenants []string
}

func (e UnchosenError) Error() string {
	return "the source also has collections in other tenants, like " + Quoted(e.Tenants, len(e.Tenants))
}

// A Selection chooses by names. An empty list chooses all that can be listed.
type Selection struct{ Tenants, Databases, Collections []string }

// All says that no name is chosen.
func (s Selection) All() bool { return len(s.Tenants)+len(s.Databases)+len(s.Collections) == 0 }

// HasDatabase says whether a database is chosen.
func (s Selection) HasDatabase(database Database) bool {
	return chosen(s.Tenants, database.Tenant) && chosen(s.Databases, database.Name)
}

// Has says whether a collection is chosen.
func (s Selection) Has(path Path) bool {
	return s.HasDatabase(Database{Tenant: path.Tenant, Name: path.Database}) && chosen(s.Collections, path.Name)
}

func chosen(names []string, name string) bool { return len(names) == 0 || slices.Contains(names, name) }
