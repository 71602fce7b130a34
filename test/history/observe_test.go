package history

import (
	"encoding/json"
	"errors"
	"maps"
	"math"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// A view is what a server returns of a collection. What it answers with an error is missing.
type view struct {
	space string
	// records has the document and the metadata of each record, as JSON.
	records map[string]string
	vectors map[string][]float32
	// matches of a full-text search.
	matches []string
	// recall is the share of the nearest records that searches find.
	recall float64
}

// A served folder. A damaged index can kill the server, or keep it busy for ever. Then the next request gets a new one.
type served struct {
	t       *testing.T
	program server.Program
	folder  string
	running *server.Server
	// environment of each start.
	environment []string
	// sparse says that the server has sparse vectors.
	sparse bool
	// crashes of the server.
	crashes int
	// created collections are younger than this server. It has built their indexes alone, so their recall says nothing about the agent.
	created map[place]bool
	// emptied collections can have a low recall with Chroma alone, as long as their indexes have deleted elements.
	emptied map[place]bool
	// normalized are the written vectors that the server may return with a length of 1.
	normalized vectorSet
	// spaces of the collections by their IDs, when this server first searched them.
	spaces map[string]string
}

// keptSpace says whether a collection still has the space with which the server has loaded its index. If a client changes a setting of a
// collection of 0.x, Chroma forgets the space, but uses the loaded index until its next start. The distances then belong to no space.
func (s *served) keptSpace(id, space string) bool {
	if s.spaces == nil {
		s.spaces = map[string]string{}
	}
	if _, seen := s.spaces[id]; !seen {
		s.spaces[id] = space
	}
	return s.spaces[id] == space
}

func (s *served) client() *client.Client {
	if s.running == nil {
		s.running = server.Start(s.t, s.program, server.Options{Volume: s.folder, Environment: s.environment})
	}
	return client.NewVia(s.running.URL, &http.Client{Timeout: 30 * time.Second})
}

func (s *served) stop() {
	if s.running != nil {
		must(s.t, s.running.Kill())
		s.running = nil
	}
}

// restart a killed server on its port, as the kubelet restarts a container.
func (s *served) restart() {
	address, err := netip.ParseAddrPort(strings.TrimPrefix(s.running.URL, "http://"))
	must(s.t, err)
	options := server.Options{Volume: s.folder, Port: int(address.Port()), Environment: s.environment}
	s.running, s.spaces = server.Start(s.t, s.program, options), nil
}

// answered says whether a request succeeded.
func (s *served) answered(err error) bool {
	if refusal := (*client.Error)(nil); err != nil && !errors.As(err, &refusal) && s.running != nil {
		running := s.running
		s.stop()
		code, _ := running.Wait(s.t.Context())
		s.t.Logf("%v: the server has ended with %d:\n%s", err, code, running.Output())
		s.crashes++
	}
	return err == nil
}

func (s *served) views(written model) map[place]view {
	all := map[place]view{}
	for _, p := range slices.Sorted(maps.Keys(written)) {
		all[p] = s.view(p, written[p])
	}
	return all
}

func (s *served) view(p place, written map[string][]float32) (v view) {
	chroma, collection, err := p.open(s.t, s.client())
	must(s.t, err)
	v.space = spaceOf(s.t, collection)
	found, err := chroma.Get(s.t.Context(), collection.ID, client.Selection{Include: []string{"documents", "metadatas"}})
	if !s.answered(err) {
		return v
	}
	v.records, v.vectors = map[string]string{}, map[string][]float32{}
	for i, id := range found.IDs {
		metadata := map[string]any{}
		maps.Copy(metadata, found.Metadatas[i])
		// The journal judges the keys of sparse vectors.
		maps.DeleteFunc(metadata, func(key string, _ any) bool { return key == keyWords || key == keyTerms })
		text, err := json.Marshal([]any{found.Documents[i], metadata})
		must(s.t, err)
		v.records[id] = string(text)
	}
	matches, err := chroma.Get(s.t.Context(), collection.ID, client.Selection{WhereDocument: map[string]any{"$contains": "apple"}})
	if s.answered(err) {
		v.matches = slices.Sorted(slices.Values(matches.IDs))
	}
	// One record without a vector fails the whole request.
	var read func(ids []string)
	read = func(ids []string) {
		if len(ids) == 0 || s.running == nil {
			return
		}
		part, err := chroma.Get(s.t.Context(), collection.ID, client.Selection{IDs: ids, Include: []string{"embeddings"}})
		switch {
		case s.answered(err) && len(part.Embeddings) == len(part.IDs):
			for i, id := range part.IDs {
				v.vectors[id] = part.Embeddings[i]
			}
		case len(ids) > 1:
			for part := range slices.Chunk(ids, max(1, len(ids)/8)) {
				read(part)
			}
		}
	}
	read(found.IDs)
	if s.running != nil && collection.Dimension != nil {
		queries := queriesOf(*collection.Dimension)
		near, err := chroma.Query(s.t.Context(), collection.ID, client.Query{Embeddings: queries, Results: neighbours, Include: []string{"distances"}})
		if s.answered(err) {
			v.recall = recall(v.space, written, queries, near.IDs)
		}
	}
	return v
}

func spaceOf(t *testing.T, collection client.Collection) string {
	t.Helper()
	var configuration struct {
		HNSW struct {
			Space  string
			Search int `json:"ef_search"`
		}
	}
	must(t, json.Unmarshal(collection.Stored, &configuration))
	// For a collection of 0.x, the server takes the space from the metadata, but only until a client changes a setting.
	if space, inMetadata := collection.Metadata["hnsw:space"].(string); inMetadata && configuration.HNSW.Search != changedSearch {
		return space
	}
	return configuration.HNSW.Space
}

const neighbours = 10

func queriesOf(dimension int) [][]float32 {
	random, all := rand.New(rand.NewPCG(1, 1)), make([][]float32, 60)
	for i := range all {
		for range dimension {
			all[i] = append(all[i], float32(random.NormFloat64()))
		}
	}
	return all
}

// recall counts each result that is as near as the true ones. Vectors whose distances overflow count neither way.
func recall(space string, written map[string][]float32, queries [][]float32, results [][]string) float64 {
	hits, wanted := 0, 0
	for i, query := range queries {
		var all []float64
		for _, vector := range written {
			if ordinary(vector) {
				all = append(all, distance(space, query, vector))
			}
		}
		slices.Sort(all)
		found := slices.DeleteFunc(slices.Clone(results[i]), func(id string) bool { return written[id] != nil && !ordinary(written[id]) })
		count := min(neighbours-(len(results[i])-len(found)), len(all))
		wanted += count
		for _, id := range found {
			if vector := written[id]; vector != nil && count > 0 && distance(space, query, vector) <= all[count-1]+1e-5*(1+math.Abs(all[count-1])) {
				hits++
			}
		}
	}
	return float64(min(hits, wanted)) / float64(max(1, wanted))
}

// ordinary says whether the server can compute the length of a vector with 32 bits.
func ordinary(vector []float32) bool {
	square := distance("l2", vector, make([]float32, len(vector)))
	return square == 0 || square > 1e-30 && square < 1e38
}

// normalized returns a vector as a cosine index stores it.
func normalized(vector []float32) []float32 {
	result, length := slices.Clone(vector), math.Sqrt(distance("l2", vector, make([]float32, len(vector))))
	for i := range result {
		result[i] /= float32(length)
	}
	return result
}

func distance(space string, a, b []float32) float64 {
	var product, squareA, squareB float64
	for i := range a {
		x, y := float64(a[i]), float64(b[i])
		product, squareA, squareB = product+x*y, squareA+x*x, squareB+y*y
	}
	switch space {
	case "ip":
		return -product
	case "cosine":
		return -product / (math.Sqrt(squareA*squareB) + 1e-30)
	}
	return squareA + squareB - 2*product
}

// same says whether two vectors differ only by the rounding of a cosine index. The server returns infinity and NaN as null, which is 0 here.
func same(a, b []float32) bool {
	finite := func(x float32) float64 {
		if math.IsInf(float64(x), 0) {
			return 0
		}
		return float64(x)
	}
	largest, difference := 0.0, 0.0
	for i := range min(len(a), len(b)) {
		largest, difference = max(largest, math.Abs(finite(a[i]))), max(difference, math.Abs(finite(a[i])-finite(b[i])))
	}
	return a != nil && len(a) == len(b) && difference <= 1e-4*largest
}
