package sizing

import (
	"fmt"
	"math"

	"github.com/function-chroma/function-chroma/internal/words"
)

// A compactor of distributed Chroma rewrites nearly the whole index of a collection in each compaction, and holds it in
// memory meanwhile. That index has each vector up to eight times. These are bytes, which TestDistributedMove measures.
const (
	compactorMemory                        = 200_000_000
	compactionOfNumber, compactionOfLetter = 40, 10
)

// The profile gives this share of the limit to the cache of blocks. The same share again is the reserve.
const cacheShare = 0.15

// UsualDocument has this many bytes.
const UsualDocument = 500

// A Collection of distributed Chroma.
type Collection struct{ Records, Dimension, DocumentBytes int64 }

// compactions returns the bytes that a compactor needs for several such collections at a time, without its cache.
func (c Collection) compactions(count int64) float64 {
	record := c.Dimension*compactionOfNumber + c.DocumentBytes*compactionOfLetter
	return compactorMemory + float64(count)*float64(c.Records)*float64(record)
}

// CompactorLimit returns the memory limit in GiB for a number of such collections.
func (c Collection) CompactorLimit(count int64) int64 {
	const mostJobs = 50
	// A backup reads from a fork, which is compacted like a further collection.
	return int64(math.Ceil(c.compactions(min(count, mostJobs)+1) / (1 - 2*cacheShare) / (1 << 30)))
}

// CompactorWarning says that the collection is too large for a limit. Empty: it is not, or the limit is 0.
func (c Collection) CompactorWarning(limit int64) string {
	needed := int64(c.compactions(1) / (1 - cacheShare))
	if limit == 0 || c.Records == 0 || needed <= limit {
		return ""
	}
	return fmt.Sprintf("The compactors of the target need about %s of memory for %s, but their limit is %s. "+
		"Set spec.distributed.compactionService.resources.limits.memory to %dGi, or they can be killed.",
		words.Size(needed), words.Count(c.Records, "record"), words.Size(limit), c.CompactorLimit(1))
}
