package hnsw

import "math"

// normalize a vector for the cosine distance, and return its length. The server returns their product as the vector of the record.
//
// Chroma sums the squares in 32 bits, and loses very long and very short vectors. This function loses only those whose length is no
// float32. For them the server returns NaN, as from its own index.
func normalize(vector []float32) float32 {
	sum := 0.0
	for _, value := range vector {
		sum += float64(value) * float64(value)
	}
	length := float32(math.Sqrt(sum))
	divisor := float64(length)
	if !finite(length) {
		length, divisor = float32(math.NaN()), math.Sqrt(sum)
	}
	if !(divisor > 0) || math.IsInf(divisor, 1) {
		clear(vector) // It has no direction, and NaN would disturb searches.
		return length
	}
	for i, value := range vector {
		vector[i] = float32(float64(value) / divisor)
	}
	return length
}
