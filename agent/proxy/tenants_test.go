package proxy

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A place is a database with the collection "items". All have the same names, except for their tenant or database.
type place struct{ tenant, database string }

var own, sibling, foreign = place{"acme corp", "shop"}, place{"acme corp", "blog"}, place{"rival", "shop"}

func (p place) path() string {
	return "/api/v2/tenants/" + url.PathEscape(p.tenant) + "/databases/" + p.database
}

func (p place) secret() string { return "secret of " + p.tenant + "/" + p.database }

// shared is a real server with three places, and the proxy. Each token is the name of its client.
type shared struct {
	*testing.T

	direct, proxy string
	// ids of the collections, and of their databases.
	ids, databaseIDs map[place]string
}

// withEachProduct runs a test with Chroma, and with VecturaDB.
func withEachProduct(t *testing.T, test func(*shared)) {
	t.Helper()
	for _, version := range []string{release, server.VecturaDB} {
		t.Run(version, func(t *testing.T) {
			if server.IsVecturaDB(version) {
				skip.Below(t, level.Merge)
			}
			test(newShared(t, version))
		})
	}
}

func newShared(t *testing.T, version string) *shared {
	t.Helper()
	folder := t.TempDir()
	chroma := server.Start(t, server.Require(t, version), server.Options{Volume: folder})
	target, err := url.Parse(chroma.URL)
	if err != nil {
		t.Fatal(err)
	}
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.ErrorLog = log.New(io.Discard, "", 0) // Chroma panics at a CRN.
	between := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		response.Header().Set(fromServer, "true")
		forward.ServeHTTP(response, request)
	}))
	t.Cleanup(between.Close)
	target = &url.URL{Scheme: "http", Host: between.Listener.Addr().String()}
	tokens := NewTokens(secret(t, map[string]string{"full": "full", "reader.all": "reader"}), secret(t, map[string]string{
		"tenant":          "{token: tenant, tenant: acme corp}",
		"tenant-reader":   "{token: tenant-reader, tenant: acme corp, readOnly: true}",
		"database":        "{token: database, tenant: acme corp, database: shop}",
		"database-reader": "{token: database-reader, tenant: acme corp, database: shop, readOnly: true}",
		"early":           "{token: early, tenant: acme corp, database: planned}",
		"invalid":         "{token: invalid, tenant: acme corp, databse: shop}",
	}), "", func(error) {})
	owners := func(ctx context.Context, id string, found func(id, tenant, database string)) error {
		return chromadb.Owners(ctx, folder, id, found)
	}
	proxy := httptest.NewUnstartedServer(nil)
	go Server{}.Serve(t.Context(), proxy.Listener, New(target, Node{Tokens: tokens, Owners: owners}))
	s := &shared{T: t, direct: chroma.URL, proxy: "http://" + proxy.Listener.Addr().String(), ids: map[place]string{}, databaseIDs: map[place]string{}}
	s.fill()
	return s
}

// fromServer is a header of each response that has come from the server.
const fromServer = "From-Server"

type answer struct {
	Status int
	Body   string
	// FromServer is false if the proxy did not forward the request.
	FromServer bool
}

func (s *shared) send(base, token, method, path, body string) answer {
	s.Helper()
	request, err := http.NewRequestWithContext(s.Context(), method, base+path, strings.NewReader(body))
	if err != nil {
		s.Fatal(err)
	}
	request.Header.Set("X-Chroma-Token", token)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		s.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		s.Fatal(err)
	}
	return answer{Status: response.StatusCode, Body: string(text), FromServer: response.Header.Get(fromServer) != ""}
}

func (s *shared) idIn(got answer) string {
	s.Helper()
	var found struct{ ID string }
	if err := json.Unmarshal([]byte(got.Body), &found); err != nil || found.ID == "" {
		s.Fatalf("want a collection, got %+v", got)
	}
	return found.ID
}

// fill the places again, if a request has deleted them.
func (s *shared) fill() {
	s.Helper()
	for _, p := range []place{own, sibling, foreign} {
		if s.send(s.direct, "", "GET", p.path()+"/collections/items", "").Status == http.StatusOK {
			continue
		}
		s.send(s.direct, "", "POST", "/api/v2/tenants", fmt.Sprintf(`{"name":%q}`, p.tenant))
		s.send(s.direct, "", "POST", strings.TrimSuffix(p.path(), "/"+p.database), fmt.Sprintf(`{"name":%q}`, p.database))
		s.databaseIDs[p] = s.idIn(s.send(s.direct, "", "GET", p.path(), ""))
		s.ids[p] = s.idIn(s.send(s.direct, "", "POST", p.path()+"/collections", fmt.Sprintf(`{"name":"items","metadata":{"note":%q}}`, p.secret())))
		s.send(s.direct, "", "POST", p.path()+"/collections/"+s.ids[p]+"/add", fmt.Sprintf(`{"ids":["a"],"embeddings":[[1,2]],"documents":[%q]}`, p.secret()))
	}
}

// content of a place.
func (s *shared) content(p place) []any {
	s.Helper()
	return []any{
		s.decoded(s.send(s.direct, "", "GET", p.path(), "").Body),
		s.decoded(s.send(s.direct, "", "GET", p.path()+"/collections", "").Body),
		s.decoded(s.send(s.direct, "", "POST", p.path()+"/collections/"+s.ids[p]+"/get", `{"include":["documents","embeddings"]}`).Body),
	}
}

// decoded JSON can be compared. Chroma writes maps in any order.
func (s *shared) decoded(text string) (value any) {
	s.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		s.Fatalf("want JSON, got %q", text)
	}
	return value
}

// TestEveryRouteWithEveryToken has its own lists of operations, so that it does not repeat a mistake in the table of the proxy.
func TestEveryRouteWithEveryToken(t *testing.T) { withEachProduct(t, everyRouteWithEveryToken) }

func everyRouteWithEveryToken(s *shared) {
	const (
		open       = "get_user_identity healthcheck heartbeat pre_flight_checks version documentation"
		inTenant   = "list_databases create_database delete_database"
		ofTenant   = "get_tenant count_databases get_database_by_id get_databases_by_ids"
		inDatabase = "get_database list_collections count_collections create_collection get_collection delete_collection"
		byID       = "get_collection_by_id update_collection collection_add collection_update collection_upsert collection_delete collection_count " +
			"collection_get collection_query collection_search fork_count indexing_status collection_conditional_get " +
			"fork_collection collection_conditional_commit"
		readingPosts = "collection_get collection_query collection_search collection_conditional_get get_databases_by_ids"
		record       = `{"ids":["b"],"embeddings":[[3,4]],"documents":["new"]}`
	)
	bodies := map[string]string{
		"create_tenant": `{"name":"another"}`, "update_tenant": `{"resource_name":"another"}`, "create_database": `{"name":"another"}`,
		"create_collection": `{"name":"another"}`, "update_collection": `{"new_metadata":{"changed":true}}`, "fork_collection": `{"new_name":"fork"}`,
		"collection_add": record, "collection_update": record, "collection_upsert": record, "collection_delete": `{"ids":["b"]}`,
		"collection_get": `{}`, "collection_query": `{"query_embeddings":[[1,2]]}`, "collection_search": `{"searches":[]}`,
	}
	all := slices.Concat(routesOfChroma, parseRoutes(`
		unknown - - GET  /api/v1/collections
		unknown - - GET  /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/export
		unknown - - POST /api/v2/tenants/{tenant}/databases/{database}/collections/{collection_id}/conditional/abort`))
	for token, may := range map[string]struct {
		places        []place
		whole, writes bool
	}{
		"full":            {places: []place{own, sibling, foreign}, whole: true, writes: true},
		"reader":          {places: []place{own, sibling, foreign}, whole: true},
		"tenant":          {places: []place{own, sibling}, writes: true},
		"tenant-reader":   {places: []place{own, sibling}},
		"database":        {places: []place{own}, writes: true},
		"database-reader": {places: []place{own}},
		"invalid":         {},
	} {
		// want is the status of the proxy, or 0 for the answer of the server.
		want := func(r route, inURL, owner place) int {
			is := func(list string) bool { return slices.Contains(strings.Fields(list), r.name) }
			inScope := may.whole || is(open) || is(ofTenant) && inURL != foreign ||
				is(inTenant) && inURL != foreign && slices.Contains(may.places, sibling) || is(inDatabase+" "+byID) && slices.Contains(may.places, inURL)
			switch reads := r.method == "GET" && r.name != "unknown" || is(readingPosts); {
			case len(may.places) == 0 && slices.Equal(r.segments, strings.Split(Heartbeat, "/")):
				return 0
			case len(may.places) == 0:
				return http.StatusUnauthorized
			case r.segments[min(2, len(r.segments)-1)] == "v1" && !(may.whole && may.writes):
				return http.StatusGone
			case !inScope, !may.writes && !reads:
				return http.StatusForbidden
			case is(byID) && !slices.Contains(may.places, owner):
				return http.StatusNotFound
			}
			return 0
		}
		before := map[place][]any{}
		for p := range s.ids {
			if !may.writes || !slices.Contains(may.places, p) {
				before[p] = s.content(p)
			}
		}
		for _, r := range all {
			for _, to := range [][2]place{{own, own}, {own, sibling}, {own, foreign}, {sibling, sibling}, {sibling, own}, {foreign, foreign}, {foreign, own}} {
				inURL, collection := to[0], s.ids[to[1]]
				if r.name == "get_collection" || r.name == "delete_collection" {
					collection = "items"
				}
				tenant := url.PathEscape(inURL.tenant)
				path := strings.NewReplacer("{tenant}", tenant, "{tenant_name}", tenant, "{database}", inURL.database, "{collection_id}", collection,
					"{database_id}", s.databaseIDs[to[1]],
					"{crn}", tenant+":"+inURL.database+":items", "{name}", "f", "{function_name}", "f", "{file}", "index.css").Replace(strings.Join(r.segments, "/"))
				bodies["add_attached_function_input"] = fmt.Sprintf(`{"input_collection_id":%q}`, collection)
				bodies["get_databases_by_ids"] = fmt.Sprintf(`{"ids":[%q]}`, s.databaseIDs[to[1]])
				got := s.send(s.proxy, token, r.method, path, bodies[r.name])
				status := got.Status
				if got.FromServer {
					status = 0
				}
				if diff := cmp.Diff(want(r, inURL, to[1]), status); diff != "" {
					s.Errorf("%s: %s %s with an ID of %v: %s: -want, +got:\n%s", token, r.method, path, to[1], got.Body, diff)
				}
				for p, id := range s.ids {
					shown := strings.Contains(got.Body, p.secret()) || id != collection && strings.Contains(got.Body, id) ||
						got.Status == http.StatusOK && strings.Contains(got.Body, s.databaseIDs[p])
					if shown && !slices.Contains(may.places, p) {
						s.Errorf("%s: %s %s shows data of %v: %s", token, r.method, path, p, got.Body)
					}
				}
				if got.FromServer && r.method == "DELETE" {
					s.fill()
				}
			}
		}
		for p, content := range before {
			if diff := cmp.Diff(content, s.content(p)); diff != "" {
				s.Errorf("%s has changed %v: -before, +after:\n%s", token, p, diff)
			}
		}
	}
}

func TestOwnerIsKnownAtOnce(t *testing.T) { withEachProduct(t, ownerIsKnownAtOnce) }

func ownerIsKnownAtOnce(s *shared) {
	count := func(token, id string) int {
		return s.send(s.proxy, token, "GET", own.path()+"/collections/"+id+"/count", "").Status
	}
	got := map[string]int{"Existing": count("database", s.ids[own])}
	id := s.idIn(s.send(s.proxy, "database", "POST", own.path()+"/collections", `{"name":"new"}`))
	got["Created"] = count("database", id)
	got["CreatedByOthers"] = count("database", s.idIn(s.send(s.proxy, "full", "POST", foreign.path()+"/collections", `{"name":"new"}`)))
	s.send(s.proxy, "database", "PUT", own.path()+"/collections/"+id, `{"new_name":"renamed"}`)
	got["Renamed"] = count("database", id)
	s.send(s.proxy, "database", "DELETE", own.path()+"/collections/renamed", "")
	got["Deleted"] = count("database", id)
	got["AnotherFormOfTheID"] = count("database", strings.ToUpper(strings.ReplaceAll(s.ids[foreign], "-", "")))
	got["AnotherFormOfTheOwnID"] = count("database", strings.ToUpper(strings.ReplaceAll(s.ids[own], "-", "")))
	got["NameInsteadOfID"] = count("database", "items")
	old := s.ids[own]
	s.send(s.proxy, "tenant", "DELETE", own.path(), "")
	s.fill()
	got["OfAnEarlierDatabaseWithTheName"], got["OfTheNewDatabase"] = count("database", old), count("database", s.ids[own])
	want := map[string]int{
		"Existing": 200, "Created": 200, "CreatedByOthers": 404, "Renamed": 200, "Deleted": 404, "AnotherFormOfTheID": 404,
		"OfAnEarlierDatabaseWithTheName": 404, "OfTheNewDatabase": 200, "AnotherFormOfTheOwnID": 200, "NameInsteadOfID": 400,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		s.Errorf("-want, +got:\n%s", diff)
	}
}

func TestAnswersOfTheProxy(t *testing.T) {
	s := newShared(t, release)
	const missing = "00000000-0000-4000-8000-000000000000"
	existing, collections := s.send(s.direct, "", "GET", own.path()+"/collections/items", "").Body, own.path()+"/collections"
	refusal := func(message string) string { return string(errorBody(http.StatusForbidden, message)) }
	readOnly := refusal("The token of reader.all is read-only: it cannot change anything.")
	notFound := s.send(s.direct, "", "GET", collections+"/"+missing+"/count", "").Body
	before := s.content(own)
	for name, test := range map[string]struct {
		token, method, path, body string
		status                    int
		want                      string
	}{
		"Identity":         {"database", "GET", "/api/v2/auth/identity", "", 200, `{"databases":["shop"],"tenant":"acme corp","user_id":"database"}`},
		"IdentityOfTenant": {"tenant", "GET", "/api/v2/auth/identity", "", 200, `{"databases":[],"tenant":"acme corp","user_id":"tenant"}`},
		"DefaultTenant": {
			"database", "GET", "/api/v2/tenants/default_tenant", "", 403,
			refusal(`The token of database opens only tenant "acme corp", database "shop". Pass the tenant and the database to your client.`),
		},
		"Missing":            {"database", "GET", collections + "/" + missing + "/count", "", 404, notFound},
		"OfOthers":           {"database", "GET", collections + "/" + s.ids[foreign] + "/count", "", 404, strings.ReplaceAll(notFound, missing, s.ids[foreign])},
		"GetOrCreate":        {"reader", "POST", collections, `{"name":"items","get_or_create":true,"metadata":{"note":"other"}}`, 200, existing},
		"LimitedGetOrCreate": {"database-reader", "POST", collections, `{"name":"items","get_or_create":true}`, 200, existing},
		"GetOrCreateMissing": {
			"reader", "POST", collections, `{"name":"new","get_or_create":true}`, 403,
			refusal("Collection [new] does not exist. The token of reader.all is read-only: it cannot change anything."),
		},
		"OldClient": {"database", "GET", "/api/v1/heartbeat", "", 410, string(errorBody(http.StatusGone,
			"The v1 API is deprecated. Please use /v2 apis, or upgrade your client to Chroma 1.0 or later."))},
		"MistypedPath": {"reader", "GET", "/api/v2/hartbeat", "", 403, refusal("The agent does not know this method and path. " +
			"Check the URL and the version of your client. If the server has this route, use a token that can write to the whole server.")},
		"FormerRoute": {"tenant", "POST", collections + "/" + s.ids[own] + "/tasks/create", "{}", 403,
			refusal(`The token of tenant opens only tenant "acme corp". This operation needs a token for the whole server.`)},
		"LargeGetOrCreate": {
			"reader", "POST", collections, `{"name":"items","get_or_create":true` + strings.Repeat(" ", largestCreation) + "}", 403,
			refusal("Without writing, get_or_create_collection can send at most 128 KiB. Use get_collection. " +
				"The token of reader.all is read-only: it cannot change anything."),
		},
		"CreateExisting": {"reader", "POST", collections, `{"name":"items"}`, 403, readOnly},
		"PathInName":     {"reader", "POST", collections, `{"name":"../../blog/collections/items","get_or_create":true}`, 403, readOnly},
		"NoJSON":         {"reader", "POST", collections, `{"name":"items","get_or_create":true`, 403, readOnly},
	} {
		got := s.send(s.proxy, test.token, test.method, test.path, test.body)
		if diff := cmp.Diff([]any{test.status, s.decoded(test.want)}, []any{got.Status, s.decoded(got.Body)}); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
	if diff := cmp.Diff(before, s.content(own)); diff != "" {
		t.Errorf("-before, +after:\n%s", diff)
	}
}
