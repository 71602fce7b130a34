package live

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
)

// MemoryLimit returns that of the server in a Pod, in bytes. 0: it has none, or the Pod is nil.
func MemoryLimit(object *unstructured.Unstructured) int64 {
	for _, container := range podOf(object).Spec.Containers {
		if container.Name == objects.Container {
			return container.Resources.Limits.Memory().Value()
		}
	}
	return 0
}
