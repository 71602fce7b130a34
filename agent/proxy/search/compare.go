package search

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/proxy/nearest"
)

// compare the vectors of all matches with those of the search. The log has them as bytes. Chroma's JSON takes three times as long,
// so the search is left to Chroma if the log lacks more than a few.
func (s *search) compare(ctx context.Context, rows []int64, few int) (*http.Response, error) {
	// Without conditions, Chroma's search fails for an ID that does not exist.
	if !s.sent.hasConditions() && len(rows) != s.sent.distinctIDs() || min(len(rows), s.results)*len(s.vectors) > mostNeighbors {
		return nil, errDoubt
	}
	ranked := nearest.NewRanking(s.collection.Parameters.Space, s.vectors, s.results)
	var missing []int64
	for part := range slices.Chunk(rows, max(1, 2000/len(s.vectors))) { // Other searches get the connection between two parts.
		lacking, err := s.collection.Vectors(ctx, part, ranked.Add)
		if missing = append(missing, lacking...); err != nil {
			return nil, err
		}
	}
	if len(missing) > few {
		return nil, errMany
	}
	if err := s.fetchVectors(ctx, missing, ranked.Add); err != nil {
		return nil, err
	}
	best, valid := ranked.Nearest()
	if !valid {
		return nil, errDoubt
	}
	var chosen []int64
	for _, one := range slices.Concat(best...) {
		chosen = append(chosen, one.Row)
	}
	ids, err := s.collection.IDs(ctx, chosen)
	if err != nil {
		return nil, err
	}
	neighbors := make([][]neighbor, len(best))
	for i, ofQuery := range best {
		for _, one := range ofQuery {
			id, exists := ids[one.Row]
			if !exists {
				return nil, errStale
			}
			neighbors[i] = append(neighbors[i], neighbor{id: id, distance: one.DistanceText()})
		}
	}
	return s.respond(ctx, neighbors)
}

// fetchVectors from Chroma, in answers of about a megabyte. It leaves out a record that has been deleted.
func (s *search) fetchVectors(ctx context.Context, rows []int64, visit func(row int64, vector []float32)) error {
	for part := range slices.Chunk(rows, max(1, 100_000/s.collection.Dimension)) {
		ids, err := s.collection.IDs(ctx, part)
		if err != nil {
			return err
		}
		if len(ids) == 0 {
			continue
		}
		answer, err := s.post(ctx, "get", getOf(slices.Collect(maps.Values(ids)), []string{columnEmbeddings}, ""))
		if err != nil {
			return err
		}
		rowOf := make(map[string]int64, len(ids))
		for row, id := range ids {
			rowOf[id] = row
		}
		returned := gjson.Get(answer, "ids").Array()
		valid := nearest.EachVector(gjson.Get(answer, columnEmbeddings).Raw, s.collection.Dimension, func(vector []float32, _ string) {
			if len(returned) > 0 {
				visit(rowOf[returned[0].Str], vector)
				returned = returned[1:]
			}
		})
		if !valid || len(returned) > 0 {
			return errDoubt
		}
	}
	return nil
}
