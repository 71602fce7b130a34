package proxy

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCallOf(t *testing.T) {
	for name, test := range map[string]struct {
		method, path string
		name         string
		effect       Effect
		collection   string
	}{
		"Query":           {"POST", collection + "/query", "collection_query", Reads, "c1"},
		"Search":          {"POST", collection + "/search", "collection_search", Reads, "c1"},
		"Get":             {"POST", collection + "/get", "collection_get", Reads, "c1"},
		"Count":           {"GET", collection + "/count", "collection_count", Reads, "c1"},
		"Head":            {"HEAD", collection + "/count", "collection_count", Reads, "c1"},
		"Add":             {"POST", collection + "/add", "collection_add", Writes, "c1"},
		"DeleteRecords":   {"POST", collection + "/delete", "collection_delete", Writes, "c1"},
		"CreateIfAbsent":  {"POST", database + "/collections", "create_collection", Writes, ""},
		"Databases":       {"GET", "/api/v2/tenants/t/databases", "list_databases", Reads, ""},
		"Fork":            {"POST", collection + "/fork", "fork_collection", Writes, "c1"},
		"Commit":          {"POST", collection + "/conditional/commit", "collection_conditional_commit", Writes, "c1"},
		"Batch":           {"POST", "/api/v2/tenants/t/databases/batch/get", "get_databases_by_ids", Reads, ""},
		"NamedByID":       {"GET", "/api/v2/tenants/t/databases/by-id/collections", "list_collections", Reads, ""},
		"Reset":           {"POST", "/api/v2/reset", "reset", Anything, ""},
		"V1":              {"POST", "/api/v1/collections/c1/query", "unknown", Anything, ""},
		"AnotherCase":     {"POST", collection + "/Query", "unknown", Anything, ""},
		"EncodedLiteral":  {"POST", collection + "/%71uery", "unknown", Anything, ""},
		"SlashAtTheEnd":   {"POST", collection + "/query/", "unknown", Anything, ""},
		"NoCollection":    {"POST", database + "/collections//query", "collection_query", Reads, ""},
		"NoTenant":        {"POST", "/api/v2/tenants//databases/d/collections/c1/add", "collection_add", Writes, "c1"},
		"NoLastParameter": {"DELETE", database + "/collections/", "unknown", Anything, ""},
		"UnknownGet":      {"GET", "/api/v2/delete-everything", "unknown", Anything, ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := callOf(test.method, test.path)
			if diff := cmp.Diff([]any{test.name, test.effect, test.collection}, []any{got.name, got.effect, got.collection}); diff != "" {
				t.Errorf("callOf(%s %s): -want, +got:\n%s", test.method, test.path, diff)
			}
		})
	}
}

func TestCanonical(t *testing.T) {
	for path, want := range map[string]bool{
		"/": true, "/api/v2/version": true, collection + "/a.b": true, "/api/v2/tenants/my%20team": true, "/a..b": true,
		"": false, "*": false, "//": false, "/a//b": false, "/a/": false, "/a/./b": false, "/a/../b": false, "/a/%2E%2e/b": false, "/a/.%2e": false,
		"/a%2Fb": false, "/a%2fb": false, `/a\b`: false, "/a%5Cb": false,
	} {
		if got := canonical(path); got != want {
			t.Errorf("canonical(%q): want %t, got %t", path, want, got)
		}
	}
}

// FuzzReads looks for a path that counts as reading, but that a server with more lenient rules takes for a change.
func FuzzReads(f *testing.F) {
	for _, seed := range []string{"/query", "/query/../add", "%2fadd/query", "/Query", "/query?x=/add", "/get;/add", "/%61dd", "/./query"} {
		f.Add(http.MethodPost, collection+seed)
	}
	f.Fuzz(func(t *testing.T, method, path string) {
		parsed, err := url.ParseRequestURI(path)
		if err != nil {
			return
		}
		escaped := parsed.EscapedPath()
		if callOf(method, escaped).effect != Reads || !canonical(escaped) || method == http.MethodGet || method == http.MethodHead {
			return
		}
		lenient, err := url.PathUnescape(escaped)
		if err != nil {
			t.Fatal(err)
		}
		segments := strings.Split(strings.ToLower(lenient), "/")
		if len(segments) == 11 && segments[9] == "conditional" && segments[10] == "get" {
			segments = slices.Delete(segments, 9, 10)
		}
		if len(segments) == 8 && method == http.MethodPost && slices.Equal(segments[5:], []string{"databases", "batch", "get"}) {
			return
		}
		last := segments[len(segments)-1]
		if method != http.MethodPost || len(segments) != 10 || !slices.Contains([]string{"get", "query", "search"}, last) {
			t.Errorf("%s %s must count as a change", method, path)
		}
	})
}
