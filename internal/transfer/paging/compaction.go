package paging

import (
	"time"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A Log counts the writes to a list, and those of them that are indexed. Distributed Chroma lists new records in the
// order of their writes. A compaction shuffles those that it indexes, and they keep their new order from then on.
type Log struct{ Written, Indexed int }

// mostFruitless readings may lack items although nothing was indexed.
const mostFruitless = 3

// acrossCompactions reads the list until the readings together are complete. A further reading needs a compaction of
// writes from before the first one, so this also ends while clients write.
func (l List[T]) acrossCompactions() ([][]T, error) {
	first, err := l.Log()
	if err != nil {
		return nil, err
	}
	all := &reading[T]{List: l, known: map[transfer.Key]struct{}{}}
	for before, fruitless := first, 0; ; {
		if first.Written > l.Size {
			time.Sleep(l.Lag) // Then each page shows the compactions that before has counted.
		}
		one, unread := l.read()
		for _, page := range one.pages {
			all.accept(page)
		}
		if unread != nil || len(one.pages) == 1 { // One page shows one moment.
			return all.pages, unread
		}
		after, err := l.Log()
		if err == nil && after.Written != first.Written {
			time.Sleep(l.Lag) // Then the log has each compaction that a page has shown.
			after, err = l.Log()
		}
		if err != nil || isComplete(first, before, after, len(all.known), one.counted) {
			return all.pages, err
		}
		if after.Indexed == before.Indexed {
			fruitless++
		}
		if before = after; fruitless == mostFruitless {
			return all.pages, miscounted(one.counted)
		}
	}
}

// isComplete says whether no item was missed. first precedes all readings, and before and after surround the last one.
// Without writes, the count is the proof. With writes, the last reading must have seen no older item move.
func isComplete(first, before, after Log, listed, counted int) bool {
	if after.Written == first.Written {
		return listed >= counted
	}
	return after.Indexed == before.Indexed || before.Indexed >= first.Written
}
