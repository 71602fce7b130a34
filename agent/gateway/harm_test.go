package gateway

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestHarmfulRequestsAreRefused sends requests that break Chroma alone. The server must still apply writes afterwards.
func TestHarmfulRequestsAreRefused(t *testing.T) {
	for _, version := range []string{release, server.VecturaDB} {
		t.Run(version, func(t *testing.T) {
			if server.IsVecturaDB(version) {
				skip.Below(t, level.Merge)
			}
			refusesHarm(t, version)
		})
	}
}

func refusesHarm(t *testing.T, version string) {
	t.Helper()
	c, via := startChroma(t, version), speaking(t, 1)
	const sparse = `{"#type":"sparse_vector","indices":[1],"values":[1]}`
	update := func(metadata, more string) message {
		return message{method: http.MethodPost, path: c.items + "/update", body: `{"ids":["a"],"metadatas":[{` + metadata + `}]` + more + "}"}
	}
	list := func(elements int) string { return `"list":[1` + strings.Repeat(",1", elements-1) + "]" }
	var values strings.Builder
	for i := range 5459 {
		fmt.Fprintf(&values, `"%d":1,`, i)
	}
	harmful := map[string]message{
		"chroma:document": update(`"chroma:document":7`, ""),
		"Remove the key":  update(`"chroma:document":null`, `,"documents":[null],"uris":["`+strings.Repeat("a", 2<<20)+`"]`),
		"5462 elements":   update(list(5462), ""),
		"5460 values":     update(values.String()+`"more":1`, `,"documents":["a"],"uris":["a"]`),
		"is not a string": update(`"chroma:document":`+sparse, ""),
		"32769 indices":   update(`"sparse":{"indices":[1`+strings.Repeat(",1", 1<<15)+`],"values":[]}`, ""),
		"operations[0]": {
			method: http.MethodPost, path: c.items + "/conditional/commit",
			body: `{"operations":[{"operation":"update","payload":` + update(`"chroma:document":7`, "").body + "}]}",
		},
		"hnsw:M":        {method: http.MethodPost, path: collections, body: `{"name":"other","metadata":{"hnsw:M":0}}`},
		"max_neighbors": {method: http.MethodPut, path: c.items, body: `{"new_configuration":{"hnsw":{"max_neighbors":0}}}`},
	}
	if !server.IsVecturaDB(version) { // Chroma lacks this route, and can answer 404 before the proxy has read the body.
		delete(harmful, "operations[0]")
	}
	for way, address := range c.ways {
		for says, m := range harmful {
			for _, token := range []string{"valid", "limited"} {
				m.header, m.chunked = withToken(token), token == "limited"
				if got := m.send(t.Context(), via, address); got.Status != http.StatusBadRequest || !strings.Contains(got.Body, says) {
					t.Errorf("%s with the token %s: want 400 with %q, got %+v", way, token, says, got)
				}
			}
		}
	}
	harmless := map[string]message{
		"Largest":          update(values.String()+list(5461), `,"documents":["a"],"uris":["a"]`),
		"DocumentReplaces": update(`"chroma:document":7`, `,"documents":["\"chroma:document\":7"]`),
	}
	if server.IsVecturaDB(version) { // Its sparse vectors count neither as values nor as elements.
		harmless["LargestWithSparse"] = update(values.String()+list(5461)+`,"sparse":`+sparse, `,"documents":["a"],"uris":["a"]`)
		harmless["SparseURI"] = update(`"chroma:uri":`+sparse, "")
	}
	for name, m := range harmless {
		m.header = withToken("limited")
		if diff := cmp.Diff(reply{http.StatusOK, "application/json", "{}"}, m.send(t.Context(), via, c.ways["Gateway"])); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

// TestHarmfulBodyThatIsNotHeld is on its way to the server when the gateway reads its end.
func TestHarmfulBodyThatIsNotHeld(t *testing.T) {
	address := server.FreeAddress(t)
	counting(t, address)
	s := start(t, address, time.Minute)
	s.await("chroma_gateway_server_up 1")
	body := `{"uris":["` + strings.Repeat("a", largestBody+buffer.LargestPart) + `"],"metadatas":[{"chroma:document":7}]}`
	if got := s.send(t.Context(), "valid", http.MethodPost, collection+"/add", strings.NewReader(body)); got.Status != http.StatusBadRequest {
		t.Errorf("want 400, got %+v", got)
	}
}
