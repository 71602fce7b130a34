package valdstore

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// The object types that hold less than a float32.
const (
	float16 = "float16"
	uint8s  = "uint8"
)

const (
	// float16Tolerance is relative. It covers two roundings: before and after the vector is scaled.
	float16Tolerance = 1.0 / (1 << 9)
	// float16Step is the distance between the smallest numbers.
	float16Step = 1.0 / (1 << 24)
	float16Max  = 65504
	// usefulRounding is the share of a vector's length by which float16 may move it.
	usefulRounding = 0.01
	// NGT adds up squares in a float32. It drops or distorts shorter vectors, and scales longer ones to zeros.
	shortest, longest = 1e-15, 1e19
)

// sumTolerance is the relative error of a sum in a float32. Each term can add one rounding.
func sumTolerance(terms int) float64 { return max(1e-5, float64(terms)/(1<<23)) }

func (s settings) normalizes() bool { return strings.HasPrefix(s.DistanceType, "normalized") }

// rounded returns a vector with the numbers of the object type. The index scales it after that.
func (s settings) rounded(vector []float32) []float32 {
	out := slices.Clone(vector)
	for i, value := range vector {
		switch s.ObjectType {
		case uint8s:
			out[i] = float32(int64(value) & math.MaxUint8)
		case float16:
			const significantBits = 11
			_, exponent := math.Frexp(float64(value))
			step := max(float16Step, math.Ldexp(1, exponent-significantBits))
			out[i] = float32(math.RoundToEven(float64(value)/step) * step)
		}
	}
	return out
}

// same accepts a vector as it was sent, and as indexing changes it.
func (s settings) same(wanted, stored []float32) bool {
	if slices.EqualFunc(wanted, stored, func(a, b float32) bool { return math.Float32bits(a) == math.Float32bits(b) }) {
		return true
	}
	wanted = s.rounded(wanted)
	scale, relative, absolute := 1.0, 0.0, 0.0
	if s.normalizes() {
		scale, relative, absolute = 1/length(wanted), sumTolerance(len(wanted)), math.SmallestNonzeroFloat32
	}
	if s.ObjectType == float16 {
		relative, absolute = max(relative, float16Tolerance), float16Step
	}
	return slices.EqualFunc(wanted, stored, func(sent, got float32) bool {
		expected := float64(sent) * scale
		return math.Abs(float64(got)-expected) <= relative*math.Abs(expected)+absolute
	})
}

const needsFloat = " (it needs " + ngtFields + "objectType: float)"

// destroys names what the index accepts and returns unchanged, but drops or damages later, when it indexes.
func (s settings) destroys(vector []float32) string {
	for _, value := range vector {
		if s.ObjectType == uint8s && !(value > -1 && value < math.MaxUint8+1) ||
			s.ObjectType == float16 && math.Abs(float64(value)) > float16Max {
			return "a number outside the range of " + s.ObjectType + needsFloat
		}
	}
	if !s.normalizes() {
		return ""
	}
	if size := length(vector); !(size >= shortest && size <= longest) {
		return fmt.Sprintf("a vector of length %.3g (it needs a %sdistanceType that is not normalized)", size, ngtFields)
	}
	if length(s.rounded(vector)) == 0 {
		return tooSmall
	}
	return ""
}

const tooSmall = "numbers too small for float16" + needsFloat

// blurs names what the object type rounds beyond use.
func (s settings) blurs(vector []float32) string {
	stored := s.rounded(vector)
	switch moved := euclidean(vector, stored); {
	case s.ObjectType == uint8s && moved > 0: // Even large numbers can differ only in their fractions.
		return "a number with a fraction" + needsFloat
	case moved > usefulRounding*length(vector):
		return tooSmall
	case s.DistanceType != valdclient.Hyperbolic || moved == 0:
	case !inBall(vector): // Its distance to near vectors would be NaN.
		return "a vector that float16 moves off the hyperboloid of lorentz" + needsFloat
	case math.Abs(margin(stored)/margin(vector)-1) > usefulRounding:
		return "a vector too far from the origin for float16" + needsFloat
	}
	return ""
}
