package search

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

// each tells visit the distance of a vector from each query.
func (m measure) each(vector []float32, visit func(query int, distance float32)) {
	length := float32(0)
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
		visit(i, distance)
	}
}

// A measured record.
type measured struct {
	row      int64
	distance float32
}

// A ranking keeps the nearest records of each query. Of two records with the same distance, the older one comes first.
type ranking struct {
	measure measure
	results int
	best    [][]measured
	// isDoubtful says that a distance was not finite.
	isDoubtful bool
}

func newRanking(space string, queries [][]float32, results int) *ranking {
	return &ranking{measure: newMeasure(space, queries), results: results, best: make([][]measured, len(queries))}
}

func (r *ranking) add(row int64, vector []float32) {
	r.measure.each(vector, func(query int, distance float32) {
		r.isDoubtful = r.isDoubtful || !isFinite(distance)
		if r.best[query] = append(r.best[query], measured{row, distance}); len(r.best[query]) > 2*r.results+32 {
			r.trim(query)
		}
	})
}

func (r *ranking) trim(query int) {
	best := r.best[query]
	slices.SortFunc(best, func(a, b measured) int { return cmp.Or(cmp.Compare(a.distance, b.distance), cmp.Compare(a.row, b.row)) })
	r.best[query] = best[:min(len(best), r.results)]
}

// nearest returns the records for each query. They are not valid if Chroma's own distances might differ.
func (r *ranking) nearest() (_ [][]measured, valid bool) {
	for query := range r.best {
		r.trim(query)
	}
	return r.best, !r.isDoubtful
}
