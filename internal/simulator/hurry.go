package simulator

import (
	"slices"

	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// Hurry reconciles the composite resources only when the other controllers have nothing left to do, and does not wait for timers.
// It needs a fraction of the reconciliations of Advance. It says whether, within a number of steps, all composite resources became
// ready and needed no further change of what they compose.
func (c *Cluster) Hurry(steps int) bool {
	// rest lets the other controllers work.
	rest := func() {
		for task, found := c.queue.firstOfOthers(ActorCrossplane); found && steps > 0; task, found = c.queue.firstOfOthers(ActorCrossplane) {
			steps--
			c.queue.take(task)
			c.Run(task)
		}
	}
	for rest(); steps > 0; {
		before, done := c.store.Version(), true
		for _, key := range c.keysOf(ActorCrossplane) {
			steps--
			done = c.reconcileNow(key) && done
			rest()
		}
		if done || c.store.Version() == before {
			return done
		}
	}
	return false
}

// reconcileNow says whether the composite resource is ready, and has not changed a composed resource.
func (c *Cluster) reconcileNow(key store.Key) (done bool) {
	reconciled := c.config.Reconciled
	defer func() { c.config.Reconciled = reconciled }()
	c.config.Reconciled = func(r *Reconciliation) {
		status, _, _ := Condition(c.store.Peek(key), conditionReady)
		_, gateway, _ := Condition(c.store.Peek(key), string(finding.GatewayReady))
		// A ready server does not wait for its gateway.
		waits := gateway != "" && finding.Lookup(finding.Reason(gateway)).Level == finding.Waiting
		done = status == statusTrue && !waits && r.Err == nil && !slices.ContainsFunc(r.Writes, func(w Write) bool { return w.Key != key })
		reconciled(r)
	}
	task := Task{ActorCrossplane, key}
	delete(c.queue.tasks, task)
	c.Run(task)
	return done
}

// readByFunction says whether the function reads the managed fields of a write: what it has applied itself to a built-in kind, and
// who else has created a PVC.
func readByFunction(r store.Request) bool {
	return r.Verb == store.VerbApply && (r.Actor == ActorCrossplane && previous.Reads(r.Key.GVK) || r.Actor == ActorUser && r.Key.GVK == kindPVC())
}

// firstOfOthers is the first task of the other controllers that is not a timer.
func (q *queue) firstOfOthers(controller string) (first Task, found bool) {
	var when due
	for task, d := range q.tasks {
		if task.Controller != controller && !d.timer && (!found || d.before(when)) {
			first, when, found = task, d, true
		}
	}
	return first, found
}
