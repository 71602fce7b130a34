package live

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// References of a composite to what it composes. Those of a namespaced one are all in its own namespace.
func References(xr *unstructured.Unstructured, namespace string) []corev1.ObjectReference {
	if xr == nil {
		return nil
	}
	path := []string{"spec", "crossplane", "resourceRefs"}
	if xr.GetNamespace() == "" {
		path = []string{"spec", "resourceRefs"}
	}
	out := decodeAt[[]corev1.ObjectReference](xr, path...)
	for i := range out {
		out[i].Namespace = cmp.Or(out[i].Namespace, namespace)
	}
	return out
}

// Conditions of an object, in their order.
func Conditions(object *unstructured.Unstructured) []v1.Condition {
	if object == nil {
		return nil
	}
	list := decodeAt[[]metav1.Condition](object, "status", "conditions")
	out := make([]v1.Condition, 0, len(list))
	for _, c := range list {
		out = append(out, v1.Condition{Type: c.Type, Status: string(c.Status), Reason: c.Reason, Message: c.Message, Since: Timestamp(c.LastTransitionTime.Time)})
	}
	return out
}

// ConditionOf a type; its fields are empty when there is none.
func ConditionOf(object *unstructured.Unstructured, kind string) v1.Condition {
	return Find(Conditions(object), kind)
}

// Find the condition of a type; its fields are empty when there is none.
func Find(conditions []v1.Condition, kind string) v1.Condition {
	if i := slices.IndexFunc(conditions, func(c v1.Condition) bool { return c.Type == kind }); i >= 0 {
		return conditions[i]
	}
	return v1.Condition{}
}

// Timestamp as the plugin prints it, empty for no time.
func Timestamp(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format(time.RFC3339)
}

// Text at a path, empty when there is none.
func Text(object *unstructured.Unstructured, path ...string) string {
	return untyped.Text(object, path...)
}

// decodeAt a path of an object, which can be nil. It returns the zero value if the field is absent.
func decodeAt[T any](object *unstructured.Unstructured, path ...string) (out T) {
	_ = convert(untyped.At[any](object, path...), &out) // The API server has checked the types.
	return out
}

// podOf an object. It is empty if the object is nil, or cannot be read.
func podOf(object *unstructured.Unstructured) *corev1.Pod {
	pod := &corev1.Pod{}
	if object == nil || reconcile.Decode(object, pod) != nil {
		return &corev1.Pod{}
	}
	return pod
}
