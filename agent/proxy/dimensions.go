package proxy

import (
	"context"
	"sync"
)

// dimensions remembers the collections that have a dimension, because it never changes again.
type dimensions struct {
	read func(ctx context.Context, id string) bool

	mutex sync.Mutex
	known map[string]bool
}

func (d *dimensions) has(ctx context.Context, id string) bool {
	d.mutex.Lock()
	known := d.known[id]
	d.mutex.Unlock()
	if known || d.read == nil {
		return true
	}
	if !d.read(ctx, id) {
		return false
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if d.known == nil || len(d.known) == mostOwners {
		d.known = map[string]bool{}
	}
	d.known[id] = true
	return true
}
