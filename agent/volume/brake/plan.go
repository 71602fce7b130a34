package brake

import (
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
)

// reserve is the space that additions leave free, for deletions, journals and restarts.
func reserve(disk filesystem.Space) float64 { return min(disk.Size/reserveParts, largestReserve) }

// margin is the part of the reserve that the last additions may take.
func margin(disk filesystem.Space) float64 { return reserve(disk) / marginParts }

// unclaimed is the space that is still free after the next checkpoint. A checkpoint copies new pages into the database
// before the WAL can shrink, so they briefly take their space twice.
// The space that the kubelet needs does not count, except for a little that keeps deletions possible.
func unclaimed(disk filesystem.Space) float64 {
	free := max(0, disk.Free-disk.NewPages)
	return max(free-disk.Withheld, min(free, margin(disk)/2))
}

// Room returns the bytes that additions may still take, given those that the indexes have yet to save. It can be
// negative. The free pages of the database count, but an index cannot use them, and must not take more of the reserve
// than the margin.
func Room(disk filesystem.Space, unsaved int64) int64 {
	outside := unclaimed(disk) - float64(unsaved)
	return int64(min(outside+disk.FreePages-reserve(disk), indexParts*(outside-reserve(disk)+margin(disk))))
}

// IsFarFromFull says whether a volume needs no brake, and loses the one that it has.
func IsFarFromFull(disk filesystem.Space) bool { return Room(disk, 0) > farFromEnd }

// A Situation is what decides the next budget.
type Situation struct {
	Disk    filesystem.Space
	Unsaved int64
	// Unapplied is the cost of the running requests. Only a budget that would grow depends on it.
	Unapplied int64
	// WAL is the size of its file.
	WAL    int64
	Tables Tables
	Stored Budget
	// Paused says that the Guard has paused all changes of records.
	Paused bool
	// Waiting is the demand of a refused request. Zero: there is none.
	Waiting Demand
	// WasFull is the last result.
	WasFull bool
	Now     time.Time
}

// LessSpent takes off what the server has spent of the stored budget while this one was planned. An agent with little
// CPU can need seconds for that.
func (b Budget) LessSpent(before, now Budget) Budget {
	if !now.Until.IsZero() {
		b.Bytes = max(0, b.Bytes-max(0, before.Bytes-now.Bytes))
	}
	return b
}

// Plan returns the next budget, and whether the volume is full. The budget is the stored one unless that is far off, or
// only the new one suffices for the waiting request.
func Plan(s Situation) (next Budget, full bool) {
	room, margin := Room(s.Disk, s.Unsaved), int64(margin(s.Disk))
	if IsFarFromFull(s.Disk) || s.Stored.Until.IsZero() && room > nearEnd {
		return Budget{}, false
	}
	// The spare space always counts, because the Guard empties a WAL beyond its share.
	forWAL := max(unclaimed(s.Disk), float64(ShareOfWAL(s.Disk, s.WAL, s.Unsaved).Spare))
	// One request can spend the whole budget, and free pages of the database do not help its WAL.
	next = Budget{Bytes: min(room+margin, int64(forWAL/outsidePart)), Until: s.Now.Add(lease).Truncate(time.Second)}
	// The disk does not show the running requests yet. The stored budget has paid for them, so it need not shrink.
	next.Bytes = max(next.Bytes-s.Unapplied, min(next.Bytes, s.Stored.Bytes), 0)
	if !s.Paused {
		next.Batch = s.Tables.largestBatch(forWAL)
	}
	if full = room <= 0 || s.WasFull && room < margin/recoveryParts; full {
		next.Bytes = 0
	}
	left := s.Stored.Until.Sub(s.Now)
	isFresh, isNeeded := left > leastLease && left <= lease, next.covers(s.Waiting) && !s.Stored.covers(s.Waiting)
	if isFresh && !isNeeded && s.Stored.isCloseTo(next, margin) {
		return s.Stored, full
	}
	return next, full
}

// isCloseTo a planned budget. One that has less than the margin is not, because it would refuse the last batch.
func (b Budget) isCloseTo(planned Budget, margin int64) bool {
	times := func(factor float64, value int64) float64 { return factor * float64(value) }
	bytes, batch, ofMargin := float64(b.Bytes), float64(b.Batch), min(margin, planned.Bytes)
	return b.Bytes >= ofMargin && bytes >= times(leastBytes, planned.Bytes) &&
		bytes <= float64(planned.Bytes)+times(mostExcess, ofMargin) &&
		batch >= times(leastBatch, planned.Batch) && batch <= times(mostBatch, planned.Batch)
}
