package overlap

import (
	"context"
	"sync"
)

// turns keep the writes to a collection apart from the reads that must not overlap with them. Requests of one kind run
// together, and the two kinds alternate in the order of their arrival.
type turns struct {
	mutex sync.Mutex
	// queues of the collections that have requests. The first group runs.
	queues map[string][]*group
}

// A group of requests that run together.
type group struct {
	kind    Kind
	members int
	// started is closed when the group becomes the first.
	started chan struct{}
}

// await the turn of a request. The turn lasts until the context ends.
func (t *turns) await(ctx context.Context, use Use) error {
	own := t.join(use)
	context.AfterFunc(ctx, func() { t.leave(use.Collection, own) })
	select {
	case <-own.started:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t *turns) join(use Use) *group {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	queue := t.queues[use.Collection]
	if len(queue) == 0 || queue[len(queue)-1].kind != use.Kind {
		if queue = append(queue, &group{kind: use.Kind, started: make(chan struct{})}); len(queue) == 1 {
			close(queue[0].started)
		}
	}
	if t.queues == nil {
		t.queues = map[string][]*group{}
	}
	t.queues[use.Collection] = queue
	last := queue[len(queue)-1]
	last.members++
	return last
}

func (t *turns) leave(collection string, own *group) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	own.members--
	queue := t.queues[collection]
	for len(queue) > 0 && queue[0].members == 0 {
		if queue = queue[1:]; len(queue) > 0 {
			close(queue[0].started)
		}
	}
	if t.queues[collection] = queue; len(queue) == 0 {
		delete(t.queues, collection)
	}
}
