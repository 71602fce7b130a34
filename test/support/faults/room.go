package faults

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	podresource "k8s.io/component-helpers/resource"

	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// SetRoom lets other Pods fill the nodes, so that a new Pod can request at most this. Nil: there is no limit.
func (f *Faults) SetRoom(room corev1.ResourceList) {
	f.room = room
	f.cluster.ReconcileAll(simulator.ActorScheduler)
}

// Crowded implements simulator.Faults.
func (f hooks) Crowded(pod *unstructured.Unstructured) string {
	if f.room == nil {
		return ""
	}
	admitted := admission.Rules{}.WithDefaults(*reconcile.Convert[corev1.Pod](pod.Object))
	requests := podresource.PodRequests(&admitted, podresource.PodResourcesOptions{})
	for _, name := range slices.Sorted(maps.Keys(f.room)) {
		if request := requests[name]; request.Cmp(f.room[name]) > 0 {
			return "1 Insufficient " + string(name) + "."
		}
	}
	return ""
}

// A Driver expands volumes. The zero Driver always does.
type Driver struct {
	// Largest size of a volume. Zero: there is no limit.
	Largest resource.Quantity
	// Offline drivers expand only a volume that no Pod uses.
	Offline bool
}

// SetDriver for all volumes.
func (f *Faults) SetDriver(driver Driver) {
	f.driver = driver
	f.cluster.ReconcileAll(simulator.ActorBinder)
}

// Unexpanded implements simulator.Faults, with the fields that Kubernetes' external-resizer writes.
func (f hooks) Unexpanded(pvc *unstructured.Unstructured, isUsed bool) map[string]any {
	request := untyped.Text(pvc, "spec", "resources", "requests", "storage")
	state, message := corev1.PersistentVolumeClaimControllerResizeInProgress, "the volume is in use"
	switch largest := f.driver.Largest; {
	case !largest.IsZero() && largest.Cmp(resource.MustParse(request)) < 0:
		state, message = corev1.PersistentVolumeClaimControllerResizeInfeasible, "the pool has no room"
	case !f.driver.Offline || !isUsed:
		return nil
	}
	since := any(f.cluster.Now().Format(time.RFC3339))
	for condition := range untyped.Items(pvc, "status", "conditions") {
		since = condition["lastTransitionTime"]
	}
	return map[string]any{
		"allocatedResources": map[string]any{"storage": request}, "allocatedResourceStatuses": map[string]any{"storage": string(state)},
		"conditions": []any{map[string]any{
			"type": string(corev1.PersistentVolumeClaimControllerResizeError), "status": "True", "message": message, "lastTransitionTime": since,
		}},
	}
}
