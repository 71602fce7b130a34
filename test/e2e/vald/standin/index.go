package standin

import (
	"cmp"
	"math"
	"strings"
)

// reportedDistance has the wrong names of Vald.
func (c Config) reportedDistance() string {
	return cmp.Or(map[string]string{
		"cos": "cosine", "angle": "hamming", "hamming": "angle", "poincare": "unknown", "lorentz": "unknown",
		"normalizedangle": "poincare", "normalizedcosine": "lorentz", "innerproduct": "normalizedangle",
	}[c.DistanceType], c.DistanceType)
}

// convert returns a vector as the index has it, or nil if the index drops it.
func (c Config) convert(values []float32) []float32 {
	if c.DistanceType == "sparsejaccard" {
		return nil
	}
	out, sum := make([]float32, len(values)), float32(0)
	for i, value := range values {
		out[i] = c.round(value)
		sum += out[i] * out[i]
	}
	if !strings.HasPrefix(c.DistanceType, "normalized") {
		return out
	}
	if sum == 0 {
		return nil
	}
	for i := range out {
		out[i] = c.round(out[i] / float32(math.Sqrt(float64(sum))))
	}
	return out
}

func (c Config) round(value float32) float32 {
	switch c.ObjectType {
	case "uint8":
		return float32(uint8(int(value)))
	case "float16":
		const lowBits, smallestNormal, steps, overflow = 1<<13 - 1, 1.0 / (1 << 14), 1 << 24, 65520
		if size := math.Abs(float64(value)); size < smallestNormal {
			return float32(math.RoundToEven(float64(value)*steps) / steps)
		} else if size >= overflow {
			return value * float32(math.Inf(1))
		}
		all := math.Float32bits(value)
		return math.Float32frombits((all + lowBits/2 + all>>13&1) &^ lowBits)
	}
	return value
}
