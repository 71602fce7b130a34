package history

import (
	"database/sql"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The tenants of a volume all use the same names for their database, their collection and their records.
type tenants struct {
	*history

	count int
}

func newTenants(t *testing.T, version string, keepLog bool) *tenants {
	t.Helper()
	return &tenants{history: &history{t: t, folder: t.TempDir(), version: version, keepLog: keepLog}}
}

// join as a new tenant with two records. Those of an owner have a document and metadata, the others only a vector.
func (n *tenants) join(s *served, owner bool) place {
	n.count++
	tenant := fmt.Sprint("tenant-", n.count)
	must(n.t, s.client().Call(n.t.Context(), http.MethodPost, "/tenants", map[string]string{"name": tenant}, nil))
	must(n.t, s.client().Call(n.t.Context(), http.MethodPost, "/tenants/"+tenant+"/databases", map[string]string{"name": "main"}, nil))
	chroma, settings := s.client().In(tenant, "main"), client.Collection{Name: "docs"}
	records := client.Records{IDs: []string{"a", "b"}, Embeddings: [][]float32{{1, 0}, {0, 1}}}
	if owner {
		settings.Metadata = map[string]any{"owner": tenant}
		metadata := map[string]any{"scalar": "secret", "list": []string{"secret", tenant}}
		records.Documents, records.Metadatas = []*string{new("secret"), new("secret")}, []map[string]any{metadata, metadata}
	}
	collection, err := chroma.CreateCollection(n.t.Context(), settings)
	must(n.t, err)
	must(n.t, chroma.Add(n.t.Context(), collection.ID, records))
	return place(tenant + "/main/docs")
}

// shown returns what the collection of a tenant shows besides its IDs and vectors.
func (s *served) shown(p place) (all []string) {
	chroma, collection, err := p.open(s.t, s.client())
	must(s.t, err)
	found, err := chroma.Get(s.t.Context(), collection.ID, client.Selection{Include: []string{"documents", "metadatas"}})
	must(s.t, err)
	for i, id := range found.IDs {
		if found.Documents[i] != nil || found.Metadatas[i] != nil {
			all = append(all, fmt.Sprintf("%s has %v", id, found.Metadatas[i]))
		}
	}
	matches, err := chroma.Get(s.t.Context(), collection.ID, client.Selection{WhereDocument: map[string]any{"$regex": "."}})
	must(s.t, err)
	for _, id := range matches.IDs {
		all = append(all, id+" matches a search")
	}
	if collection.Metadata != nil {
		all = append(all, fmt.Sprint(collection.Metadata))
	}
	return all
}

// removals are the ways in which a tenant removes its lists.
func removals() map[string]func(s *served, p place) {
	call := func(s *served, p place, verb string, body any) {
		_, collection, err := p.open(s.t, s.client())
		must(s.t, err)
		must(s.t, s.client().Call(s.t.Context(), http.MethodPost, p.path(collection.ID)+"/"+verb, body, nil))
	}
	return map[string]func(s *served, p place){
		"collection": func(s *served, p place) {
			tenant, database, name := p.parts()
			must(s.t, s.client().In(tenant, database).DeleteCollection(s.t.Context(), name))
		},
		"database": func(s *served, p place) {
			tenant, database, _ := p.parts()
			must(s.t, s.client().Call(s.t.Context(), http.MethodDelete, "/tenants/"+tenant+"/databases/"+database, nil, nil))
		},
		"records": func(s *served, p place) { call(s, p, "delete", client.Selection{IDs: []string{"a", "b"}}) },
		"list, then record": func(s *served, p place) {
			call(s, p, "update", client.Records{IDs: []string{"b"}, Metadatas: []map[string]any{{"list": "secret"}}})
			call(s, p, "delete", client.Selection{IDs: []string{"b"}})
		},
	}
}

// leaks returns the removals after which the next tenant sees something. The data of a tenant that stays must not change.
func (n *tenants) leaks(s *served) map[string]bool {
	staying, found := n.join(s, true), map[string]bool{}
	before := s.shown(staying)
	for name, remove := range removals() {
		remove(s, n.join(s, true))
		if shown := s.shown(n.join(s, false)); len(shown) > 0 {
			n.t.Logf("%s: %q", name, shown)
			found[name] = true
		}
	}
	if diff := cmp.Diff(before, s.shown(staying)); diff != "" {
		n.t.Errorf("the tenant that stays: -before, +after:\n%s", diff)
	}
	return found
}

// sql runs statements on the stopped volume, and returns the number of records that are deleted, but still have lists.
func (n *tenants) sql(statements string) (left int) {
	database, err := sql.Open("sqlite", filepath.Join(n.folder, sqlite.Database))
	must(n.t, err)
	defer database.Close()
	_, err = database.ExecContext(n.t.Context(), statements)
	must(n.t, err)
	must(n.t, database.QueryRowContext(n.t.Context(),
		`SELECT count(DISTINCT id) FROM embedding_metadata_array WHERE id NOT IN (SELECT id FROM embeddings)`).Scan(&left))
	return left
}

func (n *tenants) leftLists() int { return n.sql(`SELECT 1`) }

// used by a server with the agent.
func (n *tenants) used() *tenants {
	n.prepare(n.folder)
	s := n.serveWithAgent(n.folder)
	defer s.stop()
	n.join(s, false)
	return n
}

// migrated as a later release of Chroma could, without a start of the agent before.
func migrated(statements string) func(n *tenants) *served {
	return func(n *tenants) *served {
		n.used().sql(statements)
		return n.serveWithAgent(n.folder)
	}
}

// rebuilt is the migration with which Chroma changes a table.
func rebuilt(table, columns string) string {
	//nolint:unqueryvet // It copies all columns.
	return fmt.Sprintf(`CREATE TABLE later (%[2]s); INSERT INTO later SELECT * FROM %[1]s; DROP TABLE %[1]s; ALTER TABLE later RENAME TO %[1]s`, table, columns)
}

func TestChromaAloneLeaksLists(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	n := newTenants(t, "1.5.9", true)
	if diff := cmp.Diff(map[string]bool{"collection": true, "database": true}, n.leaks(n.serve(n.folder))); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestNewRecordsInheritNothing(t *testing.T) {
	t.Parallel()
	cases := map[string]func(n *tenants) *served{
		"NewVolume": func(n *tenants) *served {
			n.prepare(n.folder)
			return n.serveWithAgent(n.folder)
		},
		"NewVolumeWithoutLog": func(n *tenants) *served {
			n.keepLog = false
			n.prepare(n.folder)
			return n.serveWithAgent(n.folder)
		},
		"PlainServerAfterAgent": func(n *tenants) *served { return n.used().serve(n.folder) },
		"MigrationAddsLists": func(n *tenants) *served {
			n.version = "1.4.1"
			n.used().version = "1.5.9"
			return n.serve(n.folder)
		},
		"AfterRestore": func(n *tenants) *served {
			n.folder = backUp(n.t, n.used().folder).unpack(n.t)
			return n.serve(n.folder)
		},
		"AfterCompact": func(n *tenants) *served {
			n.erase.Request = "now"
			n.used().erase.Request = "again"
			n.prepare(n.folder)
			return n.serve(n.folder)
		},
		"MigrationRebuildsLists": migrated(rebuilt("embedding_metadata_array", "id, key, string_value, int_value, float_value, bool_value")),
		"MigrationRebuildsRecords": migrated(rebuilt("embeddings",
			"id INTEGER PRIMARY KEY, segment_id, embedding_id, seq_id, created_at DEFAULT CURRENT_TIMESTAMP, UNIQUE (segment_id, embedding_id)")),
		"MigrationReplacesColumn": migrated(`ALTER TABLE embeddings ADD COLUMN later INTEGER; UPDATE embeddings SET later = seq_id;
			ALTER TABLE embeddings DROP COLUMN seq_id; ALTER TABLE embeddings RENAME COLUMN later TO seq_id`),
	}
	for _, release := range releasesWithAgent(t) {
		cases["AfterAgentOf"+release] = func(n *tenants) *served {
			if status := n.used().prepareWithAgentOf(release, n.folder, "other"); status.State != v1alpha1.VolumeIntact {
				n.t.Errorf("want intact data, got %+v", status)
			}
			return n.serve(n.folder)
		}
	}
	for name, start := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name != "NewVolume" {
				skip.Below(t, level.All)
			}
			n := newTenants(t, "1.5.9", true)
			if found := n.leaks(start(n)); len(found) > 0 {
				t.Errorf("want no leak, got %v", found)
			}
		})
	}
}

// TestDowngradeLeaksNoLists: Chroma 1.4 does not know lists, so its records would show them only after the next upgrade.
func TestDowngradeLeaksNoLists(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	n := newTenants(t, "1.5.9", true).used()
	s := n.serve(n.folder)
	owner := n.join(s, true)
	s.stop()
	n.version = "1.4.1"
	s = n.serve(n.folder)
	removals()["collection"](s, owner)
	next := n.join(s, false)
	s.stop()
	n.version = "1.5.9"
	if shown := n.serve(n.folder).shown(next); len(shown) > 0 || n.leftLists() != 2 {
		t.Errorf("want lists that are left, but not inherited, got %q", shown)
	}
}

func TestPrepareRemovesLeftLists(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	n := newTenants(t, "1.5.9", true)
	s := n.serve(n.folder)
	staying := n.join(s, true)
	want := s.shown(staying)
	for _, when := range []string{"at the first start with the agent", "at a start on the same node"} {
		removals()["collection"](s, n.join(s, true))
		s.stop()
		before := n.leftLists()
		n.boots = 0
		if n.prepare(n.folder); before != 2 || n.leftLists() != 0 {
			t.Errorf("%s: want the lists of 2 records removed, got %d before and %d after", when, before, n.leftLists())
		}
		s = n.serveWithAgent(n.folder)
		if diff := cmp.Diff(want, s.shown(staying)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", when, diff)
		}
	}
}

// TestDocumentsOfChroma04AreNotInherited: Chroma 0.4 leaves deleted documents in the full-text index.
func TestDocumentsOfChroma04AreNotInherited(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	for _, withAgent := range []bool{false, true} {
		n := newTenants(t, "1.5.9", true)
		if unpack(t, "testdata/0.4.8-mixed.tar.gz", n.folder); withAgent {
			n.prepare(n.folder)
		}
		s := n.serve(n.folder)
		must(t, s.client().Call(t.Context(), http.MethodDelete, "/tenants/default_tenant/databases/default_database", nil, nil))
		must(t, s.client().Call(t.Context(), http.MethodPost, "/tenants/default_tenant/databases", map[string]string{"name": "default_database"}, nil))
		s.addOnAxis("docs", "l2", make([]float64, 400)...)
		shown := s.shown(docs)
		if s.stop(); (len(shown) == 0) != withAgent {
			t.Errorf("with the agent %t: got %d records with the data of others", withAgent, len(shown))
		}
	}
}
