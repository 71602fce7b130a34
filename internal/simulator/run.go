package simulator

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// Step runs the next task and moves the clock to its time. It returns false when nothing is left to do.
func (c *Cluster) Step() (Task, bool) {
	task, _, found := c.queue.first()
	if found {
		c.queue.take(task)
		c.Run(task)
	}
	return task, found
}

// Run a task now.
func (c *Cluster) Run(task Task) {
	c.Faults.Run(task, func() { c.controllers[task.Controller].reconcile(task.Key) })
}

// Advance runs what is due within some simulated time.
func (c *Cluster) Advance(d time.Duration) {
	end := c.Now().Add(d)
	for _, when, found := c.queue.first(); found && !when.at.After(end); _, when, found = c.queue.first() {
		c.Step()
	}
	if c.Now().Before(end) {
		c.queue.now = end
	}
}

// Until runs until a condition holds, for a number of steps at most, and says whether it holds.
func (c *Cluster) Until(steps int, holds func() bool) bool {
	for range steps {
		if holds() {
			return true
		}
		if _, more := c.Step(); !more {
			break
		}
	}
	return holds()
}

// Settle runs until the cluster has settled, for a number of steps at most. Its error says what is left to do.
func (c *Cluster) Settle(steps int) error {
	if !c.Until(steps, c.Settled) {
		return fmt.Errorf("cannot settle within %d steps: %v", steps, c.Pending())
	}
	return nil
}

// Settled says that only timers are left, and that Crossplane has reconciled each composite resource since the last change.
func (c *Cluster) Settled() bool {
	if !c.queue.idle() {
		return false
	}
	for _, key := range c.keysOf(ActorCrossplane) {
		if _, queued := c.queue.tasks[Task{ActorCrossplane, key}]; queued && !c.lastReconciled[key].After(c.lastChange) {
			return false
		}
	}
	return true
}

// Pending tasks, in any order.
func (c *Cluster) Pending() []Task { return slices.Collect(maps.Keys(c.queue.tasks)) }

// Handle adds a controller, or replaces one. It reconciles the tasks that Wake and Later give it.
func (c *Cluster) Handle(name string, reconcile func(store.Key)) {
	c.controllers[name] = controller{reconcile, c.controllers[name].kinds}
}

// Watch calls a function after each change of an object, so that it can wake controllers.
func (c *Cluster) Watch(watch func(store.Change)) { c.watches = append(c.watches, watch) }

// Wake a controller, with the delay of a watch event: 5 to 30 ms.
func (c *Cluster) Wake(controller string, key store.Key) {
	c.Later(Task{controller, key}, time.Duration(5+c.random.IntN(25))*time.Millisecond)
}

// Later runs a task after some time, unless it runs before that anyway.
func (c *Cluster) Later(task Task, after time.Duration) { c.queue.add(task, after, false) }

// Timer runs a task after some time. A cluster in which only timers are left has settled.
func (c *Cluster) Timer(task Task, after time.Duration) { c.queue.add(task, after, true) }

// Retry a task that failed: after 1, 2, 4, 8, 16 and then every 30 s.
func (c *Cluster) Retry(task Task) {
	const slowest = 5
	wait := min(30*time.Second, time.Second<<min(c.failures[task], slowest))
	c.failures[task]++
	c.Timer(task, wait)
}

// ReconcileAll lets controllers reconcile all their objects, as when they start.
func (c *Cluster) ReconcileAll(controllers ...string) {
	for _, controller := range controllers {
		for _, key := range c.keysOf(controller) {
			c.Wake(controller, key)
		}
	}
}

// keysOf the objects that a controller reconciles.
func (c *Cluster) keysOf(controller string) []store.Key {
	var keys []store.Key
	for _, kind := range c.controllers[controller].kinds {
		for _, o := range c.store.List(kind, "") {
			keys = append(keys, store.KeyOf(o))
		}
	}
	if controller == ActorKubelet {
		for _, container := range c.kubelet.containers {
			keys = append(keys, container.key) // It can outlive its Pod on a lost node.
		}
	}
	return keys
}

// Restart Crossplane after a crash: what it had in memory is lost, and it reconciles everything.
func (c *Cluster) Restart() {
	if c.current != nil {
		c.finish(c.current, "crashed", nil)
	}
	clear(c.failures)
	c.config.Crossplane.Restart()
	c.ReconcileAll(ActorCrossplane, ActorClaims)
}

// Restore objects as they were, with their identity and status. All others are deleted. Volumes keep their data. All
// controllers and containers start again.
func (c *Cluster) Restore(objects []*unstructured.Unstructured) {
	for _, k := range c.kubelet.containers {
		c.kubelet.stop(k, exitKilled, "Error")
	}
	c.kubelet.containers = nil
	clear(c.failures)
	c.config.Crossplane.Restart()
	clear(c.queue.tasks)
	c.store.Restore(objects)
	c.ReconcileAll(ActorCrossplane, ActorClaims, ActorScheduler, ActorKubelet, ActorProvider, ActorBinder, ActorQuotas, ActorWorkloads)
	c.ReconcileAll(ActorHelm)
	c.Wake(ActorCollector, store.Key{})
}

// Task of a controller: an object to reconcile.
type Task struct {
	Controller string
	Key        store.Key
}

// due is when a task runs. A timer runs only because time passes, such as a TTL or a poll.
type due struct {
	at       time.Time
	sequence uint64
	timer    bool
}

func (d due) before(other due) bool {
	return d.at.Before(other.at) || (d.at.Equal(other.at) && d.sequence < other.sequence)
}

// queue has the tasks of all controllers, and the clock.
type queue struct {
	now      time.Time
	sequence uint64
	tasks    map[Task]due
}

// add a task. A task that is in the queue already keeps the earlier of the two times.
func (q *queue) add(task Task, after time.Duration, timer bool) {
	at := q.now.Add(after)
	if old, found := q.tasks[task]; found {
		timer = timer && old.timer
		if !old.at.After(at) {
			old.timer = timer
			q.tasks[task] = old
			return
		}
	}
	q.sequence++
	q.tasks[task] = due{at: at, sequence: q.sequence, timer: timer}
}

// first task to run, and when.
func (q *queue) first() (first Task, when due, found bool) {
	for task, d := range q.tasks {
		if !found || d.before(when) {
			first, when, found = task, d, true
		}
	}
	return first, when, found
}

// take a task out, and move the clock to its time.
func (q *queue) take(task Task) {
	if d := q.tasks[task]; d.at.After(q.now) {
		q.now = d.at
	}
	delete(q.tasks, task)
}

// idle says that nothing but timers is left.
func (q *queue) idle() bool {
	for _, d := range q.tasks {
		if !d.timer {
			return false
		}
	}
	return true
}
