// Package nearest finds the nearest vectors by comparing all of them, with the distances of Chroma.
package nearest

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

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

// A Record with its distance. Its Row is any number that the caller has chosen.
type Record struct {
	Row      int64
	Distance float32
}

// A Ranking keeps the nearest records of each query. Of two records with the same distance, the lower row comes first.
type Ranking struct {
	measure measure
	results int
	best    [][]Record
	// isDoubtful says that a distance was not finite.
	isDoubtful bool
}

// NewRanking needs at least one query.
func NewRanking(space string, queries [][]float32, results int) *Ranking {
	return &Ranking{measure: newMeasure(space, queries), results: results, best: make([][]Record, len(queries))}
}

// Add a record. Its vector has the dimension of the queries.
func (r *Ranking) Add(row int64, vector []float32) {
	r.measure.each(vector, func(query int, distance float32) {
		r.isDoubtful = r.isDoubtful || !isFinite(distance)
		if r.best[query] = append(r.best[query], Record{row, distance}); len(r.best[query]) > 2*r.results+32 {
			r.trim(query)
		}
	})
}

func (r *Ranking) trim(query int) {
	best := r.best[query]
	slices.SortFunc(best, func(a, b Record) int { return cmp.Or(cmp.Compare(a.Distance, b.Distance), cmp.Compare(a.Row, b.Row)) })
	r.best[query] = best[:min(len(best), r.results)]
}

// Nearest returns the records for each query. They are not valid if Chroma's own distances might differ.
func (r *Ranking) Nearest() (_ [][]Record, valid bool) {
	for query := range r.best {
		r.trim(query)
	}
	return r.best, !r.isDoubtful
}

// DistanceText has a point, because Python would otherwise read an integer.
func (r Record) DistanceText() string {
	text := strconv.FormatFloat(float64(r.Distance), 'f', -1, 32)
	if !strings.Contains(text, ".") {
		text += ".0"
	}
	return text
}
