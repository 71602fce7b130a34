package exact

import (
	"sync"
	"time"
)

// Finding out that a filter has many matches takes as long as Chroma's search. So the proxy remembers such filters.
// An application can also send a new broad filter each time, for example with the present time. So after several
// broad filters of one shape, it tries fewer and fewer of the unknown ones.
const (
	// broadFor is when a filter gets another try, because its records can be gone.
	broadFor = 10 * time.Minute
	// freeMisses of a shape delay nothing. Each further one doubles the pause, up to longestPause searches.
	freeMisses, longestPause = 2, 128
	// mostRemembered filters and shapes take about a megabyte.
	mostRemembered = 10_000
)

// experience with filters and their shapes, by their keys. It only decides who answers, and never what.
type experience struct {
	mutex sync.Mutex
	// broadUntil is zero for a filter with few matches.
	broadUntil map[uint64]time.Time
	shapes     map[uint64]misses
}

// misses of a shape in a row, and how many searches are yet to skip.
type misses struct{ count, pause int }

// isWorthTrying says whether a filter may have few matches.
func (e *experience) isWorthTrying(filter, shape uint64, now time.Time) bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	until, isKnown := e.broadUntil[filter]
	if isKnown && until.IsZero() || now.Before(until) {
		return until.IsZero()
	}
	missed := e.shapes[shape]
	if missed.pause == 0 {
		return true
	}
	missed.pause--
	e.shapes[shape] = missed
	return false
}

// note whether a filter had too many matches.
func (e *experience) note(filter, shape uint64, isBroad bool, now time.Time) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if e.shapes == nil || max(len(e.broadUntil), len(e.shapes)) >= mostRemembered {
		e.broadUntil, e.shapes = map[uint64]time.Time{}, map[uint64]misses{}
	}
	until, isKnown := e.broadUntil[filter]
	if !isBroad {
		if !isKnown || !until.IsZero() { // A known filter says nothing about the next new one.
			delete(e.shapes, shape)
		}
		e.broadUntil[filter] = time.Time{}
		return
	}
	missed := e.shapes[shape]
	if missed.count++; missed.count > freeMisses {
		missed.pause = min(longestPause, 1<<min(missed.count-freeMisses, 16))
	}
	e.broadUntil[filter], e.shapes[shape] = now.Add(broadFor), missed
}
