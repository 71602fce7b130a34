package overlap

import (
	"context"
	"sync"
)

// turns keep the writes to a collection apart from the reads that must not overlap with them. Requests of one kind run
// together, except for first writes, and the kinds alternate in the order of their arrival.
type turns struct {
	mutex sync.Mutex
	// queues of the collections that have requests.
	queues map[string]*queue
}

type queue struct {
	// groups wait in this order. The first one runs.
	groups []*group
	// watchers are the reads that run outside the groups, and writes counts the groups of writes that have started.
	watchers, writes int
}

// A group of requests that run together.
type group struct {
	kind    Kind
	members int
	// started is closed when the group becomes the first.
	started chan struct{}
}

// change the queue of a collection, which exists only while it has requests.
func (t *turns) change(collection string, change func(*queue)) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.queues == nil {
		t.queues = map[string]*queue{}
	}
	q := t.queues[collection]
	if q == nil {
		q = &queue{}
		t.queues[collection] = q
	}
	if change(q); len(q.groups) == 0 && q.watchers == 0 {
		delete(t.queues, collection)
	}
}

// watch a collection until the returned function is called, which says whether a write has run meanwhile.
func (t *turns) watch(collection string) (metWrite func() bool) {
	before, met := 0, false
	t.change(collection, func(q *queue) {
		q.watchers++
		before, met = q.writes, len(q.groups) > 0 && q.groups[0].kind != Read
	})
	return func() bool {
		t.change(collection, func(q *queue) {
			q.watchers--
			met = met || q.writes != before
		})
		return met
	}
}

// await the turn of a request, unless its client leaves. The turn lasts until the second context ends.
func (t *turns) await(client, turn context.Context, use Use) error {
	var own *group
	t.change(use.Collection, func(q *queue) { own = q.join(use.Kind) })
	context.AfterFunc(turn, func() { t.change(use.Collection, func(q *queue) { q.leave(own) }) })
	select {
	case <-own.started:
		return nil
	case <-client.Done():
		return client.Err()
	case <-turn.Done():
		return turn.Err()
	}
}

func (q *queue) join(kind Kind) *group {
	if len(q.groups) == 0 || q.groups[len(q.groups)-1].kind != kind || kind == firstWrite {
		if q.groups = append(q.groups, &group{kind: kind, started: make(chan struct{})}); len(q.groups) == 1 {
			q.startFirst()
		}
	}
	last := q.groups[len(q.groups)-1]
	last.members++
	return last
}

func (q *queue) leave(own *group) {
	own.members--
	for len(q.groups) > 0 && q.groups[0].members == 0 {
		if q.groups = q.groups[1:]; len(q.groups) > 0 {
			q.startFirst()
		}
	}
}

func (q *queue) startFirst() {
	if close(q.groups[0].started); q.groups[0].kind != Read {
		q.writes++
	}
}
