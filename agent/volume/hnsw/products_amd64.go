package hnsw

import (
	"unsafe"

	"golang.org/x/sys/cpu"
)

// multiply a row with the rows of some elements. The elements must exist, and no value is -128.
func multiply(products []int32, row, rows []int8, elements []uint32) {
	if cpu.X86.HasAVX2 {
		prefetch(rows, len(row), elements)
		productsAVX2(products[:len(elements)], row, rows, elements)
	} else {
		portableProducts(products, row, rows, elements)
	}
}

// prefetch the beginning of the rows of some elements, so that the waits for memory overlap.
func prefetch[T any](rows []T, width int, elements []uint32) {
	prefetchRows(unsafe.Pointer(unsafe.SliceData(rows)), width*int(unsafe.Sizeof(rows[0])), elements) //nolint:gosec // Nothing is read.
}

//go:noescape
func productsAVX2(products []int32, row, rows []int8, elements []uint32)

//go:noescape
func prefetchRows(rows unsafe.Pointer, bytes int, elements []uint32)
