package distributed

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// patience before a restart. Chroma has three failures that last until a component restarts: a work queue that
// started before its storage never becomes ready, a sysdb that lost its lease updates no MemberList, and a garbage
// collector that missed Postgres once never runs again.
const patience = 180 * time.Second

// A repair of a component: one restart in each incident.
type repair struct {
	v1alpha1.Repair

	// wait until the restart. Zero: there is none to wait for.
	wait time.Duration
	// due: the component needs its restart now. The API server may refuse it.
	due bool
}

// spent says whether the incident had its restart.
func (r repair) spent() bool {
	return r.Restarted != nil && r.UnreadySince != nil && !r.Restarted.Before(r.UnreadySince)
}

// failed says whether the restart did not help.
func (r repair) failed(now time.Time) bool { return r.spent() && now.Sub(r.Restarted.Time) >= patience }

// reasonOf a repair, by component.
func reasonOf(component string) finding.Reason {
	return map[string]finding.Reason{
		chart.WorkQueue:         finding.WorkQueueRestarted,
		chart.SysDB:             finding.SysdbLeaderLost,
		chart.GarbageCollector:  finding.GarbageCollectorRestarted,
		chart.Frontend:          finding.FrontendRestarted,
		chart.CompactionService: finding.CompactorRestarted,
	}[component]
}

// A repairer decides which components restart, and writes each restart into its workload. It does not read the spec.
type repairer struct {
	now    time.Time
	layout chart.Version
	// remembered are the repairs in the status, by component.
	remembered map[string]v1alpha1.Repair
	// observed, workloads and pods are those of the world.
	observed  map[string]*unstructured.Unstructured
	workloads map[string]workload
	pods      map[string][]corev1.Pod
	// obstacle says what keeps the object of a role from being written.
	obstacle func(role string) protocol.Obstacle
}

// repairs returns the repairs for the symptoms, and those after a lost Node. Both maps are by component.
func (r repairer) repairs(symptoms map[string]symptom) map[string]repair {
	out := map[string]repair{chart.Frontend: r.frontendRepair(), chart.CompactionService: r.compactorRepair()}
	for name, seen := range symptoms {
		out[name] = r.nextRepair(name, seen)
	}
	maps.DeleteFunc(out, func(_ string, next repair) bool { return next.UnreadySince == nil && next.Restarted == nil })
	return out
}

// frontendRepair restarts the frontends when a new sysdb has replaced one on a lost Node. They stay ready, but their
// requests would wait on the dead connection until Linux gives up, a quarter of an hour later.
func (r repairer) frontendRepair() repair {
	next := r.lastRepair(chart.Frontend)
	pods := r.pods[askPods(chart.SysDB)]
	for _, pod := range pods {
		since := &metav1.Time{Time: notReadySince(pod)}
		if nodes.IsMarked(pod) && (next.Restarted == nil || next.Restarted.Before(since)) {
			next.UnreadySince = since
		}
	}
	_, hasFrontend := r.workloads[chart.Frontend]
	switch ready := slices.IndexFunc(pods, podReady); {
	case next.UnreadySince == nil, next.spent(), !hasFrontend:
	case ready < 0:
		return next
	case !pods[ready].CreationTimestamp.Before(next.UnreadySince): // Otherwise the Node has returned.
		return r.restartNow(chart.Frontend, next)
	}
	next.UnreadySince = nil
	return next
}

// untilDisconnected is how long Linux keeps a connection whose other end has vanished.
const untilDisconnected = 16 * time.Minute

// compactorRepair follows that of the frontends, because the compactors have the same dead connections. It waits until
// all can start again: a StatefulSet stops at a Pod on a lost Node, and a compactor needs the work queue.
func (r repairer) compactorRepair() repair {
	next, cause := r.lastRepair(chart.CompactionService), r.lastRepair(chart.Frontend).Restarted
	next.UnreadySince = nil
	switch {
	case cause == nil, r.now.Sub(cause.Time) > untilDisconnected, next.Restarted != nil && !next.Restarted.Before(cause):
	case r.workloads[chart.CompactionService].rolledOut() && r.workloads[chart.WorkQueue].rolledOut():
		return r.restartNow(chart.CompactionService, next)
	}
	return next
}

// lastRepair of a component: what the status says, and what the object says. The object was written before the status.
func (r repairer) lastRepair(name string) repair {
	component, _ := r.layout.Component(name)
	last := repair{Repair: r.remembered[name]}
	if at := r.restartedAt(component); at != nil && (last.Restarted == nil || last.Restarted.Before(at)) {
		last.Restarted, last.Reason = at, string(reasonOf(name))
		last.UnreadySince = cmp.Or(last.UnreadySince, at)
	}
	return last
}

// nextRepair of a component that shows a symptom.
func (r repairer) nextRepair(name string, seen symptom) repair {
	next := r.lastRepair(name)
	switch {
	case seen == unclear:
		return next
	case seen == healthy, seen == excused && !next.spent():
		next.UnreadySince = nil
		return next
	case seen == excused:
		return next
	}
	now := metav1.NewTime(r.now.UTC().Truncate(time.Second))
	next.UnreadySince = cmp.Or(next.UnreadySince, &now)
	if next.spent() {
		return next
	}
	next.wait = patience - r.now.Sub(next.UnreadySince.Time)
	if next.wait > 0 {
		return next
	}
	return r.restartNow(name, next)
}

func (r repairer) restartNow(name string, next repair) repair {
	next.wait, next.due = 0, true
	// A restart that cannot be written now is not recorded: the incident may end before it can.
	component, _ := r.layout.Component(name)
	if r.obstacle(workloadRole(component)) != protocol.None {
		next.wait = ttlWaiting
		return next
	}
	next.Restarted, next.Reason = new(metav1.NewTime(r.now.UTC().Truncate(time.Second))), string(reasonOf(name))
	return next
}

// restartPath of the annotation with the time of a restart. On the Pod template it causes the restart.
// A StatefulSet does not replace a Pod that was never ready, so the work queue stops and starts instead.
func restartPath(component string) []string {
	path := []string{"metadata", "annotations", chart.AnnotationRestartedAt}
	if component != chart.WorkQueue {
		return append([]string{"spec", "template"}, path...)
	}
	return path
}

// restartedAt is the time of the last restart that a component shows.
func (r repairer) restartedAt(component chart.Component) *metav1.Time {
	observed := r.observed[workloadRole(component)]
	if observed == nil {
		return nil
	}
	text, _, _ := unstructured.NestedString(observed.Object, restartPath(component.Name)...)
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return nil
	}
	return &metav1.Time{Time: at}
}

// repaired resource: a restart changes a workload even when it is kept.
func (r repairer) repaired(resource protocol.Resource, repairs map[string]repair) (protocol.Resource, error) {
	for name, known := range repairs {
		component, _ := r.layout.Component(name)
		if resource.Role == workloadRole(component) && (known.Restarted != nil || known.due) {
			return r.restarted(resource, component, known)
		}
	}
	return resource, nil
}

func (r repairer) restarted(resource protocol.Resource, component chart.Component, known repair) (protocol.Resource, error) {
	replicas := component.Replicas
	if r.stopped(component, known) {
		replicas = 0
	}
	if resource.Policy == protocol.Keep {
		if !known.due && (component.Name != chart.WorkQueue || replicas == r.workloads[component.Name].replicas()) {
			return resource, nil
		}
		intent, err := previous.Intent(r.observed[resource.Role])
		if err != nil {
			return resource, err
		}
		resource.Policy, resource.Manifest = protocol.Apply, intent
	}
	if known.Restarted == nil {
		return resource, nil // A refused write is in the way.
	}
	manifest := *reconcile.Convert[map[string]any](resource.Manifest)
	resource.Manifest = manifest
	if !component.Scales { // Otherwise the user chooses its replicas.
		if err := unstructured.SetNestedField(manifest, int64(replicas), "spec", "replicas"); err != nil {
			return resource, err
		}
	}
	// The annotation stays: without it the Pod template changes, which is another restart.
	at := known.Restarted.UTC().Format(time.RFC3339)
	return resource, unstructured.SetNestedField(manifest, at, restartPath(component.Name)...)
}

// stopped says whether the work queue must have no Pod: from its restart until the old Pod is gone.
func (r repairer) stopped(component chart.Component, known repair) bool {
	observed, exists := r.workloads[component.Name]
	switch {
	case component.Name != chart.WorkQueue || !exists || known.Restarted == nil:
		return false
	case !r.restartedAt(component).Equal(known.Restarted):
		return true // The restart begins.
	}
	pods, answered := r.pods[askPods(component.Name)]
	gone := answered && len(pods) == 0 && observed.Status.Replicas == 0 && observed.Status.ObservedGeneration == observed.Generation
	return observed.replicas() == 0 && !gone
}
