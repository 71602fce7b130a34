//go:build !amd64

package hnsw

func multiply(products []int32, row, rows []int8, elements []uint32) {
	portableProducts(products, row, rows, elements)
}

func prefetch[T any]([]T, int, []uint32) {}
