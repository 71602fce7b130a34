package hnsw

import (
	"math"
	"slices"
)

// results that a query asks for.
const results = 10

// truth about queries, from a comparison with every record.
type truth struct {
	space            string
	records, queries [][]float32
	// limits has the distance of the last correct result of each query. Records with the same distance are correct too.
	limits []float64
}

func newTruth(space string, records, queries [][]float32) truth {
	all := truth{space: space, records: records, queries: queries}
	for _, query := range queries {
		nearest := slices.Repeat([]float64{math.Inf(1)}, results)
		for _, record := range records {
			if distance := all.distance(query, record); distance < nearest[results-1] {
				nearest[results-1] = distance
				slices.Sort(nearest)
			}
		}
		all.limits = append(all.limits, nearest[results-1])
	}
	return all
}

func (all truth) distance(query, record []float32) float64 {
	var sum, square float64
	if all.space == "l2" {
		for i, value := range record {
			difference := float64(query[i]) - float64(value)
			sum += difference * difference
		}
		return sum
	}
	for i, value := range record {
		sum -= float64(query[i]) * float64(value)
		square += float64(value) * float64(value)
	}
	if all.space == "cosine" && square != 0 {
		return sum / math.Sqrt(square)
	}
	return sum
}

// recall is the share of correct results. The numbers of the records that each query found are a row.
func (all truth) recall(found [][]int) float64 {
	correct := 0
	for i, row := range found {
		for _, record := range row {
			if all.distance(all.queries[i], all.records[record]) <= all.limits[i] {
				correct++
			}
		}
	}
	return float64(correct) / float64(results*len(all.queries))
}
