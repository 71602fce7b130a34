// Package faults disturbs a simulated cluster: processes that are down or crash, refused writes, lost nodes, broken images,
// changed volumes, and what only careless users do.
package faults

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// Faults of one cluster.
type Faults struct {
	state

	cluster *simulator.Cluster
	// These stay when the cluster is healed.
	policies    []func(*store.Request) error
	silent      map[types.UID]bool
	volumes     map[*simulator.Volume]*Volume
	backups     map[string]*Volume
	watchEvents map[store.Key]int
}

// state is what Heal resets.
type state struct {
	functionDown, providerDown, crossplaneDown bool
	// waiting composite resources, until the function is back.
	waiting map[store.Key]bool
	// crashIn counts Crossplane's writes until it crashes, before or after the last one. 0: it does not crash.
	crashIn    int
	crashAfter bool
	// restarted is when Crossplane is back after a crash.
	restarted time.Time
	// hold the next decision for this time. held are those that are not written yet.
	hold      time.Duration
	held      map[store.Key]func()
	interrupt func(actor string)
	stale     map[schema.GroupVersionKind]informer

	// room is what the nodes have left for one Pod, and driver what limits the expansion of volumes.
	room   corev1.ResourceList
	driver Driver

	refusals       []*Refusal
	webhook        func(image string) string
	webhookUpdates bool

	images map[string]simulator.ImageFault
	// ending are Pods whose container ends at once.
	ending map[types.UID]simulator.ImageFault
	stuck  map[store.Key]bool
	// lost nodes, and since when.
	lost map[string]time.Time
}

func newState() state {
	return state{
		waiting: map[store.Key]bool{}, held: map[store.Key]func(){}, stale: map[schema.GroupVersionKind]informer{}, images: map[string]simulator.ImageFault{},
		ending: map[types.UID]simulator.ImageFault{}, stuck: map[store.Key]bool{}, lost: map[string]time.Time{},
	}
}

// Of a cluster. It has none until one of the methods is called.
func Of(cluster *simulator.Cluster) *Faults {
	if known, installed := cluster.Faults.(hooks); installed {
		return known.Faults
	}
	f := &Faults{
		state: newState(), cluster: cluster,
		silent: map[types.UID]bool{}, volumes: map[*simulator.Volume]*Volume{}, backups: map[string]*Volume{}, watchEvents: map[store.Key]int{},
	}
	cluster.Faults = hooks{f}
	cluster.Handle(actorHeld, f.release)
	cluster.Watch(func(change store.Change) {
		if change.Actor == store.ActorRestore { // Crossplane starts again.
			clear(f.held)
			clear(f.stale)
		}
	})
	return f
}

// Heal ends all faults. What they have done stays done.
func (f *Faults) Heal() {
	f.state = newState()
	f.SetUnschedulable(false)
	f.cluster.ReconcileAll(simulator.ActorCrossplane, simulator.ActorClaims, simulator.ActorProvider, simulator.ActorNodes, simulator.ActorScheduler,
		simulator.ActorKubelet, simulator.ActorWorkloads)
}

// SetFunctionDown stops or starts the function. Crossplane waits silently for its answers.
func (f *Faults) SetFunctionDown(down bool) {
	f.functionDown = down
	if down {
		return
	}
	for _, key := range slices.SortedFunc(maps.Keys(f.waiting), store.Key.Compare) {
		// gRPC connects again with a growing pause. Up to 26 s were seen.
		f.cluster.Later(simulator.Task{Controller: simulator.ActorCrossplane, Key: key}, time.Duration(f.cluster.Random().Int64N(int64(26*time.Second))))
	}
	clear(f.waiting)
}

// SetProviderDown stops or starts provider-kubernetes.
func (f *Faults) SetProviderDown(down bool) {
	f.providerDown = down
	if !down {
		f.cluster.ReconcileAll(simulator.ActorProvider)
	}
}

// SetCrossplaneDown stops or starts Crossplane's core.
func (f *Faults) SetCrossplaneDown(down bool) {
	f.crossplaneDown = down
	clear(f.held)
	if !down {
		f.restarted = time.Time{}
		f.cluster.ReconcileAll(simulator.ActorCrossplane, simulator.ActorClaims)
	}
}

// CrashCrossplane before or after its n-th write from now. It starts again two seconds later. Writes that change nothing count.
func (f *Faults) CrashCrossplane(n int, after bool) { f.crashIn, f.crashAfter = n, after }

// HoldNextDecision lets Crossplane write late what its function answers next.
func (f *Faults) HoldNextDecision(d time.Duration) { f.hold = d }

// InterruptWrites calls a function before every write of a controller, so that it can write something else first.
func (f *Faults) InterruptWrites(interrupt func(actor string)) { f.interrupt = interrupt }

// FreezeCaches keeps Crossplane's caches of some kinds as they are now.
func (f *Faults) FreezeCaches(kinds ...schema.GroupVersionKind) {
	for _, kind := range kinds {
		if _, frozen := f.stale[kind]; !frozen {
			f.stale[kind] = f.cluster.Store().List(kind, "")
		}
	}
}

// FrozenCaches are the kinds whose caches are frozen now, in any order.
func (f *Faults) FrozenCaches() []schema.GroupVersionKind { return slices.Collect(maps.Keys(f.stale)) }

// ThawCaches brings Crossplane's caches up to date.
func (f *Faults) ThawCaches() {
	clear(f.stale)
	f.cluster.ReconcileAll(simulator.ActorCrossplane, simulator.ActorClaims)
}

// SetStuck keeps a workload from getting ready, a Job from finishing, or the status of a Pod from changing.
func (f *Faults) SetStuck(kind schema.GroupVersionKind, namespace, name string, stuck bool) {
	key := store.Key{GVK: kind, Namespace: namespace, Name: name}
	f.stuck[key] = stuck
	f.cluster.Wake(simulator.ActorWorkloads, key)
}

// informer with objects of one kind that may be out of date.
type informer []*unstructured.Unstructured

func (i informer) Peek(key store.Key) *unstructured.Unstructured {
	if at := slices.IndexFunc(i, func(o *unstructured.Unstructured) bool { return store.KeyOf(o) == key }); at >= 0 {
		return i[at]
	}
	return nil
}

func (i informer) List(_ schema.GroupVersionKind, namespace string) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(i), func(o *unstructured.Unstructured) bool { return namespace != "" && o.GetNamespace() != namespace })
}
