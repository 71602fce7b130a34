package hnsw

import "sync"

// counter reports the progress of several goroutines, in order.
type counter struct {
	lock        sync.Mutex
	done, total int
	report      func(done, total int)
}

// newCounter reports that nothing is done yet. The function report can be nil.
func newCounter(total int, report func(done, total int)) *counter {
	if report == nil {
		report = func(int, int) {}
	}
	report(0, total)
	return &counter{total: total, report: report}
}

func (c *counter) add() {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.done++
	c.report(c.done, c.total)
}
