package hnsw

import (
	"math"

	"github.com/tphakala/simd/f32"
	"github.com/tphakala/simd/i8"
)

// points are the vectors, quantized to 8 bits. A build spends most of its time reading vectors from memory.
type points struct {
	dimension int
	values    []int8
	sizes     []size
	// product says that the distance is the inner product. Otherwise it is the square of the Euclidean distance, which also gives the
	// order of normalized vectors.
	product bool
	// exact returns the original vector of an element, for points that are too near to tell apart.
	exact func(element uint32) []float32
}

// size of a point: the factor of its values, and the square of its length.
type size struct{ factor, square float32 }

func newPoints(count, dimension int, product bool) *points {
	return &points{dimension: dimension, values: make([]int8, count*dimension), sizes: make([]size, count), product: product}
}

// set a point to a vector, seen from the center of all vectors.
func (p *points) set(element uint32, vector, center []float32) {
	largest := float32(math.SmallestNonzeroFloat32 * math.MaxInt8)
	for i := range vector {
		vector[i] -= center[i]
		largest = max(largest, vector[i], -vector[i])
	}
	factor, values := largest/math.MaxInt8, p.of(element)
	for i, value := range vector {
		values[i] = int8(math.RoundToEven(float64(value / factor)))
	}
	p.sizes[element] = size{factor, factor * factor * float32(i8.DotProduct(values, values))}
}

func (p *points) of(element uint32) []int8 { return p.values[int(element)*p.dimension:][:p.dimension] }

// distance between two points. Only the order of distances matters.
func (p *points) distance(a, b uint32) float32 {
	return p.distanceWith(a, b, i8.DotProduct(p.of(a), p.of(b)))
}

// distanceWith is the distance, given the product of the values.
func (p *points) distanceWith(a, b uint32, product int32) float32 {
	x, y := p.sizes[a], p.sizes[b]
	dot := x.factor * y.factor * float32(product)
	if p.product {
		return -dot
	}
	// Below this distance, the rounding of the values can change the order.
	reliable := float32(p.dimension) * (x.factor*x.factor + y.factor*y.factor)
	distance := x.square + y.square - 2*dot
	if distance < reliable {
		exact := f32.EuclideanDistance(p.exact(a), p.exact(b))
		return exact * exact
	}
	return distance
}
