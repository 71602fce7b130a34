package gateway

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// generate a request whose answer does not depend on earlier ones. Its headers are within Chroma's limits for the version of HTTP.
func generate(random *rand.Rand, items string, version int) message {
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	padding := strings.Repeat(" ", random.IntN(1<<random.IntN(19)))
	name := pick("items", "missing", "a%2Fb", "a%5Cb", "%2e%2e", "..", "B%C3%BCro", "a+b", "a;b", "", "items/")
	query := pick("", "?limit=1", "?offset=1", "?limit=x", "?limit=0;a", "?a=%zz&limit=0", "?a="+strings.Repeat("b", 4000))
	const record = `{"ids":["a"],"embeddings":[[1,2]]`
	messages := []message{
		{method: pick("GET", "HEAD", "OPTIONS", "PATCH"), path: pick("/api/v2/version", "/api/v1/version", "/", items+"/count") + query},
		{method: "GET", path: collections + query},
		{method: pick("GET", "HEAD"), path: collections + "/" + name},
		{method: "GET", path: "/api/v2/tenants/" + name + "/databases"},
		{method: "DELETE", path: collections + "/missing"},
		{method: "POST", path: collections, body: `{"name":"items",` + padding + `"get_or_create":` + pick("true", "false") + "}"},
		{method: "POST", path: items + pick("/add", "/update", "/upsert"), body: record + padding + pick("}", "", `,"uris":7}`, "}x")},
		{method: "POST", path: items + "/get", body: `{"include":["embeddings"]` + padding + "}"},
		{method: "POST", path: items + "/query", body: `{"query_embeddings":[` + padding + pick("[1,2]", "[1]") + "]}"},
	}
	m := messages[random.IntN(len(messages))]
	m.header, m.chunked = withToken("valid"), random.IntN(2) == 0
	if second := pick("", "", "Bearer valid", "Basic YTpi"); second != "" {
		m.header.Set("Authorization", second)
	}
	size, fields := map[int]int{1: 400_000, 2: 8000}[version]>>random.IntN(8), 1+random.IntN(90)
	for i := range fields {
		m.header.Set(fmt.Sprint("X-", i), strings.Repeat("v", size/fields))
	}
	return m
}

// TestSameAnswersAsChroma sends generated requests with a token for the whole server.
func TestSameAnswersAsChroma(t *testing.T) {
	c, random, requests := startChroma(t, release), rand.New(rand.NewPCG(1, 1)), 500
	if !level.Includes(level.Merge) {
		requests = 10
	}
	for _, version := range []int{1, 2} {
		via := speaking(t, version)
		for range requests {
			m := generate(random, c.items, version)
			want := m.send(t.Context(), via, c.url)
			if want.Status == 0 || want.Status == http.StatusRequestHeaderFieldsTooLarge {
				t.Fatalf("HTTP/%d %s %.200s: Chroma does not serve it: %+v", version, m.method, m.path, want)
			}
			for way, address := range c.ways {
				if diff := cmp.Diff(want, m.send(t.Context(), via, address)); diff != "" {
					t.Fatalf("HTTP/%d %s %.200s: -Chroma, +%s:\n%s", version, m.method, m.path, way, diff)
				}
			}
		}
	}
}

// TestManyStreams sends as many requests at once as Chroma allows on a new connection.
func TestManyStreams(t *testing.T) {
	skip.Below(t, level.Merge)
	c := startChroma(t, release)
	m := message{method: "POST", path: c.items + "/get", body: "{}", header: withToken("limited")}
	for _, way := range []string{"Gateway", "ProxyWithTLS"} {
		via, clients := speaking(t, 2), sync.WaitGroup{}
		via.MaxConnsPerHost = 1
		for range 200 {
			clients.Go(func() {
				if got := m.send(t.Context(), via, c.ways[way]); got.Status != http.StatusOK {
					t.Errorf("%s: got %+v", way, got)
				}
			})
		}
		clients.Wait()
	}
}
