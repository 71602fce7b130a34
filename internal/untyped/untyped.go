// Package untyped builds, reads and compares Kubernetes objects that have no Go type.
package untyped

import (
	"iter"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// New returns an object with some content, which may have more metadata.
func New(kind schema.GroupVersionKind, namespace, name string, content map[string]any) *unstructured.Unstructured {
	object := &unstructured.Unstructured{Object: maps.Clone(content)}
	if content == nil {
		object.Object = map[string]any{}
	}
	object.SetGroupVersionKind(kind)
	object.SetName(name)
	if namespace != "" {
		object.SetNamespace(namespace)
	}
	return object
}

// At reads a field without copying it. It is the zero value when the field is absent or of another type.
func At[T any](object *unstructured.Unstructured, path ...string) T {
	var out T
	if object != nil {
		value, _, _ := unstructured.NestedFieldNoCopy(object.Object, path...)
		out, _ = value.(T)
	}
	return out
}

// Text is At for strings.
func Text(object *unstructured.Unstructured, path ...string) string {
	return At[string](object, path...)
}

// Items of a list of objects, such as the containers of a Pod.
func Items(object *unstructured.Unstructured, path ...string) iter.Seq[map[string]any] {
	return func(yield func(map[string]any) bool) {
		for _, value := range At[[]any](object, path...) {
			if item, ok := value.(map[string]any); ok && !yield(item) {
				return
			}
		}
	}
}

// Same says whether two JSON values are equal.
func Same(a, b any) bool {
	switch x := a.(type) {
	case map[string]any:
		y, ok := b.(map[string]any)
		return ok && (address(x) == address(y) || maps.EqualFunc(x, y, Same))
	case []any:
		y, ok := b.([]any)
		return ok && slices.EqualFunc(x, y, Same)
	default:
		return a == b
	}
}

// address identifies a map. Go cannot compare maps with ==.
func address(of map[string]any) uintptr { return reflect.ValueOf(of).Pointer() }
