package create

import (
	"fmt"
	"math"
)

// Data that a Chroma will hold.
type data struct {
	vectors, dimension, documentBytes int64
}

// The memory is the estimate of the metric chroma_index_memory_bytes, whose code only the agent may import.
const (
	// memoryOfVector is what an index needs for a vector, beside its numbers.
	memoryOfVector = 565
	// memoryOfServer is for the server, one collection, and writes in large batches.
	memoryOfServer = 200e6
	// memoryShare of the limit, above which the alert ChromaMemoryLimitTooLow fires.
	memoryShare = 0.8
)

// A vector is on the disk twice, in the log and in the index. A document is also in the index for full-text search.
// BenchmarkSize in agent measures this.
const (
	diskOfNumber, diskOfDocumentByte, diskOfRecord = 8, 11, 1300
	// diskReserve leaves room for the history and for a compaction.
	diskReserve = 2
)

const mebibyte, gibibyte = 1 << 20, 1 << 30

// memory for the server, as a quantity: a multiple of 256Mi, and of 1Gi above 2Gi.
func (d data) memory() string {
	const step, bytesOfNumber = 256, 4
	needed := (float64(d.vectors)*(bytesOfNumber*float64(d.dimension)+memoryOfVector) + memoryOfServer) / memoryShare
	mebibytes := step * math.Ceil(needed/(step*mebibyte))
	if mebibytes > 2048 || math.Mod(mebibytes, 1024) == 0 {
		return gibibytes(needed)
	}
	return fmt.Sprintf("%.0fMi", mebibytes)
}

// disk is the size of the volume, as a quantity.
func (d data) disk() string {
	record := diskOfNumber*float64(d.dimension) + diskOfDocumentByte*float64(d.documentBytes) + diskOfRecord
	return gibibytes(diskReserve * float64(d.vectors) * record)
}

func gibibytes(bytes float64) string {
	return fmt.Sprintf("%.0fGi", max(1, math.Ceil(bytes/gibibyte)))
}
