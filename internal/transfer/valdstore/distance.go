package valdstore

import (
	"math"
	"math/bits"
	"strings"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// sameDistance accepts equal distances, and those that differ only because each index rounds in its own way.
func sameDistance(source, target settings) func(query, vector []float32, inSource, inTarget float64) bool {
	return func(query, vector []float32, inSource, inTarget float64) bool {
		return math.Abs(inSource-inTarget) <= sumTolerance(len(query))*math.Abs(inSource) ||
			source.explains(query, vector, inSource) && target.explains(query, vector, inTarget)
	}
}

// explains says whether an index with these settings finds a vector at this distance. It compares before roots and
// inverse cosines, because these enlarge the errors of near vectors.
func (s settings) explains(query, vector []float32, distance float64) bool {
	if len(query) != len(vector) || len(query) == 0 {
		return false
	}
	a, b, tolerance := s.rounded(query), s.rounded(vector), sumTolerance(len(query))
	if s.normalizes() && s.ObjectType == float16 {
		tolerance += float16Tolerance
	}
	near := func(got, expected, scale float64) bool { return math.Abs(got-expected) <= tolerance*scale }
	cosine := dot(a, b) / length(a) / length(b)
	switch name := s.DistanceType; {
	case name == "l1":
		return near(distance, sum(a, b, func(x, y float64) float64 { return math.Abs(x - y) }), distance)
	case name == "l2", name == "innerproduct": // Vald v1.8.0 searches both with the Euclidean distance.
		return near(distance, euclidean(a, b), distance)
	case name == "normalizedl2":
		return near(1-distance*distance/2, cosine, 1)
	case strings.HasSuffix(name, "cosine"):
		return near(1-distance, cosine, 1)
	case strings.HasSuffix(name, "angle"):
		return near(math.Cos(distance), cosine, 1)
	case name == valdclient.Hyperbolic && inBall(a):
		apart := euclidean(a, b)
		return near(math.Cosh(distance), 1+2*apart*apart/margin(a)/margin(b), math.Cosh(distance))
	case name == valdclient.Hyperbolic:
		return near(math.Cosh(distance), minkowski(a, b), math.Cosh(distance))
	case name == "hamming" && s.ObjectType == uint8s:
		return distance == sum(a, b, differentBits)
	case name == "jaccard" && s.ObjectType == uint8s:
		return near(distance, sum(a, b, differentBits)/sum(a, b, setBits), 1)
	}
	return false
}

// inBall tells the two hyperbolic distances apart: poincare takes only these vectors, and lorentz only others.
func inBall(vector []float32) bool { return length(vector) < 1 }

// margin falls to zero at the edge of the ball, where the distances of poincare become infinite.
func margin(vector []float32) float64 { return 1 - dot(vector, vector) }

func sum(a, b []float32, term func(x, y float64) float64) (total float64) {
	for i := range a {
		total += term(float64(a[i]), float64(b[i]))
	}
	return total
}

func dot(a, b []float32) float64 { return sum(a, b, func(x, y float64) float64 { return x * y }) }

func length(vector []float32) float64 { return math.Sqrt(dot(vector, vector)) }

func euclidean(a, b []float32) float64 {
	return math.Sqrt(sum(a, b, func(x, y float64) float64 { return (x - y) * (x - y) }))
}

func minkowski(a, b []float32) float64 { return dot(a[:1], b[:1]) - dot(a[1:], b[1:]) }

func differentBits(x, y float64) float64 { return float64(bits.OnesCount8(uint8(x) ^ uint8(y))) }

func setBits(x, y float64) float64 { return float64(bits.OnesCount8(uint8(x) | uint8(y))) }
