package chromaapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Examine finds the distance of a collection with a search. Its description and its metadata can both be wrong.
// If no distance explains the answers, the collection is suspect.
func (s *Server) Examine(ctx context.Context, collection transfer.Collection) (transfer.Collection, error) {
	count, err := s.Count(ctx, collection)
	if err != nil {
		return collection, err
	}
	described, likely := settingsOf(collection), likelySpace(collection)
	if count == 0 || collection.Dimension == 0 {
		// Clients of Chroma 1.x name an embedding function.
		unmarked := collection.Dimension > 0 && described.mayBeLegacy() && described.EmbeddingFunction == nil
		if collection.Distance = string(likely); likely != described.space() || unmarked {
			collection.Warnings = append(collection.Warnings,
				fmt.Sprintf("The collection is empty, so no search can show its distance. "+
					"Its metadata suggests %s.", likely))
		}
		return collection, nil
	}
	collection.Probes = probes(collection.Dimension)
	fitting, contradicts, err := s.open(collection).findSpaces(ctx, collection.Probes, described.tolerance)
	// Only an exact index must agree with its vectors. A distributed one decides for itself whether it quantizes.
	if contradicts && !collection.Distributed && described.tolerance == exactTolerance {
		collection.Suspect = cmp.Or(collection.Suspect, "its vectors contradict its searches")
		return collection, nil
	}
	if len(fitting) == 0 {
		collection.Warnings = append(collection.Warnings,
			fmt.Sprintf("A search of the source does not show its distance: %v.",
				cmp.Or(err, errors.New("its vectors do not explain the answer"))))
		return collection, ctx.Err()
	}
	if !slices.Contains(fitting, likely) {
		if likely = fitting[0]; len(fitting) > 1 {
			collection.Warnings = append(collection.Warnings,
				fmt.Sprintf("Its vectors fit the distances %v alike. It gets %s.", fitting, likely))
		}
	}
	collection.Distance = string(likely)
	return corrected(collection), nil
}

// findSpaces returns the spaces that explain the answers to some queries, or says that the vectors contradict them.
// The server reads a vector after it has computed the distance, and a client can write in between. So only the
// measurements that each round repeats can contradict.
func (r records) findSpaces(
	ctx context.Context, queries [][]float32, tolerance float64,
) (fitting []space, contradicts bool, err error) {
	const rounds = 10
	var repeated []measurement
	for round := range rounds {
		var measured []measurement
		// A wrong guess would stay in the target, so a failure is worth some more attempts.
		err = r.server.retry(ctx, time.Second, func() (transient bool, err error) {
			measured, err = r.measure(ctx, queries)
			return statusOf(err) == http.StatusInternalServerError, err
		})
		fitting = spacesOf(measured, tolerance)
		if len(measured) == 0 || len(fitting) > 0 {
			return fitting, false, err
		}
		if round == 0 {
			repeated = slices.DeleteFunc(slices.Clone(measured), measurement.underflows)
		}
		repeated = slices.DeleteFunc(repeated, func(m measurement) bool { return !slices.ContainsFunc(measured, m.equals) })
	}
	fitting = spacesOf(repeated, tolerance)
	return fitting, len(repeated) > 0 && len(fitting) == 0, nil
}

// results has one list for each query. Chroma writes null for a number that is not finite.
type results struct {
	IDs        [][]string     `json:"ids"`
	Distances  [][]*float64   `json:"distances"`
	Embeddings [][][]*float32 `json:"embeddings"`
}

func (r results) neighbours() (all []transfer.Neighbour) {
	for i, distance := range r.Distances[0] {
		if distance != nil {
			all = append(all, transfer.Neighbour{ID: r.IDs[0][i], Distance: *distance})
		}
	}
	return all
}

func (r records) query(ctx context.Context, query transfer.Query, include ...string) (found results, err error) {
	body := map[string]any{"query_embeddings": [][]float32{query.Vector}, "n_results": query.Limit, "include": include}
	if len(query.Among) > 0 {
		body["ids"] = query.Among
	}
	answer, err := r.call(ctx, post(r.path+"/query", body))
	if err != nil {
		return found, err
	}
	if json.Unmarshal(answer, &found) != nil || len(found.IDs) != 1 || len(found.Distances) != 1 ||
		len(found.Distances[0]) != len(found.IDs[0]) {
		return found, errors.New("the answer has no distances")
	}
	return found, nil
}

func (r records) measure(ctx context.Context, queries [][]float32) (all []measurement, err error) {
	for _, query := range queries {
		found, err := r.query(ctx, transfer.Query{Vector: query, Limit: 5}, "distances", "embeddings")
		if err != nil {
			return nil, err
		}
		vectors := slices.Concat(found.Embeddings...)
		for i, distance := range found.Distances[0] {
			if distance == nil || i >= len(vectors) || len(vectors[i]) != len(query) || slices.Contains(vectors[i], nil) {
				continue
			}
			one := measurement{query: query, distance: *distance}
			for _, component := range vectors[i] {
				one.vector = append(one.vector, *component)
			}
			all = append(all, one)
		}
	}
	return all, nil
}

// Search filters by IDs only if it misses half of them otherwise. With that filter, Chroma walks its whole index.
func (r records) Search(ctx context.Context, query transfer.Query) ([]transfer.Neighbour, error) {
	found, err := r.query(ctx, transfer.Query{Vector: query.Vector, Limit: query.Limit}, "distances")
	missed := slices.DeleteFunc(slices.Clone(query.Among), func(id string) bool {
		return err != nil || slices.Contains(found.IDs[0], id)
	})
	if 2*len(missed) >= max(1, len(query.Among)) {
		found, err = r.query(ctx, query, "distances")
	}
	if err != nil {
		return nil, err
	}
	return found.neighbours(), nil
}
