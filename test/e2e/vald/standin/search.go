package standin

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// search rounds and scales the query like a vector, and returns all distances.
func (c Config) search(indexed map[string]valdclient.Vector, query []float32) (all []valdclient.Neighbor, err error) {
	if int64(len(query)) != c.Dimension {
		return nil, status.Error(codes.InvalidArgument, "the query has another dimension")
	}
	if query = c.convert(query); query == nil {
		return nil, status.Error(codes.Internal, "cannot scale the query")
	}
	for id, vector := range indexed {
		all = append(all, valdclient.Neighbor{ID: id, Distance: float32(c.distance(query, vector.Values))})
	}
	return all, nil
}

// distance knows hamming and jaccard only for uint8.
func (c Config) distance(a, b []float32) float64 {
	var l1, squares, ab, aa, bb, both, either float64
	for i := range a {
		x, y := float64(a[i]), float64(b[i])
		l1, squares, ab, aa, bb = l1+math.Abs(x-y), squares+(x-y)*(x-y), ab+x*y, aa+x*x, bb+y*y
		both += float64(bits.OnesCount8(uint8(x) & uint8(y)))
		either += float64(bits.OnesCount8(uint8(x) | uint8(y)))
	}
	switch c.DistanceType {
	case "l1":
		return l1
	case "cos", "cosine":
		return math.Abs(1 - ab/math.Sqrt(aa*bb))
	case "angle":
		return math.Acos(max(-1, min(1, ab/math.Sqrt(aa*bb))))
	case "normalizedcosine":
		return math.Abs(1 - ab)
	case "normalizedangle":
		return math.Acos(max(-1, min(1, ab)))
	case "normalizedl2":
		return math.Sqrt(max(0, 2-2*ab))
	case "hamming":
		return either - both
	case "jaccard":
		return 1 - both/either
	case "poincare":
		return math.Acosh(1 + 2*squares/(1-aa)/(1-bb))
	case "lorentz":
		return math.Acosh(2*float64(a[0])*float64(b[0]) - ab)
	}
	return math.Sqrt(squares) // Vald also uses this for the inner product.
}

// closest has each ID once.
func closest(all []valdclient.Neighbor, limit int) []valdclient.Neighbor {
	slices.SortFunc(all, func(a, b valdclient.Neighbor) int {
		return cmp.Or(cmp.Compare(a.Distance, b.Distance), cmp.Compare(a.ID, b.ID))
	})
	seen := map[string]int{}
	all = slices.DeleteFunc(all, func(n valdclient.Neighbor) bool {
		seen[n.ID]++
		return seen[n.ID] > 1
	})
	return all[:min(limit, len(all))]
}
