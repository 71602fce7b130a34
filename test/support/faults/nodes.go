package faults

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

const (
	// silence of a kubelet before its node counts as not ready.
	silence = 40 * time.Second
	// toleration of Pods for a node that is not ready.
	toleration = 5 * time.Minute
)

func node(name string) store.Key { return store.Key{GVK: store.Kind("v1", "Node"), Name: name} }
func pod(namespace, name string) store.Key {
	return store.Key{GVK: store.Kind("v1", "Pod"), Namespace: namespace, Name: name}
}

// SetNodeLost stops the kubelet of a node, or starts it again. Containers run on meanwhile.
func (f *Faults) SetNodeLost(name string, lost bool) {
	if lost {
		f.lost[name] = f.cluster.Now()
		f.cluster.Later(simulator.Task{Controller: simulator.ActorNodes, Key: node(name)}, silence)
		return
	}
	delete(f.lost, name)
	f.cluster.Wake(simulator.ActorNodes, node(name))
	f.cluster.ReconcileAll(simulator.ActorScheduler, simulator.ActorKubelet)
}

// TaintOutOfService says that a lost node runs nothing any more. Its Pods are removed by force.
func (f *Faults) TaintOutOfService(name string) error {
	return f.cluster.Edit(node("").GVK, "", name, simulator.ManagerEdit, func(o *unstructured.Unstructured) {
		_ = unstructured.SetNestedSlice(o.Object, []any{map[string]any{"key": taintOutOfService, "effect": "NoExecute", "value": "nodeshutdown"}}, "spec", "taints")
	})
}

const taintOutOfService = "node.kubernetes.io/out-of-service"

func outOfService(node *unstructured.Unstructured) bool {
	for taint := range untyped.Items(node, "spec", "taints") {
		if taint["key"] == taintOutOfService {
			return true
		}
	}
	return false
}

// Lost says that containers run on although nobody looks after them.
func (f hooks) Lost(name string) bool {
	_, lost := f.lost[name]
	return lost && !outOfService(f.cluster.Store().Peek(node(name)))
}

// watchLost is the controller of nodes. It reports a lost node, and deletes its Pods when they have tolerated that long enough.
func (f *Faults) watchLost(lost *unstructured.Unstructured) {
	if status, _, _ := simulator.Condition(lost, "Ready"); status != "Unknown" {
		changed := lost.DeepCopy()
		changed.Object["status"] = map[string]any{"conditions": []any{map[string]any{
			"type": "Ready", "status": "Unknown", "reason": "NodeStatusUnknown", "message": "Kubelet stopped posting node status.",
			"lastTransitionTime": f.cluster.Now().Format(time.RFC3339),
		}}}
		_, _ = f.cluster.Store().Update(changed, store.Options{Actor: simulator.ActorNodes, Manager: "kube-controller-manager", Subresource: "status"})
		f.markUnready(lost.GetName())
	}
	out := outOfService(lost)
	if wait := f.lost[lost.GetName()].Add(silence + toleration).Sub(f.cluster.Now()); wait > 0 && !out {
		f.cluster.Timer(simulator.Task{Controller: simulator.ActorNodes, Key: store.KeyOf(lost)}, wait)
		return
	}
	for _, on := range f.cluster.Store().List(pod("", "").GVK, "") {
		options := store.DeleteOptions{Actor: simulator.ActorNodes, UID: on.GetUID()}
		if out {
			options.GracePeriodSeconds = new(int64)
		}
		if untyped.Text(on, "spec", "nodeName") == lost.GetName() && (out || on.GetDeletionTimestamp() == nil) {
			_ = f.cluster.Store().Delete(store.KeyOf(on), options)
		}
	}
}

// markUnready changes only the condition Ready of the Pods of a lost node, as Kubernetes does.
func (f *Faults) markUnready(node string) {
	for _, on := range f.cluster.Store().List(pod("", "").GVK, "") {
		if status, _, _ := simulator.Condition(on, "Ready"); status != "True" || untyped.Text(on, "spec", "nodeName") != node {
			continue
		}
		changed := on.DeepCopy()
		for condition := range untyped.Items(changed, "status", "conditions") {
			if condition["type"] == "Ready" {
				condition["status"], condition["lastTransitionTime"] = "False", f.cluster.Now().Format(time.RFC3339)
			}
		}
		_, _ = f.cluster.Store().Update(changed, store.Options{Actor: simulator.ActorNodes, Manager: "kube-controller-manager", Subresource: "status"})
	}
}

// SetUnschedulable keeps new Pods from all nodes, as kubectl cordon does.
func (f *Faults) SetUnschedulable(unschedulable bool) {
	for _, o := range f.cluster.Store().List(node("").GVK, "") {
		_ = f.cluster.Edit(node("").GVK, "", o.GetName(), "kubectl-cordon", func(o *unstructured.Unstructured) {
			unstructured.RemoveNestedField(o.Object, "spec", "unschedulable")
			if unschedulable {
				_ = unstructured.SetNestedField(o.Object, true, "spec", "unschedulable")
			}
		})
	}
}

// SetImageFault changes how the containers of an image behave from now on.
func (f *Faults) SetImageFault(image string, fault simulator.ImageFault) {
	f.images[image] = fault
	f.cluster.ReconcileAll(simulator.ActorScheduler, simulator.ActorKubelet)
}

// ImageFault returns what SetImageFault has set.
func (f *Faults) ImageFault(image string) simulator.ImageFault { return f.images[image] }

// SetSilent keeps a Pod from ever answering its readiness probe. Another Pod of the name answers.
func (f *Faults) SetSilent(namespace, name string) {
	if o := f.cluster.Store().Peek(pod(namespace, name)); o != nil {
		f.silent[o.GetUID()] = true
	}
}

// CrashPod ends the container of a Pod once. It starts again after its back-off.
func (f *Faults) CrashPod(namespace, name string, exitCode int64, oom bool) bool {
	return f.end(namespace, name, simulator.ImageFault{Exits: true, ExitCode: exitCode, OOM: oom})
}

// EvictPod ends a Pod for good, in phase Failed or Succeeded.
func (f *Faults) EvictPod(namespace, name, phase string) bool {
	return f.end(namespace, name, simulator.ImageFault{Evicted: phase})
}

// end a Pod that runs, and say whether it ran.
func (f *Faults) end(namespace, name string, fault simulator.ImageFault) bool {
	key := pod(namespace, name)
	o := f.cluster.Store().Peek(key)
	for container := range untyped.Items(o, "status", "containerStatuses") {
		if container["started"] == true {
			f.ending[o.GetUID()] = fault
			f.cluster.Run(simulator.Task{Controller: simulator.ActorKubelet, Key: key})
			delete(f.ending, o.GetUID())
			return true
		}
	}
	return false
}

// Container of an image in a Pod.
func (f hooks) Container(uid, image string) simulator.ImageFault {
	if fault, ends := f.ending[types.UID(uid)]; ends {
		return fault
	}
	fault := f.images[image]
	fault.NeverReady = fault.NeverReady || f.silent[types.UID(uid)]
	return fault
}
