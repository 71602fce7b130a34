package continuous

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
)

// Health of a continuous backup, for its probe and for the function.
type Health struct {
	// Tolerated delay.
	Tolerated time.Duration
	// Publish is called with each change. The function learns of it through a restart, so changes must be rare.
	Publish func(report.ContinuousEvents)

	mutex sync.Mutex
	// saved is when the last successful round began, and failing when the first failure since then happened.
	saved, failing time.Time
	events         report.ContinuousEvents
	published      time.Time
	// ofDeletions says that the warning is about refused deletions.
	ofDeletions bool
}

const (
	// reportDelay lets a new server start, and a new Pod get its NetworkPolicies.
	reportDelay = 30 * time.Second
	// correctionDelay is how long a problem stays. Messages about the same cause can differ.
	correctionDelay = 10 * time.Minute
)

// IsCurrent says whether the repository has all writes, except for the tolerated delay.
func (h *Health) IsCurrent(now time.Time) bool {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	return now.Sub(h.saved) <= h.Tolerated
}

func (h *Health) succeed(began time.Time) {
	h.change(func() { h.saved, h.failing, h.events.Problem = began, time.Time{}, "" })
}

func (h *Health) fail(began, now time.Time, cause error) {
	h.change(func() {
		h.failing = cmp.Or(h.failing, began)
		lasts := now.Sub(h.saved) > h.Tolerated && now.Sub(h.failing) >= reportDelay
		if lasts && (h.events.Problem == "" || now.Sub(h.published) >= correctionDelay) {
			h.setProblem(now, cause)
		}
	})
}

// failAtOnce for a cause that only a user can correct. It replaces the problem of an outage before it.
func (h *Health) failAtOnce(now time.Time, cause error) {
	h.change(func() { h.setProblem(now, cause) })
}

func (h *Health) setProblem(now time.Time, cause error) {
	h.events.Problem, h.published = fmt.Sprintf("%.500s", cause), now
}

func (h *Health) lose() { h.change(func() { h.saved = time.Time{} }) }

// work says that a full backup runs, and that nothing else is wrong.
func (h *Health) work() { h.change(func() { h.failing, h.events.Problem = time.Time{}, "" }) }

// warn keeps the first cause until the error is nil. Only refused deletions replace it, because their harm grows.
func (h *Health) warn(cause error) {
	ofDeletions := restic.IsRefusedDeletion(cause)
	h.change(func() {
		if cause == nil {
			h.events.Warning = ""
		} else if h.events.Warning == "" || ofDeletions != h.ofDeletions {
			h.events.Warning, h.ofDeletions = fmt.Sprintf("%.300s", cause), ofDeletions
		}
	})
}

func (h *Health) backedUp(status *v1alpha1.BackupStatus) {
	h.change(func() { h.events.Backup = status })
}

func (h *Health) setAhead(ahead v1alpha1.NewerBackup) { h.change(func() { h.events.Ahead = ahead }) }

func (h *Health) setLastStep(last report.LastStep) { h.change(func() { h.events.LastStep = last }) }

// Resume with the events of the last container of the Pod.
func (h *Health) Resume(events report.ContinuousEvents) { h.events = events }

func (h *Health) change(change func()) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	before := h.events
	change()
	if h.events != before {
		h.Publish(h.events)
	}
}
