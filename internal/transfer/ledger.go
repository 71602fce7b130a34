package transfer

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
)

// A state says what is known about one ID.
type state uint8

const (
	// The source has not listed these IDs.
	unknown state = iota
	surplus
	deleted

	// These IDs are listed, and still need work.
	uncompared
	missing
	different

	// Each listed ID ends in one of these states.
	equal
	written
	kept
	failed
	gone

	states
)

const (
	// mostNamed limits the failures that a report names for one collection.
	mostNamed    = 1000
	mostExamples = 10
	// sampleSize is the number of records whose vectors become searches.
	sampleSize = 3
)

// A ledger has the state of each ID of one collection. All counts of a report come from it.
type ledger struct {
	mutex sync.Mutex
	of    map[Key]state
	// now counts the IDs in each state, and ever counts those that have entered it.
	now, ever [states]int
	// listed is counted apart from the states, so that their sum can be checked.
	listed   int
	examples [states][]string
	failures []Failure
	// sample has the verified IDs with the lowest keys, so each run chooses the same ones.
	sample []sampled
}

type sampled struct {
	key Key
	id  string
}

func newLedger() *ledger { return &ledger{of: map[Key]state{}} }

func (l *ledger) stateOf(id string) state {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.of[KeyOf(id)]
}

// in returns those of the IDs that have one of the states.
func (l *ledger) in(ids []string, one ...state) (found []string) {
	for _, id := range ids {
		if slices.Contains(one, l.stateOf(id)) {
			found = append(found, id)
		}
	}
	return found
}

// enter notes that the source lists some IDs, and returns those that need work because of it.
func (l *ledger) enter(ids []string) (entered []string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, id := range ids {
		switch l.of[KeyOf(id)] {
		case unknown:
			l.listed++
			l.move(id, missing)
		case surplus:
			l.listed++
			l.move(id, uncompared)
		case gone:
			l.move(id, uncompared)
		default:
			continue
		}
		entered = append(entered, id)
	}
	return entered
}

func (l *ledger) set(to state, ids ...string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, id := range ids {
		l.move(id, to)
	}
}

func (l *ledger) fail(id, cause string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.move(id, failed); len(l.failures) < mostNamed {
		l.failures = append(l.failures, Failure{ID: id, Cause: cause})
	}
}

func (l *ledger) move(id string, to state) {
	key := KeyOf(id)
	l.now[l.of[key]]--
	l.now[to]++
	l.ever[to]++
	l.of[key] = to
	if len(l.examples[to]) < mostExamples {
		l.examples[to] = append(l.examples[to], id)
		slices.Sort(l.examples[to]) // Batches end in any order.
	}
	if to == equal || to == written {
		l.sample = append(l.sample, sampled{key: key, id: id})
		slices.SortFunc(l.sample, func(a, b sampled) int { return bytes.Compare(a.key[:], b.key[:]) })
		l.sample = l.sample[:min(len(l.sample), sampleSize)]
	}
}

// counts leaves out Surplus, which only the comparison knows.
func (l *ledger) counts() Counts {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return Counts{
		Records: l.listed, Missing: l.ever[missing], Different: l.ever[different], Deleted: l.now[deleted],
		Equal: l.now[equal], Written: l.now[written], Kept: l.now[kept], Failed: l.now[failed], Gone: l.now[gone],
	}
}

func (l *ledger) sum(of ...state) (sum int) {
	for _, one := range of {
		sum += l.now[one]
	}
	return sum
}

// checkSum returns an error unless each listed ID has reached its end, or one of the pending states.
func (l *ledger) checkSum(pending ...state) error {
	if sum := l.sum(pending...) + l.sum(equal, written, kept, failed, gone); sum != l.listed {
		return fmt.Errorf("the source has listed %d records, but only %d have a result", l.listed, sum)
	}
	return nil
}

// release frees the memory of the IDs. The counts stay.
func (l *ledger) release() { l.of = nil }
