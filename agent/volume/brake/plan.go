package brake

import (
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
)

// nearEnd is the room below which a volume gets the brake. No client writes that much between two looks of the agent.
const nearEnd = 2 << 30

// reserve is the space that additions leave free, for deletions, journals and restarts.
func reserve(disk filesystem.Space) float64 { return min(disk.Size/10, 4<<30) }

// unclaimed is the space that is still free after the next checkpoint. A checkpoint copies new pages into the database
// before the WAL can shrink, so they briefly take their space twice.
func unclaimed(disk filesystem.Space) float64 { return max(0, disk.Free-disk.NewPages) }

// Room returns the bytes that additions may still take, given those that the indexes have yet to save. It can be
// negative. The free pages of the database count, but half of the reserve must stay outside it. At most a third of an
// addition goes there, into an index.
func Room(disk filesystem.Space, unsaved int64) int64 {
	outside := unclaimed(disk) - float64(unsaved)
	return int64(min(outside+disk.FreePages-reserve(disk), 3*(outside-reserve(disk)/2)))
}

// IsFarFromFull says whether a volume needs no brake, and loses the one that it has.
func IsFarFromFull(disk filesystem.Space) bool { return Room(disk, 0) > 2*nearEnd }

// A Situation is what decides the next budget.
type Situation struct {
	Disk    filesystem.Space
	Unsaved int64
	// WAL is the size of its file.
	WAL    int64
	Tables Tables
	Stored Budget
	// Paused says that the Guard has paused all changes of records.
	Paused bool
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

// Plan returns the next budget, and whether the volume is full. The budget is the stored one unless that is far off,
// because each write beside the server makes its requests wait.
//
// The budget reaches into the reserve. Otherwise the last batch of a client would be refused while the agent
// still sees room, and nobody would report a full volume. Half of that margin keeps it from changing back at once.
func Plan(s Situation) (next Budget, full bool) {
	room, margin := Room(s.Disk, s.Unsaved), int64(reserve(s.Disk)/2)
	if IsFarFromFull(s.Disk) || s.Stored.Until.IsZero() && room > nearEnd {
		return Budget{}, false
	}
	until := s.Now.Add(lease).Truncate(time.Second)
	next = Budget{Bytes: room + margin, Until: until}
	if !s.Paused {
		// The spare space always counts, because the Guard empties a WAL beyond its share.
		spare := ShareOfWAL(s.Disk, s.WAL, s.Unsaved).Spare
		next.Batch = s.Tables.largestBatch(max(unclaimed(s.Disk), float64(spare)))
	}
	if full = room <= 0 || s.WasFull && room < margin/2; full {
		next.Bytes = 0
	}
	isFresh := s.Stored.Until.Sub(s.Now) > lease/2 && s.Stored.Until.Sub(s.Now) <= lease
	isClose := s.Stored.Bytes >= max(next.Bytes*3/4, min(next.Bytes, margin)) &&
		s.Stored.Bytes <= next.Bytes+min(margin, next.Bytes)/2
	hasSameBatch := s.Stored.Batch >= (next.Batch+1)/2 && s.Stored.Batch <= next.Batch*9/8
	if isFresh && isClose && hasSameBatch {
		return s.Stored, full
	}
	return next, full
}
