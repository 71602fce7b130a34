// Package sample generates data for tests and benchmarks.
package sample

import (
	"math/rand/v2"
)

// Embeddings returns vectors like those of texts: most of their differences are in a few directions.
func Embeddings(dimension int) func() []float32 {
	random := rand.New(rand.NewPCG(1, 2))
	const topics = 24
	directions := make([]float32, topics*dimension)
	for i := range directions {
		directions[i] = float32(random.NormFloat64())
	}
	return func() []float32 {
		vector := make([]float32, dimension)
		for i := range vector {
			vector[i] = 3 + float32(random.NormFloat64())
		}
		for topic := range topics {
			share := float32(random.NormFloat64())
			for i := range vector {
				vector[i] += share * directions[topic*dimension+i]
			}
		}
		return vector
	}
}
