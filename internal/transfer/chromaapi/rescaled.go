package chromaapi

import (
	"context"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A rescaling is the kind of change from an old vector to a multiple of it.
type rescaling int

const (
	notRescaled rescaling = iota
	// plausible is a positive multiple, or zeros that no lost length can have made.
	plausible
	// zeroed are other zeros, and reversed is a negative multiple. A search shows whether the index still has the old direction.
	zeroed
	reversed
	// stray has a length that no embedding has.
	stray
)

// leastIndexed is the number of records from which a single node always searches its index, and not the vectors that it returns.
const leastIndexed = 100

// Rescaled finds the changes that a wrong length can explain.
func (r records) Rescaled(ctx context.Context, changes []transfer.VectorChange) (ids []string, damaged bool, err error) {
	if !r.normalizes {
		return nil, false, nil
	}
	byKind := map[rescaling][]transfer.VectorChange{}
	for _, change := range changes {
		if kind := rescalingOf(change.Vector, change.InTarget); kind != notRescaled {
			ids, byKind[kind] = append(ids, change.ID), append(byKind[kind], change)
		}
	}
	if len(byKind[stray]) > 0 {
		return ids, true, nil
	}
	for _, kind := range []rescaling{zeroed, reversed} { // A search can miss all records of one kind.
		if confirmed, err := r.confirms(ctx, byKind[kind]); !confirmed {
			return ids, true, err
		}
	}
	return ids, false, nil
}

// confirms says whether the index has the directions that the server has returned.
func (r records) confirms(ctx context.Context, changes []transfer.VectorChange) (bool, error) {
	if len(changes) == 0 {
		return true, nil
	}
	if count, err := r.count(ctx); err != nil || count < leastIndexed {
		return false, err
	}
	// With its own vector, a server that cannot filter by IDs finds the record too.
	query := transfer.Query{Vector: changes[0].Vector, Limit: max(len(changes), leastIndexed)}
	if isZero(query.Vector) {
		query.Vector = probes(len(query.Vector))[0]
	}
	expected := make(map[string]float64, len(changes))
	for _, change := range changes {
		query.Among = append(query.Among, change.ID)
		expected[change.ID], _ = cosine.measure(query.Vector, change.Vector)
	}
	found, err := r.query(ctx, query, "distances")
	return err == nil && hasDistances(found.neighbours(), expected), err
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

// rescalingOf does not count rounding.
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
	case square == 0:
		return zeroed
	case isZero(vector):
		return stray
	case !parallel || math.Abs(product/oldSquare-1) <= 1e-3:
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
