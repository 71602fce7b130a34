package history

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// leastRecall tells a search that misses a part of the records from an approximate one. TestHistories compares the quality of indexes.
const leastRecall = 0.8

var errOtherVector = errors.New("another vector")

// has says whether the server has a collection.
func (s *served) has(p place) bool {
	_, _, err := p.open(s.t, s.client())
	if refusal := (*client.Error)(nil); errors.As(err, &refusal) && refusal.Status == http.StatusNotFound {
		return false
	}
	must(s.t, err)
	return true
}

// want exactly these contents, or end the test.
func (s *served) want(when string, all contents) {
	s.t.Helper()
	for _, p := range slices.Sorted(maps.Keys(all)) {
		if err := s.differences(p, all[p]); err != nil {
			s.t.Fatalf("%s, %s: %v", when, p, err)
		}
	}
}

func (s *served) differences(p place, want map[string]record) error {
	chroma, collection, err := p.open(s.t, s.client())
	if err != nil {
		return err
	}
	found, err := chroma.Get(s.t.Context(), collection.ID, client.Selection{Include: []string{"documents", "metadatas", "embeddings"}})
	if err != nil {
		return err
	}
	if len(found.Embeddings) != len(found.IDs) {
		return fmt.Errorf("%d records have %d vectors", len(found.IDs), len(found.Embeddings))
	}
	got := map[string]record{}
	for i, id := range found.IDs {
		got[id] = record{Document: found.Documents[i], Metadata: typed(found.Metadatas[i]), vector: found.Embeddings[i]}
	}
	// The server's parser of JSON rounds the last digit of a float.
	if diff := cmp.Diff(s.visible(want), got, cmpopts.IgnoreUnexported(record{}), cmpopts.EquateApprox(1e-15, 0)); diff != "" {
		return fmt.Errorf("-want, +got:\n%.3000s", diff)
	}
	vectors := map[string][]float32{}
	for id, r := range want {
		switch {
		case same(r.vector, got[id].vector):
			vectors[id] = r.vector
		case s.normalized.has(r.vector) && same(normalized(r.vector), got[id].vector):
			excuseNormalizedVector.use(s.t)
			vectors[id] = normalized(r.vector)
		default:
			return fmt.Errorf("%w for %q: want %v, got %v", errOtherVector, id, head(r.vector), head(got[id].vector))
		}
	}
	return errors.Join(s.searchTexts(chroma, collection, want), s.searchVectors(p, chroma, collection, vectors), s.searchSparse(p, collection.ID, want))
}

func (s *served) searchTexts(chroma *client.Client, collection client.Collection, records map[string]record) error {
	for _, text := range []string{"apple", "a PDF", "ear 1"} {
		want := []string{}
		for id, r := range records {
			if r.Document == nil {
				continue
			}
			// Chroma searches a document only up to its first NUL.
			if searched, _, _ := strings.Cut(*r.Document, "\x00"); strings.Contains(searched, text) {
				want = append(want, id)
			}
		}
		got, err := chroma.Get(s.t.Context(), collection.ID, client.Selection{WhereDocument: map[string]any{"$contains": text}})
		if err != nil {
			return err
		}
		if diff := cmp.Diff(want, got.IDs, cmpopts.SortSlices(strings.Compare), cmpopts.EquateEmpty()); diff != "" {
			return fmt.Errorf("documents with %q: -want, +got:\n%s", text, diff)
		}
	}
	return nil
}

// searchVectors must return only records that exist, at the distances of their last vectors.
func (s *served) searchVectors(p place, chroma *client.Client, collection client.Collection, vectors map[string][]float32) error {
	if collection.Dimension == nil {
		return nil
	}
	space, queries := spaceOf(s.t, collection), queriesOf(*collection.Dimension)[:20]
	kept := s.keptSpace(collection.ID, space)
	near, err := chroma.Query(s.t.Context(), collection.ID, client.Query{Embeddings: queries, Results: neighbours, Include: []string{"distances"}})
	if err != nil {
		return err
	}
	for i, ids := range near.IDs {
		for k, id := range ids {
			if vectors[id] == nil {
				return fmt.Errorf("a search returns %q, which does not exist", id)
			}
			want := distance(space, queries[i], vectors[id])
			if space != "l2" {
				want++
			}
			if got := float64(*near.Distances[i][k]); math.Abs(want-got) > 1e-3*(1+math.Abs(want)) {
				if kept {
					return fmt.Errorf("the distance of %q in %s: want %v, got %v", id, space, want, got)
				}
				excuseForgottenSpace.use(s.t)
			}
		}
	}
	switch got := recall(space, vectors, queries, near.IDs); {
	case len(vectors) == 0 || got >= leastRecall:
	case !kept:
		excuseForgottenSpace.use(s.t)
	case s.created[p]:
		excuseIndexOfServer.use(s.t)
	case s.emptied[p] && s.hasDeletedElements(p):
		excuseEmptiedCollection.use(s.t)
	default:
		return fmt.Errorf("the recall of %d records in %s is only %.2f", len(vectors), space, got)
	}
	return nil
}
