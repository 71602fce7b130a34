package create

import (
	"fmt"
	"math"

	"github.com/function-chroma/function-chroma/internal/sizing"
)

// Data that a Chroma will hold.
type data struct {
	vectors, dimension, documentBytes, collections int64
}

// memoryOfBatches is what the first load of the data needs, because it writes in large batches. TestMeasureSizes measures it.
const memoryOfBatches = 200_000_000

// A vector is on the disk twice, in the log and in the index. A document is also in the index for full-text search.
// BenchmarkSize in agent measures this.
const (
	diskOfNumber, diskOfDocumentByte, diskOfRecord = 8, 11, 1300
	// The files of a new index have room for 100 vectors.
	diskOfCollection, diskOfCollectionDimension = 35_000, 400
	// diskReserve leaves room for the history and for a compaction.
	diskReserve = 2
)

const mebibyte, gibibyte = 1 << 20, 1 << 30

// largeNode is the memory in GiB that few Nodes exceed.
const largeNode = 256

// memory for the server, as a quantity: a multiple of 256Mi, and of 1Gi above 2Gi.
func (d data) memory() string {
	const step, bytesOfNumber = 256, 4
	loaded := sizing.Memory(d.collections, d.vectors, d.vectors*d.dimension*bytesOfNumber)
	needed := float64(loaded+memoryOfBatches) / sizing.SafeShare
	mebibytes := step * math.Ceil(needed/(step*mebibyte))
	if mebibytes > 2048 || math.Mod(mebibytes, 1024) == 0 {
		return gibibytes(needed)
	}
	return fmt.Sprintf("%.0fMi", mebibytes)
}

// disk is the size of the volume, as a quantity.
func (d data) disk() string {
	record := diskOfNumber*float64(d.dimension) + diskOfDocumentByte*float64(d.documentBytes) + diskOfRecord
	collections := float64(d.collections * (diskOfCollection + diskOfCollectionDimension*d.dimension))
	return gibibytes(diskReserve * (float64(d.vectors)*record + collections))
}

func gibibytes(bytes float64) string {
	return fmt.Sprintf("%.0fGi", max(1, math.Ceil(bytes/gibibyte)))
}
