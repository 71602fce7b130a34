package store

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Key names one object.
type Key struct {
	GVK       schema.GroupVersionKind
	Namespace string
	Name      string
}

// KeyOf an object.
func KeyOf(object *unstructured.Unstructured) Key {
	return Key{GVK: object.GroupVersionKind(), Namespace: object.GetNamespace(), Name: object.GetName()}
}

// Kind is a GroupVersionKind from an apiVersion and a kind.
func Kind(apiVersion, kind string) schema.GroupVersionKind {
	return schema.FromAPIVersionAndKind(apiVersion, kind)
}

// String is the kind and the name, with the namespace in front of the name when there is one.
func (k Key) String() string {
	if k.Namespace == "" {
		return k.GVK.Kind + " " + k.Name
	}
	return k.GVK.Kind + " " + k.Namespace + "/" + k.Name
}

// Compare keys by kind, namespace and name.
func (k Key) Compare(other Key) int {
	return cmp.Or(
		strings.Compare(k.GVK.Kind, other.GVK.Kind), strings.Compare(k.Namespace, other.Namespace), strings.Compare(k.Name, other.Name),
		strings.Compare(k.GVK.Group, other.GVK.Group), strings.Compare(k.GVK.Version, other.GVK.Version),
	)
}

// Resource is the lower case plural of the kind, with its group, as in the API server's errors.
func (k Key) Resource() schema.GroupResource {
	plural, _ := meta.UnsafeGuessKindToResource(k.GVK)
	return plural.GroupResource()
}

// Object of a key with some content, which may have more metadata.
func (k Key) Object(content map[string]any) *unstructured.Unstructured {
	return untyped.New(k.GVK, k.Namespace, k.Name, content)
}

// address identifies a map. Go cannot compare maps with ==.
func address(of map[string]any) uintptr { return reflect.ValueOf(of).Pointer() }

// Copy an object in order to change it. The sets of fields in managedFields stay shared: they are half of an object.
func Copy(object *unstructured.Unstructured) *unstructured.Unstructured {
	content, _ := copyValue(object.Object).(map[string]any)
	return &unstructured.Unstructured{Object: content}
}

func copyValue(value any) any {
	switch from := value.(type) {
	case map[string]any:
		out := maps.Clone(from)
		for key, item := range from {
			switch item.(type) {
			case map[string]any, []any:
				if key != fieldsV1 {
					out[key] = copyValue(item)
				}
			}
		}
		return out
	case []any:
		out := slices.Clone(from)
		for i, item := range from {
			out[i] = copyValue(item)
		}
		return out
	}
	return value
}

// sameExcept compares two maps without some of their keys.
func sameExcept(a, b map[string]any, ignored ...string) bool {
	for key, value := range a {
		if other, found := b[key]; !slices.Contains(ignored, key) && (!found || !untyped.Same(value, other)) {
			return false
		}
	}
	for key := range b {
		if _, found := a[key]; !found && !slices.Contains(ignored, key) {
			return false
		}
	}
	return true
}
