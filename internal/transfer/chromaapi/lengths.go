package chromaapi

import (
	"context"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// LostVectors names the records whose lengths a cosine index has lost. The server returns zeros for them, without an
// error. Only a search tells them from zeros that a client has written.
func (r records) LostVectors(ctx context.Context, all []transfer.Record) ([]string, error) {
	zeros := idsWithZeros(all)
	if !r.normalizes || len(zeros) == 0 {
		return nil, nil
	}
	query := transfer.Query{Vector: probes(len(all[0].Vector))[0], Limit: len(zeros), Among: zeros}
	found, err := r.query(ctx, query, "distances")
	if err != nil {
		return nil, err
	}
	// A client can have replaced its zeros before the search.
	again, err := r.Get(ctx, lostAmong(zeros, found.neighbours()))
	return lostAmong(idsWithZeros(again), found.neighbours()), err
}

func idsWithZeros(all []transfer.Record) (ids []string) {
	for _, record := range all {
		if isZero(record.Vector) {
			ids = append(ids, record.ID)
		}
	}
	return ids
}

// isZero includes numbers that are too small for the server to compute their length.
func isZero(vector []float32) bool {
	return !slices.ContainsFunc(vector, func(component float32) bool { return math.Abs(float64(component)) >= smallestExact })
}

// lostAmong judges vectors of zeros by a search: a real one has the distance 1 from each query. Searches also miss healthy
// records, so a missed record counts as lost only if the search has found a lost one.
func lostAmong(zeros []string, found []transfer.Neighbour) []string {
	distances := make(map[string]float64, len(found))
	for _, neighbour := range found {
		distances[neighbour.ID] = neighbour.Distance
	}
	unproven := slices.DeleteFunc(slices.Clone(zeros), func(id string) bool { return distances[id] == 1 })
	if !slices.ContainsFunc(unproven, func(id string) bool { _, has := distances[id]; return has }) {
		return nil
	}
	return unproven
}
