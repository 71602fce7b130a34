package intake

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
)

const (
	// A compaction waits for leastCompacted entries of the log, and takes up to mostCompacted, whatever their size.
	leastCompacted, mostCompacted = 10, 10_000
	// describeAfter is how long the gateway misses the indexed keys that have come another way.
	describeAfter = time.Minute
	// nudgeAfter is how long all large writes wait. After a log was lost, only a new write can start a compaction.
	nudgeAfter = 90 * time.Second
	// forgetAfter is how long the gateway remembers a collection without writes.
	forgetAfter = time.Hour
)

// ErrBacklog says that a write must wait for earlier ones.
var ErrBacklog = errors.New("the collection has too much text that is not indexed")

// ErrGone says that Chroma does not have a collection.
var ErrGone = errors.New("the collection does not exist")

// Progress is Chroma's answer to indexing_status.
type Progress struct {
	Indexed int `json:"num_indexed_ops"`
	Total   int `json:"total_ops"`
}

// A Description is Chroma's answer about a collection.
type Description struct {
	Metadata json.RawMessage `json:"metadata"`
	Schema   struct {
		Keys map[string]struct{} `json:"keys"`
	} `json:"schema"`
}

// A Frontend answers about one collection.
type Frontend interface {
	Progress() (Progress, error)
	Description() (Description, error)
}

// Collections remembers what one gateway or one copy has written, because harmless writes can add up.
type Collections struct {
	// Backlog is how many bytes of large records may wait in a collection. Each read and each compaction has them all
	// in memory, and Chroma limits only their number. Zero: no limit.
	Backlog int

	mutex sync.Mutex
	known map[string]*collection
	swept time.Time
}

type collection struct {
	keys keys
	// metadata is the size of its own, and growing that of the new keys in writes without an answer.
	metadata, growing int
	// sending are the large writes without an answer, and waiting those that may not be indexed, the oldest first.
	sending         entry
	waiting         []entry
	used, described time.Time
	writers         int
}

type entry struct {
	records, text int
	answered      time.Time
	// end is a position in the log that is not before the write's last record. Zero: not known yet.
	end int
}

// An Outcome of a write.
type Outcome int

// The outcomes.
const (
	Refused Outcome = iota
	Unknown
	Stored
)

// Admit a write to a collection. Without an error, the caller must call done.
func (c *Collections) Admit(id string, write Write, frontend Frontend) (done func(Outcome), err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	one := c.find(id)
	defer func() {
		if err != nil {
			c.release(id, one)
		}
	}()
	c.describe(one, write.keys, frontend)
	var large entry
	// A whole compaction of smaller records has no more text than two gateways let wait.
	if c.Backlog > 0 && write.text > write.records*(2*c.Backlog/mostCompacted) {
		if err := c.admitText(one, write.text, frontend); err != nil {
			return nil, err
		}
		large = entry{records: write.records, text: write.text}
	}
	growth := one.keys.growth(write.keys)
	switch room := LargestDescription - one.metadata - one.keys.total; {
	case growth == 0:
	case growth > room:
		return nil, ErrDescription
	case growth+one.growing > room:
		return nil, ErrBacklog // The other writes may have the same keys.
	}
	one.growing += growth
	one.sending.records, one.sending.text = one.sending.records+large.records, one.sending.text+large.text
	return func(outcome Outcome) {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		one.growing -= growth
		one.finish(large, write.keys, outcome)
		c.release(id, one)
	}, nil
}

func (c *Collections) find(id string) *collection {
	if c.known == nil {
		c.known = map[string]*collection{}
	}
	if time.Since(c.swept) > forgetAfter {
		maps.DeleteFunc(c.known, func(_ string, one *collection) bool { return time.Since(one.used) > forgetAfter })
		c.swept = time.Now()
	}
	one := cmp.Or(c.known[id], &collection{})
	c.known[id], one.used = one, time.Now()
	one.writers++
	return one
}

// release forgets a collection about which nothing is known, because any text can be the ID in a request.
func (c *Collections) release(id string, one *collection) {
	if one.writers--; one.writers == 0 && len(one.waiting) == 0 && one.keys.total == 0 {
		delete(c.known, id)
	}
}

// unlocked lets other writes continue during a request.
func unlocked[T any](mutex *sync.Mutex, ask func() (T, error)) (T, error) {
	mutex.Unlock()
	defer mutex.Lock()
	return ask()
}

// describe reads the indexed keys if a write has a new one.
func (c *Collections) describe(one *collection, written keys, frontend Frontend) {
	if one.keys.growth(written) > 0 && time.Since(one.described) > describeAfter {
		if description, err := unlocked(&c.mutex, frontend.Description); err == nil {
			one.described, one.metadata = time.Now(), len(description.Metadata)
			for key := range description.Schema.Keys {
				one.keys.add(key)
			}
		}
	}
}

func (c *Collections) admitText(one *collection, text int, frontend Frontend) error {
	fits := func() bool { return one.text() == 0 || one.text()+text <= c.Backlog }
	if fits() {
		return nil
	}
	asked := time.Now()
	switch progress, err := unlocked(&c.mutex, frontend.Progress); {
	case errors.Is(err, ErrGone): // The write gets Chroma's own error.
		return nil
	case err != nil: // The log can still take writes while nothing indexes them.
		return fmt.Errorf("%w, and its progress is unknown: %s", ErrBacklog, err.Error())
	case one.settle(progress, asked) < leastCompacted, fits(), one.isStalled() && one.text() <= c.Backlog:
		return nil
	}
	return ErrBacklog
}

// isStalled says that the last large write was long ago.
func (c *collection) isStalled() bool {
	return c.sending.text == 0 && len(c.waiting) > 0 && time.Since(c.waiting[len(c.waiting)-1].answered) > nudgeAfter
}

func (c *collection) text() int {
	sum := c.sending.text
	for _, write := range c.waiting {
		sum += write.text
	}
	return sum
}

// settle forgets the writes that are indexed, and returns the number of entries that the next compaction can take.
func (c *collection) settle(progress Progress, asked time.Time) (entries int) {
	entries, end := progress.Total-progress.Indexed+c.sending.records, progress.Total
	for i, write := range slices.Backward(c.waiting) {
		if write.answered.After(asked) {
			entries += write.records
			continue
		}
		c.waiting[i].end, end = cmp.Or(write.end, max(end, 1)), end-write.records
	}
	c.waiting = slices.DeleteFunc(c.waiting, func(e entry) bool { return e.end > 0 && e.end <= progress.Indexed })
	return entries
}

func (c *collection) finish(large entry, written keys, outcome Outcome) {
	c.sending.records, c.sending.text = c.sending.records-large.records, c.sending.text-large.text
	switch outcome {
	case Refused:
		return
	case Unknown:
		large.records = 0 // The log may lack them.
	case Stored:
		for hash, size := range written.sizes {
			c.keys.put(hash, size)
		}
	}
	if large.answered = time.Now(); large.text > 0 {
		c.waiting = append(c.waiting, large)
	}
}
