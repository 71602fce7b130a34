package workloads

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// controlSet is one step of a StatefulSet with the default strategies, OrderedReady and RollingUpdate. It waits for each Pod
// to be ready before it goes on. So a Pod that never gets ready is not replaced, whatever the template says.
func (w *workload) controlSet() {
	byOrdinal := map[int]*unstructured.Unstructured{}
	for _, pod := range w.pods {
		byOrdinal[ordinal(pod)] = pod
	}
	for i := range w.replicas {
		switch pod := byOrdinal[i]; {
		case pod == nil:
			w.create(fmt.Sprintf("%s-%d", w.object.GetName(), i))
			return
		case pod.GetDeletionTimestamp() == nil && ended(pod):
			w.delete(pod)
			return
		case !ready(pod):
			return
		}
	}
	// Then it removes those that are too many or outdated, the last one first.
	slices.SortFunc(w.pods, func(a, b *unstructured.Unstructured) int { return ordinal(b) - ordinal(a) })
	for _, pod := range w.pods {
		if pod.GetDeletionTimestamp() != nil {
			return
		}
		if ordinal(pod) >= w.replicas || w.outdated(pod) {
			w.delete(pod)
			return
		}
	}
}

// ordinal of a StatefulSet's Pod.
func ordinal(pod *unstructured.Unstructured) (number int) {
	_, _ = fmt.Sscan(pod.GetName()[strings.LastIndex(pod.GetName(), "-")+1:], &number)
	return number
}

// controlDeployment is one step of a Deployment with the default strategy, RollingUpdate, and at most three replicas: it makes
// one Pod more than it wants, and replaces no ready Pod before another one is ready.
func (w *workload) controlDeployment() {
	var updated, outdated []*unstructured.Unstructured
	available, unready := 0, 0
	for _, pod := range w.pods {
		switch {
		case pod.GetDeletionTimestamp() != nil || ended(pod):
			continue
		case !w.outdated(pod):
			updated = append(updated, pod)
		case ready(pod):
			outdated = append(outdated, pod)
		default:
			outdated = slices.Insert(outdated, 0, pod) // Those that are not ready go first.
		}
		if ready(pod) {
			available++
		} else if !w.outdated(pod) {
			unready++
		}
	}
	all := len(updated) + len(outdated)
	switch {
	case len(updated) > w.replicas:
		w.delete(updated[0])
	case len(updated) < w.replicas && all <= w.replicas:
		w.create(w.randomName(w.object.GetName() + "-" + w.revision))
	case len(outdated) > 0 && all-w.replicas > unready && (!ready(outdated[0]) || available > w.replicas):
		w.delete(outdated[0])
	}
}

// controlJob is one step of a Job with one completion.
func (w *workload) controlJob() {
	if untyped.At[any](w.object, "status", "conditions") != nil {
		return // Its end is final.
	}
	const backoffLimit = 6
	var failed int64
	var active *unstructured.Unstructured
	for _, pod := range w.pods {
		switch untyped.Text(pod, "status", "phase") {
		case "Succeeded":
			w.reportJob("Complete", map[string]any{"succeeded": int64(1)})
			return
		case "Failed":
			failed++
		default:
			active = pod
			for container := range untyped.Items(pod, "status", "containerStatuses") {
				restarts, _ := container["restartCount"].(int64)
				failed += restarts
			}
		}
	}
	switch {
	case failed > backoffLimit:
		if active != nil && active.GetDeletionTimestamp() == nil {
			w.delete(active)
		}
		w.reportJob("Failed", map[string]any{"failed": failed})
	case active == nil:
		w.create(w.randomName(w.object.GetName()))
	}
}

func (w *workload) reportJob(condition string, status map[string]any) {
	status["conditions"] = []any{map[string]any{"type": condition, "status": "True"}}
	w.writeStatus(status)
}

// report the Pods of a StatefulSet or a Deployment.
func (w *workload) report() {
	var existing, updated, available int64
	for _, pod := range w.pods {
		if pod.GetDeletionTimestamp() != nil || ended(pod) {
			continue
		}
		existing++
		if !w.outdated(pod) {
			updated++
		}
		if ready(pod) {
			available++
		}
	}
	status := map[string]any{
		"observedGeneration": w.object.GetGeneration(), "replicas": existing, "updatedReplicas": updated, "readyReplicas": available, "availableReplicas": available,
	}
	if w.object.GetKind() == "Deployment" {
		is := "True"
		if available < int64(w.replicas) {
			is = "False"
		}
		status["conditions"] = []any{map[string]any{"type": "Available", "status": is}}
		w.writeStatus(status)
		return
	}
	replicas, current := int64(w.replicas), untyped.Text(w.object, "status", "currentRevision")
	status["replicas"] = int64(len(w.pods))
	if current == "" || (updated == replicas && available == replicas && int64(len(w.pods)) == replicas) {
		current = w.revision
	}
	status["currentRevision"], status["updateRevision"] = current, w.revision
	w.writeStatus(status)
}

func (w *workload) writeStatus(status map[string]any) {
	changed := w.object.DeepCopy()
	changed.Object["status"] = status
	_, _ = w.cluster.Store().Update(changed, store.Options{Actor: simulator.ActorWorkloads, Manager: manager, Subresource: "status"})
}
