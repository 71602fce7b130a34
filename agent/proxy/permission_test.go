package proxy

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/test/support/mounted"
)

// FuzzPermit looks for a request that the proxy forwards, although a server that decodes the whole path would leave the token's scope.
func FuzzPermit(f *testing.F) {
	for _, seed := range []string{
		collection + "/query", collection + "/../../../x/collections", "/api/v2/tenants/%74/databases/%64", "/api/v2/tenants/t%2f..%2fu", "/docs/..",
		database + "/collections/by-id/count", database + "/collections/by-id/c1", "/api/v2/tenants/t/databases", "/api/v2/collections/t:d:c",
		"/api/v2/tenants/t/databases_count", "/api/v2/tenants/u/databases/batch/get", "/api/v2/tenants/t/databases/by-id/collections",
	} {
		for _, method := range []string{"GET", "POST", "PUT", "DELETE"} {
			f.Add(method, seed, true, false)
			f.Add(method, seed, false, true)
		}
	}
	f.Fuzz(func(t *testing.T, method, target string, oneDatabase, readOnly bool) {
		parsed, err := url.ParseRequestURI(target)
		if err != nil || !canonical(parsed.EscapedPath()) {
			return
		}
		client := token.Client{Tenant: "t", ReadOnly: readOnly}
		prefix := "/api/v2/tenants/t/"
		if oneDatabase {
			client.Database, prefix = "d", database+"/"
		}
		got, _ := permit(client, callOf(method, parsed.EscapedPath()))
		if got == forbidden {
			return
		}
		if got == allowedForOwnDatabase { // The proxy removes the other databases from the answer.
			prefix = "/api/v2/tenants/t/databases"
		}
		path, gets := parsed.Path, method == "GET" || method == "HEAD"
		segments := strings.Split(path, "/")
		withoutData := strings.HasPrefix(path+"/", "/docs/") || slices.Contains([]string{
			"/api/v2", "/api/v2/auth/identity", "/api/v2/healthcheck", Heartbeat, "/api/v2/pre-flight-checks", "/api/v2/version", "/openapi.json",
			"/api/v2/tenants/t", database,
		}, path)
		switch {
		case slices.Contains(segments, ".."), !strings.HasPrefix(path, prefix) && (!gets || !withoutData):
			t.Errorf("%s %s leaves the scope", method, target)
		case (len(segments) > 9 || method == "PUT") && got != allowedIfOwned:
			t.Errorf("%s %s has the ID of a collection, whose owner is not checked", method, target)
		case readOnly && !gets && got != allowedIfExisting && (method != "POST" || !slices.Contains([]string{"get", "query", "search"}, segments[len(segments)-1])):
			t.Errorf("%s %s is a change", method, target)
		}
	})
}

// BenchmarkOwner measures all that the proxy decides for a query of a limited token, with 10,000 collections and 1,000 tokens.
func BenchmarkOwner(b *testing.B) {
	entries, paths := map[string]string{}, make([]string, 10_000)
	for i := range 1000 {
		entries[strconv.Itoa(i)] = fmt.Sprintf("{token: token-%d, tenant: t, database: d}", i)
	}
	whole, limited := b.TempDir(), b.TempDir()
	mounted.Secret(b, whole, nil)
	mounted.Secret(b, limited, entries)
	tokens, header := NewTokens(whole, limited, "", nil), withToken("token-500")
	known, find := newOwners(), func(_ context.Context, _ string, found func(id, tenant, database string)) error {
		for i := range paths {
			id := fmt.Sprintf("%036d", i)
			paths[i] = database + "/collections/" + id + "/query"
			found(id, "t", "d")
		}
		return nil
	}
	known.read(b.Context(), "", find)
	tokens.current()
	for i := 0; b.Loop(); i++ {
		client, _ := tokens.current().client(header)
		called := callOf("POST", paths[i%len(paths)])
		got, _ := permit(client, called)
		if owner, _, _ := known.of(b.Context(), called.collection, find); got != allowedIfOwned || !client.Contains(owner) {
			b.Fatal("want the query to be allowed")
		}
	}
}
