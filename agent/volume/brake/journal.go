package brake

import (
	"math"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
)

// largestBatch of records whose changes fit into this much space for the WAL. Each row can be on another page of an SQL
// index.
func (t Tables) largestBatch(space float64) int64 {
	all, forOne := rewriteGrowth*float64(t.Size), space/requestsAtOnce
	if all < safePart*space || t.Records == 0 {
		return math.MaxInt32
	}
	record := all/float64(t.Records) + float64(page*(pagesOfRecord+t.Rows))
	// Lists change no more pages than they have, so a few long ones do not limit the batches of all other records.
	byRows, byLists := forOne/(record+float64(page*t.Lists.Rows)), (forOne-scatteredPart*float64(t.Lists.Size))/record
	return max(1, int64(byRows), int64(byLists))
}

// A Share of a volume for its WAL, in bytes.
type Share struct {
	// Largest is the size beyond which requests wait until the WAL is empty.
	Largest int64
	// Spare is the space that is still free at that size, for the running requests.
	Spare int64
}

// ShareOfWAL on a disk, given the size of the WAL and what the indexes have yet to save. The WAL may take all space
// outside the reserve, and on a full volume a part of what is left.
func ShareOfWAL(disk filesystem.Space, wal, unsaved int64) Share {
	all := max(0, int64(unclaimed(disk))+wal-unsaved)
	largest := max(all-int64(reserve(disk)), all/walParts)
	return Share{Largest: max(largest, leastShare), Spare: all - largest}
}
