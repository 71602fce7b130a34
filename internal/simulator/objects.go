package simulator

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Kinds that the controllers know.

func kindNamespace() schema.GroupVersionKind  { return store.Kind("v1", "Namespace") }
func kindNode() schema.GroupVersionKind       { return store.Kind("v1", "Node") }
func kindPod() schema.GroupVersionKind        { return store.Kind("v1", "Pod") }
func kindService() schema.GroupVersionKind    { return store.Kind("v1", "Service") }
func kindDeployment() schema.GroupVersionKind { return store.Kind("apps/v1", "Deployment") }
func kindPVC() schema.GroupVersionKind        { return store.Kind("v1", "PersistentVolumeClaim") }
func kindStorageClass() schema.GroupVersionKind {
	return store.Kind("storage.k8s.io/v1", "StorageClass")
}
func kindValdRelease() schema.GroupVersionKind { return store.Kind("vald.vdaas.org/v1", "ValdRelease") }
func kindObject() schema.GroupVersionKind      { return kindProviderConfig("Object") }

// kindProviderConfig is ProviderConfig, ClusterProviderConfig, or another kind of provider-kubernetes.
func kindProviderConfig(kind string) schema.GroupVersionKind {
	return store.Kind("kubernetes.m.crossplane.io/v1alpha1", kind)
}

func workloads() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{kindDeployment(), store.Kind("apps/v1", "StatefulSet"), store.Kind("batch/v1", kindJob)}
}

const (
	kindJob       = "Job"
	kindDaemonSet = "DaemonSet"

	phaseBound     = string(corev1.ClaimBound)
	phaseRunning   = string(corev1.PodRunning)
	phaseFailed    = string(corev1.PodFailed)
	phaseSucceeded = string(corev1.PodSucceeded)
)

func object(kind schema.GroupVersionKind, namespace, name string, content map[string]any) *unstructured.Unstructured {
	return store.Key{GVK: kind, Namespace: namespace, Name: name}.Object(content)
}

func deleting(object *unstructured.Unstructured) bool {
	return untyped.Text(object, "metadata", "deletionTimestamp") != ""
}

func uidOf(object *unstructured.Unstructured) string { return untyped.Text(object, "metadata", "uid") }

// statusOf an object that is not shared. It is made when there is none.
func statusOf(object *unstructured.Unstructured) map[string]any {
	status, ok := object.Object["status"].(map[string]any)
	if !ok {
		status = map[string]any{}
		object.Object["status"] = status
	}
	return status
}

// pvcNames that a Pod mounts.
func pvcNames(pod *unstructured.Unstructured) []string {
	var names []string
	for volume := range untyped.Items(pod, "spec", "volumes") {
		source, _ := volume["persistentVolumeClaim"].(map[string]any)
		if name, ok := source["claimName"].(string); ok {
			names = append(names, name)
		}
	}
	return names
}

// withValue sets a label or an annotation, or removes it when the value is empty.
func withValue(values map[string]string, key, value string) map[string]string {
	if values == nil {
		values = map[string]string{}
	}
	values[key] = value
	if value == "" {
		delete(values, key)
	}
	return values
}
