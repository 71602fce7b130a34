package faults

import (
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// hooks are where the cluster asks for its faults.
type hooks struct{ *Faults }

// actorHeld writes decisions that were held up.
const actorHeld = "crossplane-held"

// crashed ends Crossplane's process, and with it whatever it is doing.
type crashed struct{}

// Run a task unless its controller is down or waits.
func (f hooks) Run(task simulator.Task, run func()) {
	live := f.cluster.Store().Peek(task.Key)
	switch task.Controller {
	case simulator.ActorCrossplane, simulator.ActorClaims, actorHeld:
		_, busy := f.held[task.Key]
		switch wait := f.restarted.Sub(f.cluster.Now()); {
		case f.crossplaneDown:
			return
		case wait > 0:
			f.cluster.Later(task, wait)
			return
		case busy && task.Controller == simulator.ActorCrossplane: // It reconciles each object one at a time.
			f.cluster.Timer(task, time.Second)
			return
		case f.functionDown && task.Controller == simulator.ActorCrossplane && live != nil && live.GetDeletionTimestamp() == nil:
			f.waiting[task.Key] = true
			return
		}
	case simulator.ActorProvider, simulator.ActorWorkloads, simulator.ActorKubelet:
		if f.stuck[task.Key] || (f.providerDown && task.Controller == simulator.ActorProvider) {
			return
		}
	case simulator.ActorNodes:
		if _, lost := f.lost[task.Key.Name]; lost && live != nil {
			f.watchLost(live)
			return
		}
	}
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case crashed:
			f.restarted = f.cluster.Now().Add(2 * time.Second)
			clear(f.held)
			clear(f.stale)
			f.cluster.Restart()
		default:
			panic(cause)
		}
	}()
	run()
}

// Requested interrupts a write, or crashes Crossplane before or after it.
func (f hooks) Requested(actor string) (done func()) {
	done = func() {}
	if actor == simulator.ActorUser {
		return done
	}
	if f.interrupt != nil {
		f.interrupt(actor)
	}
	if f.crashIn > 0 && (actor == simulator.ActorCrossplane || actor == simulator.ActorClaims) {
		f.crashIn--
		crash := func() { panic(crashed{}) }
		switch {
		case f.crashIn == 0 && f.crashAfter:
			return crash
		case f.crashIn == 0:
			crash()
		}
	}
	return done
}

// Informer with what Crossplane knows of a kind.
func (f hooks) Informer(kind schema.GroupVersionKind) simulator.Informer {
	if stale, frozen := f.stale[kind]; frozen {
		return stale
	}
	return f.cluster.Store()
}

// Decided holds a decision up.
func (f hooks) Decided(composite store.Key, write func()) {
	if f.hold == 0 {
		write()
		return
	}
	f.held[composite] = write
	f.cluster.Later(simulator.Task{Controller: actorHeld, Key: composite}, f.hold)
	f.hold = 0
}

// Counted counts a watch event for WatchEvents.
func (f hooks) Counted(composite store.Key) { f.watchEvents[composite]++ }

// WatchEvents of a composite resource that the circuit breaker has counted.
func (f *Faults) WatchEvents(composite store.Key) int { return f.watchEvents[composite] }

func (f *Faults) release(composite store.Key) {
	if write, held := f.held[composite]; held {
		delete(f.held, composite)
		write()
	}
}
