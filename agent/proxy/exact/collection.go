package exact

import (
	"context"
	"sync"
	"time"
)

// A Collection has what a search must know. The zero value leaves all searches to Chroma.
type Collection struct {
	// Space is l2, ip or cosine.
	Space     string
	Dimension int
	// Records need only be counted up to EnoughRecords.
	Records int
	Vectors Vectors
}

// Vectors tells visit the present vectors of some records, whose IDs are a list in JSON. It may leave out any of them.
type Vectors func(ctx context.Context, ids string, visit func(position int, vector []float32))

// Chroma's search visits almost all records if few match. Comparing one match costs about as much as 50 such visits.
// From mostMatches on, Chroma finds its results early.
const (
	visitsPerMatch, mostMatches = 50, 1200
	// EnoughRecords allow the most matches.
	EnoughRecords = fewestRecords + visitsPerMatch*mostMatches
)

// fewMatches is the number of matches up to which comparing them is faster than Chroma's search.
func (c Collection) fewMatches() int {
	if c.Dimension <= 0 {
		return 0
	}
	return max(0, min(mostMatches, (c.Records-fewestRecords)/visitsPerMatch))
}

// Describe the collection with an ID. In any doubt, it returns the zero value.
type Describe func(ctx context.Context, id string) Collection

// describedFor is how long a collection can grow unnoticed.
const describedFor = 10 * time.Second

// collections remember their descriptions. Only the first search of a collection waits for one.
type collections struct {
	describe Describe

	mutex sync.Mutex
	known map[string]described
	// reading is locked by the one description at a time.
	reading sync.Mutex
}

type described struct {
	Collection

	at time.Time
}

func (c *collections) of(ctx context.Context, id string) Collection {
	ctx = context.WithoutCancel(ctx) // Other searches use the description too.
	found, isKnown := c.lookUp(id)
	switch {
	case !isKnown:
		c.reading.Lock()
		return c.read(ctx, id)
	case time.Since(found.at) > describedFor && c.reading.TryLock():
		go c.read(ctx, id)
	}
	return found.Collection
}

func (c *collections) lookUp(id string) (_ described, isKnown bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	found, isKnown := c.known[id]
	return found, isKnown
}

// read a description, unless another search has just done so. It unlocks reading.
func (c *collections) read(ctx context.Context, id string) Collection {
	defer c.reading.Unlock()
	if found, isKnown := c.lookUp(id); isKnown && time.Since(found.at) <= describedFor {
		return found.Collection
	}
	found := c.describe(ctx, id)
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.known == nil || len(c.known) >= 2*mostRemembered {
		c.known = map[string]described{}
	}
	c.known[id] = described{found, time.Now()}
	return found
}
