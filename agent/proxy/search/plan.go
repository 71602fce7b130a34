package search

import (
	"math"

	"github.com/function-chroma/function-chroma/agent/volume/matching"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// This file has the choices between the ways to answer. Each depends only on the request and on the size of the data.

const (
	// mostIDs of one request to Chroma leave room for a filter among SQLite's 32,766 variables.
	mostIDs = 20_000
	// mostNeighbors of all vectors of a search are in memory together.
	mostNeighbors = 50_000
	// mostToComplete matches complete an answer for which Chroma has found too few.
	mostToComplete = 200_000
)

// fewMatches is the number of matches up to which a search always gets the true neighbors. The manual promises it.
// If a search asks for more, Chroma would have to reach each match, but its index can have no path to some.
func fewMatches(records, results int) int {
	return max(200, min(1200, records/50), min(results, mostIDs))
}

// mostToCompareFirst is the number of candidates up to which it is faster to compare them all than to search first. Comparing
// takes longer with more matches, and searching first takes longer with fewer. For 10 of 100,000 records, both meet at 2,000.
// A sample of a small collection would take longer than a test of all its records.
func mostToCompareFirst(records, results int) int {
	balance := int(2 * math.Sqrt(float64(records)*float64(max(results, usualResults))))
	return max(600, fewMatches(records, results), min(balance, mostIDs))
}

// mostToTestInAgent is the number of candidates up to which the agent tests them faster than Chroma computes a filter, for which
// it reads the rows of all collections.
func mostToTestInAgent(rowsOfAll int) int { return rowsOfAll / 10 }

// mostToSendAsIDs is the number of candidates up to which a get or a delete is faster with their IDs.
func mostToSendAsIDs(records int) int { return max(200, min(5000, records/100)) }

// isSimple says that a filter stays far within SQLite's limits, so Chroma would not have failed while it computes the filter.
func isSimple(f filter.Filter) bool {
	conditions, operands := f.Conditions(), 0
	for _, c := range conditions {
		if text, _ := c.Operands[0].(string); c.Place == filter.Document && len(text) > 10_000 {
			return false
		}
		operands += len(c.Operands)
	}
	return len(conditions) <= 200 && operands <= 2000
}

// showsMany says whether a sample shows that more than a few records match. With only a few, fewer than one sample in a million
// has so many hits: the left side is the exponent of Chernoff's bound for that chance.
func showsMany(sample matching.Sample, few int) bool {
	share, ofFew := float64(sample.Hits)/float64(sample.Drawn), float64(few)/float64(sample.Population)
	if sample.Drawn == 0 || share <= ofFew {
		return false
	}
	divergence := share * math.Log(share/ofFew)
	if share < 1 {
		divergence += (1 - share) * math.Log((1-share)/(1-ofFew))
	}
	return float64(sample.Drawn)*divergence > math.Log(1e6)
}

// suffices says whether a sample shows many matches, or would not do so at its largest size.
func suffices(sample matching.Sample, few int) bool {
	const most = 2000
	if sample.Drawn == 0 {
		return false
	}
	hits := float64(sample.Hits) + 2 + 2*math.Sqrt(float64(sample.Hits)) // Its share can be too small by chance.
	largest := matching.Sample{Drawn: most, Hits: min(most, int(hits*most)/sample.Drawn), Population: sample.Population}
	return showsMany(sample, few) || sample.Drawn >= most || !showsMany(largest, few)
}

// depthFor returns how many nearest records to ask Chroma for, if a share of them match. Zero: Chroma's own search with the
// filter is faster.
//
// Chroma misses more records near the end of its answer. So it gets asked for twice as many as should be needed. With half of the
// records matching, it must also look twice as far as it does by default, or the recall would be lower than without a filter.
func depthFor(results int, share float64, records int) int {
	const usualEF = 100
	depth := max(usualEF*min(2, 1/share), 2*float64(results)/share)
	if depth > float64(max(4*usualEF, min(records/30, 10_000))) {
		return 0
	}
	return int(depth)
}
