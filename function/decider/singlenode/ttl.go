package singlenode

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Times to the next reconciliation.
const (
	// ttlSettled applies while only a user can change something.
	ttlSettled = time.Minute
	// ttlWaiting applies while something outside has to change that Crossplane does not watch.
	ttlWaiting = feature.TTLWaiting
	// ttlChanging applies while a change of the function is on its way.
	ttlChanging = 2 * time.Second
	// ttlSlowStop applies while a Pod stops: its end is not watched.
	ttlSlowStop = time.Second
	// ttlQuickStop applies in the first seconds of that: a server without open requests stops within two or three.
	ttlQuickStop = time.Second / 2
	// ttlEventsDropped applies while Crossplane drops watch events, so that a change of the spec still takes effect within
	// a second.
	ttlEventsDropped = time.Second / 2
)

const (
	// longWait is how long the function checks a wait often. A provider can be down for hours.
	longWait = time.Minute
	// quickStop is how long ttlQuickStop applies.
	quickStop = 5 * time.Second
)

// unwatchedTTL is short while the function waits for the PVC or the Service. Crossplane does not watch them.
func (d decision) unwatchedTTL() time.Duration {
	writesPVC := !d.versions.Record.Newer() && d.volume.Differs(d.size.Send) && d.Obstacle(chroma.RolePVC) == protocol.None
	if writesPVC || d.Obstacle(chroma.RoleService) == protocol.Deleting {
		return ttlChanging
	}
	return ttlSettled
}

// ttlOfEnd of a Pod that is being deleted.
func ttlOfEnd(now time.Time, pod metav1.Object) time.Duration {
	grace := time.Duration(ptr.Deref(pod.GetDeletionGracePeriodSeconds(), 0)) * time.Second
	if now.Sub(pod.GetDeletionTimestamp().Add(-grace)) < quickStop {
		return ttlQuickStop
	}
	return ttlSlowStop
}

// getsAllEvents says whether Crossplane's circuit breaker is very likely closed: a Chroma that never had a node has
// caused few events. Hundreds of new Chromas can then wait for an event, instead of keeping Crossplane busy with
// reconciliations that change nothing. If the breaker is open after all, a change waits for at most a minute.
func (w world) getsAllEvents() bool {
	return w.memory.pod.node == "" && (w.pod == nil || w.pod.Spec.NodeName == "") && !w.memory.eventsDropped()
}

// ttlOfProvider while the function waits for the PVC or its version record. An Object that the provider has yet to
// handle causes an event.
func (w world) ttlOfProvider() time.Duration {
	for _, role := range []string{chroma.RolePVC, chroma.RoleLedger} {
		if object := w.Observed[role]; object != nil && !protocol.Current(object) && w.getsAllEvents() {
			return ttlSettled
		}
	}
	return ttlChanging
}

// volumeTTL is the time to the next check whether a server can start on the volume.
func (w world) volumeTTL(state pvc.State) time.Duration {
	if state == pvc.Absent {
		return w.ttlOfProvider()
	}
	return ttlWaiting
}

// ttlOfFirstScheduling is long, because the scheduler causes an event. Only a missing StorageClass shows after some
// time without one.
func (w world) ttlOfFirstScheduling() time.Duration {
	if w.answers[askStorageClass].Absent() {
		return ttlWaiting
	}
	return ttlSettled
}

// adjustedTTL returns a longer time for a state that lasts, and a shorter one while Crossplane drops watch events.
func (w world) adjustedTTL(server finding.Reason, ttl time.Duration) time.Duration {
	// Each try to create a refused Pod changes the conditions too.
	changed := server != finding.PodRefused && w.Now.Sub(w.memory.server().Since) < longWait
	switch {
	case ttl <= ttlChanging && w.hasLasted(server):
		return ttlWaiting
	case changed && w.memory.eventsDropped(): // Users often make several changes in a row.
		return min(ttl, ttlEventsDropped)
	case changed && !w.getsAllEvents(): // The condition says only in the next reconciliation that Crossplane drops events.
		return min(ttl, ttlWaiting)
	}
	return w.Responsive(ttl)
}

// hasLasted says whether the server's condition has had a reason for some time, so an old cache cannot be the cause.
func (w world) hasLasted(server finding.Reason) bool {
	return w.memory.server().Duration(server, w.Now) > longWait
}
