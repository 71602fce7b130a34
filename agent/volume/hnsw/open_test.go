package hnsw

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// BenchmarkOpen is the quick check of an index. It does not read the elements, so their files are sparse.
func BenchmarkOpen(b *testing.B) {
	const dimension, m = 384, 16
	for _, count := range []int{20_000, 1_000_000} {
		build := builder{folder: b.TempDir()}
		for i := range count {
			build.ids = append(build.ids, fmt.Sprintf("document-%d", i))
		}
		if err := build.writeIDs(); err != nil {
			b.Fatal(err)
		}
		size := uint64(4+4*2*m+4*dimension) + labelSize
		head, err := binary.Append(nil, binary.LittleEndian, header{
			Version: 1, Capacity: uint64(count), Elements: uint64(count), ElementSize: size, LabelOffset: size - labelSize, VectorOffset: 4 + 4*2*m,
			MaxLinks: m, MaxLinks0: 2 * m, M: m,
		})
		if err != nil {
			b.Fatal(err)
		}
		for name, size := range map[string]int64{
			fileHeader: headerSize, fileVectors: int64(size) * int64(count), fileLengths: 4 * int64(count), fileLinks: 4 * int64(count),
		} {
			if err := os.WriteFile(filepath.Join(build.folder, name), head, 0o600); err != nil {
				b.Fatal(err)
			}
			if err := os.Truncate(filepath.Join(build.folder, name), size); err != nil {
				b.Fatal(err)
			}
		}
		if _, err := Open(build.folder, dimension, true); err != nil {
			b.Fatal(err)
		}
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				ServerLenient.Fit(build.folder, dimension, 1)
			}
		})
	}
}
