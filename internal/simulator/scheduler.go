package simulator

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// The scheduler gives Pods their nodes, and PVCs their volumes.
type scheduler struct{ *Cluster }

const (
	managerScheduler   = "kube-scheduler"
	managerControllers = "kube-controller-manager"
	// annotationNode of a PVC is the node whose Pod needs its volume first.
	annotationNode = "volume.kubernetes.io/selected-node"
)

// schedule a Pod onto the first free node, once its PVCs are bound.
func (c scheduler) schedule(key store.Key) {
	live := c.store.Peek(key)
	if live == nil || deleting(live) || untyped.Text(live, "spec", "nodeName") != "" {
		return
	}
	pod := c.draftOf(live, ActorScheduler, managerScheduler)
	node := c.freeNode()
	if problem := c.unschedulable(live, node); problem != "" {
		setCondition(pod.object, c.Now(),
			condition{kind: "PodScheduled", status: statusFalse, reason: "Unschedulable", message: "0/1 nodes are available: " + problem})
		_ = pod.updateStatus() // A change of the Pod schedules it again.
		return
	}
	for _, name := range pvcNames(live) {
		pvc := c.Get(kindPVC(), live.GetNamespace(), name)
		if untyped.Text(pvc, "status", "phase") == phaseBound {
			continue
		}
		if pvc.GetAnnotations()[annotationNode] == "" {
			selected := c.draftOf(pvc, ActorScheduler, managerScheduler)
			selected.object.SetAnnotations(withValue(pvc.GetAnnotations(), annotationNode, node))
			_ = selected.update()
		}
		return // The binder goes on.
	}
	untyped.At[map[string]any](pod.object, "spec")["nodeName"] = node
	if pod.update() == nil {
		setCondition(pod.object, c.Now(), condition{kind: "PodScheduled", status: statusTrue})
		_ = pod.updateStatus()
	}
}

// freeNode is the first node that takes Pods, empty when there is none.
func (c scheduler) freeNode() string {
	for _, node := range c.store.List(kindNode(), "") {
		status, _, _ := Condition(node, conditionReady)
		if status == statusTrue && !untyped.At[bool](node, "spec", "unschedulable") && len(untyped.At[[]any](node, "spec", "taints")) == 0 {
			return node.GetName()
		}
	}
	return ""
}

// unschedulable says why the Pod cannot run on the node.
func (c scheduler) unschedulable(pod *unstructured.Unstructured, node string) string {
	if node == "" {
		return "1 node(s) were unschedulable."
	}
	for _, name := range pvcNames(pod) {
		pvc := c.Get(kindPVC(), pod.GetNamespace(), name)
		switch {
		case pvc == nil:
			return fmt.Sprintf("persistentvolumeclaim %q not found", name)
		case deleting(pvc):
			return fmt.Sprintf("persistentvolumeclaim %q is being deleted", name)
		case untyped.Text(pvc, "status", "phase") != phaseBound && c.Get(kindStorageClass(), "", untyped.Text(pvc, "spec", "storageClassName")) == nil:
			return "pod has unbound immediate PersistentVolumeClaims"
		case slices.Contains(untyped.At[[]any](pvc, "spec", "accessModes"), any("ReadWriteOncePod")) && c.used(pvc):
			return "1 node has pod using PersistentVolumeClaim with the same name and ReadWriteOncePod access mode."
		}
	}
	return c.Faults.Crowded(pod)
}

// used says that a Pod mounts the PVC that is on a node and has not ended.
func (c scheduler) used(pvc *unstructured.Unstructured) bool {
	return slices.ContainsFunc(c.store.List(kindPod(), pvc.GetNamespace()), func(pod *unstructured.Unstructured) bool {
		return untyped.Text(pod, "spec", "nodeName") != "" && !ended(pod) && slices.Contains(pvcNames(pod), pvc.GetName())
	})
}

// ended says that a Pod is in a final phase.
func ended(pod *unstructured.Unstructured) bool {
	return slices.Contains([]string{phaseFailed, phaseSucceeded}, untyped.Text(pod, "status", "phase"))
}

// bind a PVC to a volume once the scheduler has selected a node, resize it, and let it go when no Pod uses it.
func (c scheduler) bind(key store.Key) {
	live := c.store.Peek(key)
	if live == nil {
		return
	}
	pvc := c.draftOf(live, ActorBinder, managerControllers)
	if deleting(live) {
		if !c.used(live) {
			_ = pvc.removeFinalizer(store.FinalizerPVC)
		}
		return
	}
	size := untyped.Text(live, "spec", "resources", "requests", "storage")
	class := c.Get(kindStorageClass(), "", untyped.Text(live, "spec", "storageClassName"))
	waits := untyped.Text(class, "volumeBindingMode") == "WaitForFirstConsumer" && live.GetAnnotations()[annotationNode] == ""
	if bound := untyped.Text(live, "status", "phase") == phaseBound; bound && untyped.Text(live, "status", "capacity", "storage") == size ||
		!bound && (class == nil || waits) {
		return
	}
	if spec := untyped.At[map[string]any](pvc.object, "spec"); spec["volumeName"] == nil {
		spec["volumeName"] = "pvc-" + uidOf(live)
		if pvc.update() != nil {
			return // Its change wakes the binder again.
		}
	}
	status := map[string]any{
		"phase": phaseBound, "accessModes": untyped.At[any](live, "spec", "accessModes"), "capacity": map[string]any{"storage": size},
	}
	if capacity := untyped.At[map[string]any](live, "status", "capacity"); capacity != nil {
		if refusal := c.Faults.Unexpanded(live, c.used(live)); refusal != nil {
			maps.Copy(status, refusal)
			status["capacity"] = maps.Clone(capacity)
		}
	}
	pvc.object.Object["status"] = status
	_ = pvc.updateStatus()
}
