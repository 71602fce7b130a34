package share

import (
	"slices"
	"sync"
)

// A Queue lets a limited number of requests run. The next one is of the client with the fewest that run, so a client
// with one request does not wait behind another client's thousand.
type Queue struct {
	most int

	mutex   sync.Mutex
	waiting []*Turn
	// running has the number of requests of each client that has any, and total their sum.
	running map[string]int
	total   int
}

// NewQueue returns a queue for a number of running requests.
func NewQueue(most int) *Queue { return &Queue{most: most, running: map[string]int{}} }

// A Turn of a request in a queue.
type Turn struct {
	queue   *Queue
	client  string
	started chan struct{}
}

// Join the queue. The caller ends the turn exactly once, also if it has not started.
func (q *Queue) Join(client string) *Turn {
	q.mutex.Lock()
	defer q.mutex.Unlock()
	turn := &Turn{queue: q, client: client, started: make(chan struct{})}
	q.waiting = append(q.waiting, turn)
	q.startNext()
	return turn
}

func (q *Queue) startNext() {
	if q.total >= q.most || len(q.waiting) == 0 {
		return
	}
	next := slices.MinFunc(q.waiting, func(a, b *Turn) int { return q.running[a.client] - q.running[b.client] })
	q.waiting = slices.DeleteFunc(q.waiting, func(turn *Turn) bool { return turn == next })
	q.running[next.client]++
	q.total++
	close(next.started)
}

// Started is closed when the request may run.
func (t *Turn) Started() <-chan struct{} { return t.started }

// End the turn.
func (t *Turn) End() {
	q := t.queue
	q.mutex.Lock()
	defer q.mutex.Unlock()
	if i := slices.Index(q.waiting, t); i >= 0 {
		q.waiting = slices.Delete(q.waiting, i, i+1)
		return
	}
	if q.running[t.client]--; q.running[t.client] == 0 {
		delete(q.running, t.client)
	}
	q.total--
	q.startNext()
}
