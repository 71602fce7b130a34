package chromaapi

import (
	"context"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A rescaling says how a vector differs from an old one in its length, and so what can show that a client has written it.
type rescaling int

const (
	notRescaled rescaling = iota
	// plausible is a positive multiple, or zeros without the signs of a direction. Only other records can speak against it.
	plausible
	// reversed is a negative multiple. A search shows the real direction.
	reversed
	// zeroed can be a direction times 0. A search shows that direction, unless the collection is small.
	zeroed
	// stray has a length that no embedding has.
	stray
)

// leastIndexed is the number of records from which a single node always searches its index, and not the vectors that it returns.
const leastIndexed = 100

// Doubts all rescaled vectors of a batch, or none. Lengths are lost many at a time, and no search can prove a single one.
func (r records) Doubts(ctx context.Context, changes []transfer.VectorChange) (ids []string) {
	if !r.normalizes {
		return nil
	}
	byKind := map[rescaling][]transfer.VectorChange{}
	for _, change := range changes {
		if kind := rescalingOf(change.Vector, change.InTarget); kind != notRescaled {
			ids, byKind[kind] = append(ids, change.ID), append(byKind[kind], change)
		}
	}
	if len(byKind[zeroed]) > 0 {
		if count, err := r.count(ctx); err != nil || count < leastIndexed {
			return ids
		}
	}
	if len(byKind[stray]) > 0 || !r.confirms(ctx, slices.Concat(byKind[zeroed], byKind[reversed])) {
		return ids
	}
	return nil
}

// confirms says whether the index has the directions that the server has returned. A failed search confirms nothing.
func (r records) confirms(ctx context.Context, changes []transfer.VectorChange) bool {
	if len(changes) == 0 {
		return true
	}
	query := transfer.Query{Vector: searchable(changes[0].InTarget), Limit: max(len(changes), leastIndexed)}
	expected := make(map[string]float64, len(changes))
	for _, change := range changes {
		query.Among = append(query.Among, change.ID)
		expected[change.ID] = 1
		if !isZero(change.Vector) {
			expected[change.ID], _ = cosine.measure(query.Vector, change.Vector)
		}
	}
	found, err := r.query(ctx, query, "distances")
	return err == nil && hasDistances(found.neighbours(), expected)
}

// searchable scales a vector to the largest value ±1. The server cannot search with one whose squares overflow or vanish.
func searchable(vector []float32) (scaled []float32) {
	largest := max(slices.Max(vector), -slices.Min(vector))
	for _, value := range vector {
		scaled = append(scaled, value/largest)
	}
	return scaled
}

// hasDistances says whether a search has found some of the records, and each at the expected distance.
func hasDistances(found []transfer.Neighbour, expected map[string]float64) (some bool) {
	for _, neighbour := range found {
		distance, asked := expected[neighbour.ID]
		if asked && math.Abs(distance-neighbour.Distance) > exactTolerance {
			return false
		}
		some = some || asked
	}
	return some
}

// rescalingOf counts neither rounding nor the length 1, which clients give their vectors on purpose.
func rescalingOf(vector, old []float32) rescaling {
	if len(vector) != len(old) || isZero(old) {
		return notRescaled
	}
	var square, oldSquare, product float64
	for i := range vector {
		x, y := float64(vector[i]), float64(old[i])
		square, oldSquare, product = square+x*x, oldSquare+y*y, product+x*y
	}
	parallel := len(vector) > 1 && product*product >= (1-1e-12)*square*oldSquare
	switch {
	case square == 0 && slices.Min(old) < 0 && slices.Max(old) > 0 && !hasMinus(vector):
		return plausible
	case isZero(vector):
		return zeroed
	case !parallel || math.Abs(product/oldSquare-1) <= 1e-3 || math.Abs(square-1) <= 1e-3:
		return notRescaled
	case square < 1e-12 || square > 1e12:
		return stray
	case product < 0:
		return reversed
	}
	return plausible
}

// hasMinus includes -0, which the server returns for a negative value times 0.
func hasMinus(vector []float32) bool {
	return slices.ContainsFunc(vector, func(value float32) bool { return math.Signbit(float64(value)) })
}
