//go:build e2e && linux

package e2e

import (
	"sync"
	"testing"
)

// atOnce is how many tests overlap. With more, two cores miss the time limits.
const atOnce = 3

var (
	// nodePorts are those of Postgres, the S3 server and Prometheus.
	nodePorts sync.Mutex

	turns       = make(chan struct{}, atOnce)
	overlapping sync.WaitGroup
)

// overlap with other tests, after all tests that run alone. The test must not measure a short time, stop a component, or change what
// other namespaces use, like a Composition or the node. It names what it cannot share.
func overlap(t *testing.T, exclusive ...*sync.Mutex) {
	t.Helper()
	overlapping.Add(1)
	t.Cleanup(overlapping.Done)
	t.Parallel()
	for _, lock := range exclusive {
		lock.Lock()
		t.Cleanup(lock.Unlock)
	}
	turns <- struct{}{}
	t.Cleanup(func() { <-turns })
	world.sharesVolumes.Store(true)
}

// runLast waits for all other tests.
func runLast(t *testing.T) {
	t.Helper()
	t.Parallel()
	overlapping.Wait()
}
