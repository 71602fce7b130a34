package faults

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// ManagerSet is the field manager of kubectl set.
const ManagerSet = "kubectl-set"

// Annotate an object. An empty value removes the annotation.
func (f *Faults) Annotate(kind schema.GroupVersionKind, namespace, name, annotation, value string) error {
	return f.cluster.Edit(kind, namespace, name, "kubectl-annotate", func(o *unstructured.Unstructured) {
		annotations := map[string]string{}
		maps.Copy(annotations, o.GetAnnotations())
		annotations[annotation] = value
		if value == "" {
			delete(annotations, annotation)
		}
		o.SetAnnotations(annotations)
	})
}

// SetImage of a Pod's first container, as kubectl set image does.
func (f *Faults) SetImage(namespace, name, image string) error {
	return f.cluster.Edit(pod("", "").GVK, namespace, name, ManagerSet, func(o *unstructured.Unstructured) {
		for container := range untyped.Items(o, "spec", "containers") {
			container["image"] = image
			break
		}
	})
}

// Scale a workload, as kubectl scale does.
func (f *Faults) Scale(kind schema.GroupVersionKind, namespace, name string, replicas int64) error {
	key := store.Key{GVK: kind, Namespace: namespace, Name: name}
	live := f.cluster.Store().Peek(key)
	if live == nil {
		return store.NewNotFound(key)
	}
	changed := live.DeepCopy()
	_ = unstructured.SetNestedField(changed.Object, replicas, "spec", "replicas")
	_, err := f.cluster.Store().Update(changed, store.Options{Actor: simulator.ActorUser, Manager: "kubectl", Subresource: "scale"})
	return err
}

// ForceDeletePod removes a Pod while its container still runs, as kubectl delete --force --grace-period=0 does.
func (f *Faults) ForceDeletePod(namespace, name string) error {
	o := f.cluster.Store().Peek(pod(namespace, name))
	for _, volume := range f.cluster.Volumes() {
		for i := range volume.Openings {
			if opening := &volume.Openings[i]; o != nil && opening.Pod == o.GetUID() && opening.Closed.IsZero() {
				opening.Forced = true
			}
		}
	}
	return f.cluster.Store().Delete(pod(namespace, name), store.DeleteOptions{Actor: simulator.ActorUser, GracePeriodSeconds: new(int64)})
}
