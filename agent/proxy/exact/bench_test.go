package exact

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
)

// A script answers the gets of a search in turn, and each search with an empty object.
type script struct {
	gets []string
	next int
}

func (s *script) RoundTrip(request *http.Request) (*http.Response, error) {
	text := "{}"
	if path.Base(request.URL.Path) == "get" {
		text, s.next = s.gets[s.next], (s.next+1)%len(s.gets)
	}
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, ContentLength: int64(len(text)), Body: io.NopCloser(strings.NewReader(text))}, nil
}

// BenchmarkSearch is the agent's own work for a search with ten matches and 1,536 dimensions, without Chroma's.
func BenchmarkSearch(b *testing.B) {
	const dimension, matches = 1536, 10
	random := rand.New(rand.NewPCG(1, 1))
	ids, documents, vectors, wanted := make([]string, matches), make([]string, matches), make([][]float32, matches), make([]float64, dimension)
	for i := range matches {
		ids[i], documents[i] = fmt.Sprintf("%036d", i), strings.Repeat("some text ", 100)
		for range dimension {
			vectors[i] = append(vectors[i], float32(random.NormFloat64()/40))
		}
	}
	for i := range wanted {
		wanted[i] = random.NormFloat64() / 40
	}
	type object = map[string]any
	text := func(value object) string {
		encoded, _ := json.Marshal(value)
		return string(encoded)
	}
	fromLog := func(_ context.Context, _ string, visit func(int, []float32)) {
		for i, vector := range vectors {
			visit(i, vector)
		}
	}
	for name, where := range map[string]object{"Filter": {"user": "a"}, "NoFilter": nil} {
		b.Run(name, func(b *testing.B) {
			search := text(object{"where": where, "query_embeddings": [][]float64{wanted}, "include": []string{columnDocuments}})
			chroma := &script{gets: []string{text(object{"ids": ids}), text(object{"ids": ids, "embeddings": vectors, "documents": documents})}}
			searcher := New(func(context.Context, string) Collection { return Collection{"l2", dimension, EnoughRecords, fromLog} })
			proxy := searcher.Before(chroma, func(*http.Request) string { return "id" })
			for b.Loop() {
				response, err := proxy.RoundTrip(httptest.NewRequestWithContext(b.Context(), http.MethodPost, "/query", strings.NewReader(search)))
				if err != nil {
					b.Fatal(err)
				}
				if isExact := response.ContentLength > int64(len("{}")); isExact != (where != nil) {
					b.Fatalf("the agent has answered: %t", isExact)
				}
				_ = response.Body.Close()
			}
		})
	}
}
