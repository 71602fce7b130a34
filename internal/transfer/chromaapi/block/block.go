// Package block says what fits into a block of distributed Chroma's indexes. Chroma acknowledges a record that does not
// fit, and then indexes its collection no more.
package block

const (
	// Largest entry of a block, in bytes. A record is one entry.
	Largest = 8<<20 - 2<<10
	// AroundValue is what a record needs for each key of its metadata, beside the key and the value.
	AroundValue = 16
	// MostRepeats of three characters in a document. Their positions are one entry.
	MostRepeats = Largest / 4
	// MostDimensions of a vector. By default, up to 50 vectors are one entry in a block of 5 MiB.
	MostDimensions = 26_000
)

// Repetitive says whether a document has the same three characters more than MostRepeats times.
func Repetitive(document string) bool {
	if len(document) <= MostRepeats {
		return false
	}
	// Counting each trigram could take 100 MB. So one loop counts groups, and another only the full groups.
	const groupBits, multiplier = 12, 0x9E3779B97F4A7C15
	var groups [1 << groupBits]int
	group := func(trigram uint64) *int { return &groups[trigram*multiplier>>(64-groupBits)] }
	eachTrigram(document, func(trigram uint64) { *group(trigram)++ })
	counts, most := map[uint64]int{}, 0
	eachTrigram(document, func(trigram uint64) {
		if *group(trigram) > MostRepeats {
			counts[trigram]++
			most = max(most, counts[trigram])
		}
	})
	return most > MostRepeats
}

// eachTrigram that Chroma indexes, which are those without a NUL.
func eachTrigram(text string, see func(uint64)) {
	const bits = 21
	var first, second uint64
	for _, character := range text {
		third := uint64(character) //nolint:gosec // No character is negative.
		if first != 0 && second != 0 && third != 0 {
			see(first<<(2*bits) | second<<bits | third)
		}
		first, second = second, third
	}
}
