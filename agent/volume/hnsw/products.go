package hnsw

import "github.com/tphakala/simd/i8"

// block is the number of values that the processor multiplies at once. Rows are padded to whole blocks.
const block = 32

func rowWidth(dimension int) int { return (dimension + block - 1) / block * block }

// portableProducts multiplies a row with the rows of some elements.
func portableProducts(products []int32, row, rows []int8, elements []uint32) {
	var batch [16][]int8
	for len(elements) > 0 {
		count := min(len(batch), len(elements))
		for i, element := range elements[:count] {
			batch[i] = rows[int(element)*len(row):][:len(row)]
		}
		i8.DotProductBatch(products[:count], batch[:count], row)
		products, elements = products[count:], elements[count:]
	}
}
