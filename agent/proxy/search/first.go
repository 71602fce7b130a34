package search

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/volume/matching"
)

// searchFirst asks Chroma for the nearest records without the filter, and tests them. If too few match, it asks for more. It
// gives up when the matches seem to lie far from a vector of the search.
func (s *search) searchFirst(ctx context.Context, share float64) ([][]neighbor, error) {
	neighbors, unfinished := make([][]neighbor, len(s.vectors)), make([]int, len(s.vectors))
	for i := range unfinished {
		unfinished[i] = i
	}
	for len(unfinished) > 0 {
		depth := depthFor(s.results, share, s.collection.Records)
		if depth == 0 || depth*len(unfinished) > mostNeighbors {
			return nil, errMany
		}
		ids, distances, err := s.nearestRecords(ctx, unfinished, depth)
		if err != nil {
			return nil, err
		}
		for i, vector := range unfinished {
			neighbors[vector], err = s.firstMatches(ctx, ids[i], distances[i], share)
			if errors.Is(err, matching.ErrUndecided) {
				return nil, errMany
			}
			if err != nil {
				return nil, err
			}
		}
		// A vector that stays unfinished has fewer matches than it needs, so the next depth is more than twice this one.
		unfinished = slices.DeleteFunc(unfinished, func(vector int) bool { return len(neighbors[vector]) == s.results })
		for _, vector := range unfinished {
			share = min(share, float64(len(neighbors[vector]))/float64(depth))
		}
	}
	return neighbors, nil
}

// nearestRecords returns the JSON of their IDs and distances, with a list for each of some vectors.
func (s *search) nearestRecords(ctx context.Context, vectors []int, depth int) (ids, distances []string, _ error) {
	texts := make([]string, len(vectors))
	for i, vector := range vectors {
		texts[i] = s.texts[vector]
	}
	answer, err := s.post(ctx, "query", `{"include":["distances"],"n_results":`+strconv.Itoa(depth)+`,"query_embeddings":[`+strings.Join(texts, ",")+`]}`)
	if err != nil {
		return nil, nil, err
	}
	ids, distances = buffer.Elements(gjson.Get(answer, "ids").Raw), buffer.Elements(gjson.Get(answer, columnDistances).Raw)
	if len(ids) != len(vectors) || len(distances) != len(vectors) {
		return nil, nil, errDoubt
	}
	return ids, distances, nil
}

// firstMatches among the nearest records of one vector. It tests as many at a time as should give the missing ones.
func (s *search) firstMatches(ctx context.Context, idList, distanceList string, share float64) (found []neighbor, _ error) {
	ids, distances := buffer.Elements(idList), buffer.Elements(distanceList)
	if len(ids) != len(distances) {
		return nil, errDoubt
	}
	for len(ids) > 0 && len(found) < s.results {
		count := min(len(ids), 16+int(float64(s.results-len(found))/share))
		positions, err := s.collection.MatchingPositions(ctx, s.selection.Filter, "["+strings.Join(ids[:count], ",")+"]")
		if err != nil {
			return nil, err
		}
		for _, at := range positions[:min(len(positions), s.results-len(found))] {
			found = append(found, neighbor{id: strings.Clone(gjson.Parse(ids[at]).Str), distance: strings.Clone(distances[at])})
		}
		ids, distances = ids[count:], distances[count:]
	}
	return found, nil
}
