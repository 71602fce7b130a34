package proxy

import (
	"context"
	"maps"
	"sync"
	"unique"

	"github.com/function-chroma/function-chroma/internal/token"
)

// mostOwners that the proxy remembers. They take about 10 MB.
const mostOwners = 100_000

// FindOwners reads the tenant and the database of the collection with an ID, or with an empty ID those of all collections.
type FindOwners func(ctx context.Context, id string, found func(id, tenant, database string)) error

// The owners of collections. A collection never moves and its ID is never used again, so an owner that is known stays right. For an unknown
// ID, the database is asked: Chroma has written a new collection there before any client has its ID.
type owners struct {
	// reading lets one request at a time read the database. The others do not wait for it if their owner is known.
	reading chan struct{}
	mutex   sync.RWMutex
	known   map[string]unique.Handle[token.Scope]
}

func newOwners() *owners { return &owners{reading: make(chan struct{}, 1)} }

// of a collection, by the form of its ID that Chroma returns.
func (o *owners) of(ctx context.Context, id string, find FindOwners) (owner token.Scope, exists bool, err error) {
	if owner, exists = o.remembered(id); exists {
		return owner, exists, nil
	}
	select {
	case o.reading <- struct{}{}:
		defer func() { <-o.reading }()
	case <-ctx.Done():
		return token.Scope{}, false, ErrLeft
	}
	if o.known == nil { // One query for all is much faster than one for each.
		if err := o.read(ctx, "", find); err != nil {
			return token.Scope{}, false, err
		}
	}
	if owner, exists = o.remembered(id); !exists {
		err = o.read(ctx, id, find)
		owner, exists = o.remembered(id)
	}
	return owner, exists, err
}

func (o *owners) remembered(id string) (token.Scope, bool) {
	o.mutex.RLock()
	defer o.mutex.RUnlock()
	if owner, known := o.known[id]; known {
		return owner.Value(), true
	}
	return token.Scope{}, false
}

func (o *owners) read(ctx context.Context, id string, find FindOwners) error {
	return find(ctx, id, func(id, tenant, database string) {
		o.mutex.Lock()
		defer o.mutex.Unlock()
		if o.known == nil || len(o.known) == mostOwners {
			o.known = map[string]unique.Handle[token.Scope]{}
		}
		o.known[id] = unique.Make(token.Scope{Tenant: tenant, Database: database})
	})
}

// forget the collections in a scope. Chroma still answers for the collections of a deleted database, and a new one can get its name.
func (o *owners) forget(scope token.Scope) {
	o.reading <- struct{}{} // A read that began before the deletion must end first.
	defer func() { <-o.reading }()
	o.mutex.Lock()
	defer o.mutex.Unlock()
	maps.DeleteFunc(o.known, func(_ string, owner unique.Handle[token.Scope]) bool { return scope.Contains(owner.Value()) })
}
