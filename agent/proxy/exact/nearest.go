package exact

import (
	"cmp"
	"math"
	"slices"

	"github.com/tphakala/simd/f32"
)

// A measure computes Chroma's distances in one space. A distance is NaN if Chroma's own might differ.
type measure struct {
	space   string
	queries [][]float32
	// lengths of the queries, for cosine.
	lengths []float32
	scratch []float32
}

func newMeasure(space string, queries [][]float32) measure {
	m := measure{space: space, queries: queries, scratch: make([]float32, len(queries[0]))}
	for _, vector := range queries {
		m.lengths = append(m.lengths, lengthOf(vector))
	}
	return m
}

// lengthOf a vector. It is NaN near the limits of a float32, where Chroma's normalization loses the vector.
func lengthOf(vector []float32) float32 {
	square := float64(f32.DotProduct(vector, vector))
	if square < 1e-30 || square > 1e30 {
		return float32(math.NaN())
	}
	return float32(math.Sqrt(square))
}

// distances of a vector, one for each query.
func (m measure) distances(vector []float32) []float32 {
	distances, length := make([]float32, 0, len(m.queries)), float32(0)
	if m.space == "cosine" {
		length = lengthOf(vector)
	}
	for i, query := range m.queries {
		distance := float32(math.NaN())
		switch m.space {
		case "l2": // Chroma's is squared.
			f32.Sub(m.scratch, query, vector)
			distance = f32.DotProduct(m.scratch, m.scratch)
		case "ip":
			distance = 1 - f32.DotProduct(query, vector)
		case "cosine":
			distance = 1 - f32.DotProduct(query, vector)/(m.lengths[i]*length)
		}
		distances = append(distances, distance)
	}
	return distances
}

// A neighbor is one of the matches, by its position.
type neighbor struct {
	match    int
	distance float32
}

// nearest returns the nearest matches for each query. The distances have a row for each match. Of two matches
// with the same distance, the older record comes first.
func nearest(distances [][]float32, queries, results int) [][]neighbor {
	all, found := make([]neighbor, len(distances)), make([][]neighbor, queries)
	for query := range found {
		for match := range all {
			all[match] = neighbor{match, distances[match][query]}
		}
		slices.SortFunc(all, func(a, b neighbor) int {
			return cmp.Or(cmp.Compare(a.distance, b.distance), a.match-b.match)
		})
		found[query] = slices.Clone(all[:min(results, len(all))])
	}
	return found
}
