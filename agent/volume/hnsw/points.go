package hnsw

import (
	"math"
	"slices"
	"unsafe"

	"github.com/tphakala/simd/f32"
	"github.com/tphakala/simd/i8"
)

// points are the vectors, seen from their center and quantized to 8 bits. A build spends most of its time reading vectors from memory.
// Where the quantized values could give a wrong order, a distance comes from the exact vectors.
type points struct {
	space     string
	dimension int
	// values has a row of this width for each point.
	width  int
	values []int8
	sizes  []size
	// exact returns the vector of an element, as the index has it.
	exact func(element uint32) []float32
}

// size of a point.
type size struct {
	// factor of its values, and the square of its length.
	factor, square float32
	// offset is the point's own share of each distance.
	offset float32
	// blur is the square of the distance within which the rounding of its values can change an order. It can be infinite.
	blur float32
}

func newPoints(space string, count, dimension int, exact func(element uint32) []float32) *points {
	width := rowWidth(dimension)
	p := &points{space: space, dimension: dimension, width: width, values: onHugePages[int8](count * width), sizes: make([]size, count), exact: exact}
	center, scratch := p.center(), make([]float32, dimension)
	for element := range p.count() {
		p.sizes[element] = p.quantize(element, center, scratch)
	}
	return p
}

// onHugePages returns a slice for random access. With small pages, the processor would look up the address of nearly every row.
func onHugePages[T int8 | uint32](length int) []T {
	all := make([]T, length)
	//nolint:gosec // It is the same memory.
	bytes := unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(all))), length*int(unsafe.Sizeof(T(0))))
	if len(bytes) >= 2<<20 {
		adviseHugePages(bytes)
	}
	return all
}

func (p *points) count() uint32 { return uint32(len(p.sizes)) } //nolint:gosec // An index has fewer than 2^32 elements.

// center has the median of each dimension, from a sample. One extreme value would move the mean away from all other vectors.
func (p *points) center() []float32 {
	const samples = 255
	var sample [][]float32 // Copies, because the kernel drops the pages of the vectors when memory is short.
	for element := uint32(0); element < p.count(); element += 1 + p.count()/samples {
		sample = append(sample, slices.Clone(p.exact(element)))
	}
	center, values := make([]float32, p.dimension), []float32(nil)
	for i := range center {
		values = values[:0]
		for _, vector := range sample {
			if finite(vector[i]) {
				values = append(values, vector[i])
			}
		}
		slices.Sort(values)
		if len(values) > 0 {
			center[i] = values[len(values)/2]
		}
	}
	return center
}

func finite(value float32) bool { return math.Abs(float64(value)) <= math.MaxFloat32 }

// quantize the vector of an element, and return its size.
func (p *points) quantize(element uint32, center, scratch []float32) size {
	// Within these limits, no step of a distance overflows or underflows.
	const least, most = 1e-30, 1e36
	vector, imprecise := p.exact(element), size{blur: float32(math.Inf(1))}
	f32.Sub(scratch, vector, center)
	own := f32.DotProduct(vector, vector)
	if square := f32.DotProduct(scratch, scratch); !(square > least && square < most && own < most) || p.space == "cosine" && own == 0 {
		return imprecise
	}
	factor, values := max(f32.Max(scratch), -f32.Min(scratch))/math.MaxInt8, p.of(element)
	for i, value := range scratch {
		values[i] = int8(math.RoundToEven(float64(value / factor)))
	}
	s := size{factor: factor, square: factor * factor * float32(i8.DotProduct(values, values)), blur: float32(p.dimension) * factor * factor}
	s.offset = s.square
	if p.space == "ip" {
		// x·y = (x-c)·(y-c) + (x·c - c·c/2) + (y·c - c·c/2). The rounding hides the direction of a vector that is much shorter than c.
		s.offset = f32.DotProduct(center, center) - 2*f32.DotProduct(vector, center)
		if own < s.blur {
			return imprecise
		}
	}
	return s
}

// precise says whether the quantized values of a point are of any use. Those of an extreme vector are not.
func (p *points) precise(element uint32) bool { return finite(p.sizes[element].blur) }

func (p *points) of(element uint32) []int8 { return p.values[int(element)*p.width:][:p.width] }

// distance between two points. Only the order of distances matters. It is never NaN.
func (p *points) distance(a, b uint32) float32 {
	if _, distance, reliable := p.sizes[a].estimate(p.sizes[b], i8.DotProduct(p.of(a), p.of(b))); reliable {
		return distance
	}
	return p.exactDistance(a, b)
}

// distancesTo several points. The slice products is scratch space.
func (p *points) distancesTo(distances []float32, products []int32, from uint32, others []uint32) {
	prefetch(p.sizes, 1, others)
	multiply(products, p.of(from), p.values, others)
	own, sizes := p.sizes[from], p.sizes
	for i, other := range others {
		_, distance, reliable := own.estimate(sizes[other], products[i])
		if !reliable {
			distance = p.exactDistance(from, other)
		}
		distances[i] = distance
	}
}

// gapsTo several points. A gap is the square of the Euclidean distance. It differs from the distance only with inner products.
func (p *points) gapsTo(gaps []float32, products []int32, from uint32, others []uint32) {
	multiply(products, p.of(from), p.values, others)
	own, sizes := p.sizes[from], p.sizes
	for i, other := range others {
		gap, _, reliable := own.estimate(sizes[other], products[i])
		if !reliable {
			gap = p.exactGap(from, other)
		}
		gaps[i] = gap
	}
}

// estimate the gap and the distance between two points from the product of their values.
func (x size) estimate(y size, product int32) (gap, distance float32, reliable bool) {
	twice := 2 * x.factor * y.factor * float32(product)
	gap = x.square + y.square - twice
	return gap, x.offset + y.offset - twice, gap > x.blur+y.blur
}

// exactDistance is -2 times the inner product, or the gap, which also gives the order of normalized vectors.
func (p *points) exactDistance(a, b uint32) float32 {
	if p.space == "ip" {
		return farIfNaN(-2 * f32.DotProduct(p.exact(a), p.exact(b)))
	}
	return p.exactGap(a, b)
}

func (p *points) exactGap(a, b uint32) float32 {
	x, y := p.exact(a), p.exact(b)
	if p.space == "cosine" && (isZero(x) || isZero(y)) {
		return 2 // For the server, the zero vector is at a right angle to all vectors.
	}
	length := f32.EuclideanDistance(x, y)
	return farIfNaN(length * length)
}

func farIfNaN(distance float32) float32 {
	if isNaN(distance) {
		return float32(math.Inf(1))
	}
	return distance
}

func isZero(vector []float32) bool {
	return !slices.ContainsFunc(vector, func(value float32) bool { return value != 0 })
}

func isNaN(value float32) bool { return math.IsNaN(float64(value)) }
