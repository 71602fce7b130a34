package chromadb

// EntrySpace is the space that an entry with only a vector takes. SQLite splits no row that fits into a page.
func EntrySpace(dimension int) float64 {
	const page, row = 4096, 110
	size := 4*dimension + row
	if size < page {
		size = page / (page / size)
	}
	return float64(size + EntryOverhead - row)
}

// Bytes beyond the vector.
const (
	EntryOverhead   = 190 // Of an entry of the log, with its SQL index.
	ElementOverhead = 40  // Of an element in the files of an index.
)
