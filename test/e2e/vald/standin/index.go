package standin

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// reportedDistance has the wrong names of Vald.
func (c Config) reportedDistance() string {
	return cmp.Or(map[string]string{"cos": "cosine", "normalizedcosine": "lorentz", "innerproduct": "normalizedangle"}[c.DistanceType], c.DistanceType)
}

// convert returns a vector as the index has it, or nil if the index drops it.
func (c Config) convert(values []float32) []float32 {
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
		const lowBits = 1<<13 - 1
		return math.Float32frombits((math.Float32bits(value) + lowBits/2) &^ lowBits)
	}
	return value
}

// nearest always uses the Euclidean distance.
func nearest(indexed map[string]valdclient.Vector, query []float32) (all []valdclient.Neighbor) {
	for id, vector := range indexed {
		sum := 0.0
		for i := range min(len(query), len(vector.Values)) {
			sum += math.Pow(float64(query[i]-vector.Values[i]), 2)
		}
		all = append(all, valdclient.Neighbor{ID: id, Distance: float32(math.Sqrt(sum))})
	}
	return closest(all)
}

// closest keeps one neighbor, whatever number a search asks for.
func closest(all []valdclient.Neighbor) []valdclient.Neighbor {
	slices.SortFunc(all, func(a, b valdclient.Neighbor) int { return cmp.Compare(a.Distance, b.Distance) })
	return all[:min(1, len(all))]
}
