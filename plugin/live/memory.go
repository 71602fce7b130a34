package live

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// MemoryLimit returns that of the server in a Pod, in bytes. 0: it has none, or the Pod is nil.
func MemoryLimit(object *unstructured.Unstructured) int64 {
	pod := &corev1.Pod{}
	if object == nil || reconcile.Decode(object, pod) != nil {
		return 0
	}
	for _, container := range pod.Spec.Containers {
		if container.Name == objects.Container {
			return container.Resources.Limits.Memory().Value()
		}
	}
	return 0
}
