package chromaapi

import (
	"context"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Doubts a vector of a cosine index that differs only in its length. No search can prove a length.
func (r records) Doubts(vector, inTarget []float32) bool {
	return r.normalizes && isRescaled(vector, inTarget)
}

// isRescaled says whether a vector is zeros or a multiple of an old one. Rounding does not count, nor does the length 1,
// which clients give their vectors on purpose.
func isRescaled(vector, old []float32) bool {
	if len(vector) != len(old) || isZero(old) {
		return false
	}
	var square, oldSquare, product float64
	for i := range vector {
		x, y := float64(vector[i]), float64(old[i])
		square, oldSquare, product = square+x*x, oldSquare+y*y, product+x*y
	}
	parallel := len(vector) > 1 && product*product >= (1-1e-12)*square*oldSquare
	return isZero(vector) || parallel && math.Abs(product/oldSquare-1) > 1e-3 && math.Abs(square-1) > 1e-3
}

// LostVectors names the records whose lengths a cosine index has lost. The server returns zeros for them, without an error.
// Only a search tells them from zeros that a client has written.
func (r records) LostVectors(ctx context.Context, all []transfer.Record) ([]string, error) {
	var zeros []string
	for _, record := range all {
		if r.normalizes && isZero(record.Vector) {
			zeros = append(zeros, record.ID)
		}
	}
	if len(zeros) == 0 {
		return nil, nil
	}
	found, err := r.query(ctx, transfer.Query{Vector: probes(len(all[0].Vector))[0], Limit: len(zeros), Among: zeros}, "distances")
	if err != nil {
		return nil, err
	}
	return lostAmong(zeros, found.neighbours()), nil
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
