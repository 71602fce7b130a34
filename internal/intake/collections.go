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
	// A compaction takes up to mostCompacted entries of the log, whatever their size.
	mostCompacted = 10_000
	// describeAfter is how long the proxy misses the indexed keys that have come another way.
	describeAfter = time.Minute
	// nudgeAfter is how long all large writes wait. After a log was lost, only a new write can start a compaction.
	nudgeAfter = 90 * time.Second
	// forgetAfter is how long the proxy remembers a collection without writes.
	forgetAfter = time.Hour
)

// ErrBacklog says that a write must wait for earlier ones.
var ErrBacklog = errors.New("the collection has too much text that is not indexed")

// A BatchError says that one write has more text than may wait for the compactor.
type BatchError struct {
	// Text of the write and Limit are in bytes. Fitting is the number of such records that one write can have.
	Text, Limit, Fitting int
}

func (e BatchError) Error() string {
	return fmt.Sprintf("The request has %.1f MiB of text, and the compactor can take %.1f MiB at a time. "+
		"Nothing was written. Send at most %d of these records in one request, and fewer of the larger ones. "+
		"Or raise the memory limits of compactionService, queryService and logService in spec.distributed.",
		float64(e.Text)/(1<<20), float64(e.Limit)/(1<<20), e.Fitting)
}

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

// Collections remembers what one proxy or one copy has written, because harmless writes can add up.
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
	// sending is the text of the large writes without an answer. Waiting are those that may not be indexed, the
	// oldest first.
	sending         int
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

// SetBacklog changes that field while writes are admitted.
func (c *Collections) SetBacklog(bytes int) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.Backlog = bytes
}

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
	// A whole compaction of smaller records has no more text than two frontends let wait.
	if c.Backlog > 0 && write.text > write.records*(2*c.Backlog/mostCompacted) {
		if err := c.admitText(one, write, frontend); err != nil {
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
	one.sending += large.text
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

// admitText lets a single record pass alone, whatever its size, because no smaller write could replace it.
func (c *Collections) admitText(one *collection, write Write, frontend Frontend) error {
	if write.text > c.Backlog && write.records > 1 {
		return BatchError{Text: write.text, Limit: c.Backlog, Fitting: max(1, write.records*c.Backlog/write.text)}
	}
	fits := func() bool { return one.text() == 0 || one.text()+write.text <= c.Backlog }
	if fits() {
		return nil
	}
	asked := time.Now()
	progress, err := unlocked(&c.mutex, frontend.Progress)
	switch {
	case errors.Is(err, ErrGone): // The write gets Chroma's own error.
		return nil
	case err != nil: // The log can still take writes while nothing indexes them.
		return fmt.Errorf("%w, and its progress is unknown: %s", ErrBacklog, err.Error())
	}
	one.settle(progress, asked)
	if fits() || one.isStalled() && one.text() <= c.Backlog {
		return nil
	}
	return ErrBacklog
}

// isStalled says that the last large write was long ago.
func (c *collection) isStalled() bool {
	return c.sending == 0 && len(c.waiting) > 0 && time.Since(c.waiting[len(c.waiting)-1].answered) > nudgeAfter
}

func (c *collection) text() int {
	sum := c.sending
	for _, write := range c.waiting {
		sum += write.text
	}
	return sum
}

// settle forgets the writes that are indexed.
func (c *collection) settle(progress Progress, asked time.Time) {
	end := progress.Total
	for i, write := range slices.Backward(c.waiting) {
		if write.answered.After(asked) {
			continue
		}
		c.waiting[i].end, end = cmp.Or(write.end, max(end, 1)), end-write.records
	}
	c.waiting = slices.DeleteFunc(c.waiting, func(e entry) bool { return e.end > 0 && e.end <= progress.Indexed })
}

func (c *collection) finish(large entry, written keys, outcome Outcome) {
	c.sending -= large.text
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
