package sizing

import (
	"fmt"
	"math"
)

const (
	// UsualLimit is the memory of a server whose data is unknown.
	UsualLimit = "2Gi"
	// GrowthOfMemory is the multiple of its first limit to which the memory may grow by default.
	GrowthOfMemory = 4
)

// memoryOfBatches is what the first load of the data needs, because it writes in large batches. TestMeasureSizes measures it.
const memoryOfBatches = 200_000_000

// Limit for the Memory of a server with its reserve, as a quantity: a multiple of 256Mi, and of 1Gi above 2Gi.
func Limit(collections, vectors, vectorBytes int64) string {
	const step, mebibyte = 256, 1 << 20
	needed := float64(Memory(collections, vectors, vectorBytes)+memoryOfBatches) / SafeShare
	mebibytes := step * math.Ceil(needed/(step*mebibyte))
	if mebibytes > 2048 || math.Mod(mebibytes, 1024) == 0 {
		return fmt.Sprintf("%.0fGi", math.Ceil(mebibytes/1024))
	}
	return fmt.Sprintf("%.0fMi", mebibytes)
}
