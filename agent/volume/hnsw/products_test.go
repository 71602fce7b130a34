package hnsw

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestProducts(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 6))
	values := map[string]func() int8{
		"any":     func() int8 { return int8(random.IntN(255) - 127) },
		"largest": func() int8 { return int8(254*random.IntN(2) - 127) },
	}
	for name, value := range values {
		for _, width := range []int{block, 2 * block, 3 * block, 12 * block} {
			for _, count := range []int{0, 1, 4, 35} {
				t.Run(fmt.Sprint(name, "-", count, "x", width), func(t *testing.T) {
					rows, elements, want := make([]int8, 50*width), make([]uint32, count), make([]int32, count+1)
					for i := range rows {
						rows[i] = value()
					}
					row := rows[:width]
					for i := range elements {
						elements[i] = random.Uint32N(50)
						for k, factor := range row {
							want[i] += int32(factor) * int32(rows[int(elements[i])*width+k])
						}
					}
					for name, function := range map[string]func([]int32, []int8, []int8, []uint32){"multiply": multiply, "portableProducts": portableProducts} {
						got := make([]int32, count+1) // The last one must stay 0.
						function(got, row, rows, elements)
						if diff := cmp.Diff(want, got); diff != "" {
							t.Errorf("%s(...): -want, +got:\n%s", name, diff)
						}
					}
				})
			}
		}
	}
}
