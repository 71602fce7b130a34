// Package share divides a limited number of places among clients, so that no client can keep the others out. A place
// is a connection, a stream of HTTP/2, or a request that the gateway holds or sends.
package share

import (
	"slices"
	"sync"
	"time"
)

// A Pool has the places of all clients.
type Pool struct {
	most int

	mutex  sync.Mutex
	places []*Place
	// counts has the number of places of each client that has any.
	counts map[string]int
}

// NewPool returns a pool with a number of places.
func NewPool(most int) *Pool { return &Pool{most: most, counts: map[string]int{}} }

// A Place in a pool.
type Place struct {
	usage

	pool  *Pool
	evict func()
	// released places are no longer in the pool.
	released bool
}

// Take a place for a client. In a full pool, another place gives way if one can: its function evict is then called,
// and must not block.
func (p *Pool) Take(client string, evict func()) (_ *Place, taken bool) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	now := time.Now()
	if len(p.places) >= p.most {
		usages := make([]usage, len(p.places))
		for i, place := range p.places {
			usages[i] = place.usage
		}
		i, found := givesWay(usages, client, now)
		if !found {
			return nil, false
		}
		evicted := p.places[i]
		p.remove(evicted)
		evicted.evict()
	}
	place := &Place{client: client, since: now, pool: p, evict: evict}
	p.places = append(p.places, place)
	p.count(client, 1)
	return place, true
}

// Taken returns the number of places in use.
func (p *Pool) Taken() int64 {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return int64(len(p.places))
}

func (p *Pool) remove(place *Place) {
	if i := slices.Index(p.places, place); i >= 0 {
		p.places, place.released = slices.Delete(p.places, i, i+1), true
		p.count(place.client, -1)
	}
}

func (p *Pool) count(client string, more int) {
	if p.counts[client] += more; p.counts[client] == 0 {
		delete(p.counts, client)
	}
}

// Release the place. It does nothing if the place has given way.
func (p *Place) Release() {
	p.pool.mutex.Lock()
	defer p.pool.mutex.Unlock()
	p.pool.remove(p)
}

// Use the place for the next request, which can be of another client. It fails if the place has given way.
func (p *Place) Use(client string) bool {
	p.pool.mutex.Lock()
	defer p.pool.mutex.Unlock()
	if p.released {
		return false
	}
	p.pool.count(client, 1)
	p.pool.count(p.client, -1)
	p.usage = usage{client: client, since: time.Now()}
	return true
}

// MarkIdle says that the place is idle until its next use.
func (p *Place) MarkIdle() {
	p.pool.mutex.Lock()
	defer p.pool.mutex.Unlock()
	p.idle, p.since = true, time.Now()
}

// Client that has used the place last.
func (p *Place) Client() string {
	p.pool.mutex.Lock()
	defer p.pool.mutex.Unlock()
	return p.client
}

// ShouldClose says whether the pool is almost full, and no client has more places than the client of this place. That
// client should then keep no further place, so that the last tenth stays free for others.
func (p *Place) ShouldClose() bool {
	p.pool.mutex.Lock()
	defer p.pool.mutex.Unlock()
	if len(p.pool.places) <= p.pool.most-p.pool.most/10 {
		return false
	}
	for _, count := range p.pool.counts {
		if count > p.pool.counts[p.client] {
			return false
		}
	}
	return true
}
