// Package previous reads from an observed object which fields the function applied before.
//
// To keep an object unchanged, the function applies the same fields again. The API server lists them in managedFields. Changes
// by other managers and by webhooks are not reverted.
package previous

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// ManagerPrefix begins the field manager with which Crossplane applies composed objects: the prefix and 64 hex digits,
// one per XR.
const ManagerPrefix = "apiextensions.crossplane.io/composed/"

// IsComposed says whether Crossplane has applied an object.
func IsComposed(observed *unstructured.Unstructured) bool { return newest(observed) != nil }

// newest entry of Crossplane in managedFields: an adopted object has one of each XR. The typed accessor would encode all fields again.
func newest(observed *unstructured.Unstructured) map[string]any {
	var found map[string]any
	var since time.Time
	for entry := range untyped.Items(observed, "metadata", "managedFields") {
		manager, _ := entry["manager"].(string)
		subresource, _ := entry["subresource"].(string)
		if entry["operation"] != string(metav1.ManagedFieldsOperationApply) || subresource != "" || !strings.HasPrefix(manager, ManagerPrefix) {
			continue
		}
		text, _ := entry["time"].(string)
		at, _ := time.Parse(time.RFC3339, text) // Without a time it is the oldest.
		if found == nil || since.Before(at) {
			found, since = entry, at
		}
	}
	return found
}

// An Owner of a field.
type Owner struct {
	// Manager that has set the field.
	Manager string
	// Since is when the manager last changed the object, in the format of RFC 3339.
	Since string
}

// Owners of a field: the managers that have set it, other than through a subresource. An item of a list is named by its key,
// like k:{"name":"chroma"}.
func Owners(observed *unstructured.Unstructured, path ...string) []Owner {
	fields := []string{"fieldsV1"}
	for _, name := range path {
		if !strings.HasPrefix(name, "k:") {
			name = "f:" + name
		}
		fields = append(fields, name)
	}
	var owners []Owner
	for entry := range untyped.Items(observed, "metadata", "managedFields") {
		if subresource, _ := entry["subresource"].(string); subresource != "" {
			continue
		}
		if _, owns, _ := unstructured.NestedFieldNoCopy(entry, fields...); owns {
			manager, _ := entry["manager"].(string)
			since, _ := entry["time"].(string)
			owners = append(owners, Owner{Manager: manager, Since: since})
		}
	}
	return owners
}

// Intent of the function when it applied an object. Without an entry of Crossplane in managedFields (offline rendering), and
// for custom resources, it is the object without status and system metadata.
func Intent(observed *unstructured.Unstructured) (map[string]any, error) {
	entry := newest(observed)
	if entry == nil || !Reads(observed.GroupVersionKind()) {
		return Trimmed(observed), nil
	}
	fields, _ := entry["fieldsV1"].(map[string]any)
	owned, err := ownedOf(observed.Object, fields)
	if err != nil {
		return nil, fmt.Errorf("cannot read the managed fields of %s %q: %w", observed.GetKind(), observed.GetName(), err)
	}
	intent, _ := owned.(map[string]any)
	out := &unstructured.Unstructured{Object: intent}
	out.SetGroupVersionKind(observed.GroupVersionKind())
	out.SetName(observed.GetName())
	out.SetNamespace(observed.GetNamespace())
	return intent, nil
}

// Reads says whether the function reads the managedFields of a kind: those of the kinds that are built into Kubernetes.
func Reads(kind schema.GroupVersionKind) bool {
	return !strings.Contains(kind.Group, ".") || strings.HasSuffix(kind.Group, ".k8s.io")
}

// ownedOf a value: the part that a set of managed fields names. A set without members names the whole value.
//
// The keys of a set begin with f: for a field, k: for an item of a list with these keys, and v: for an item with this value.
func ownedOf(value any, set map[string]any) (any, error) {
	if len(set) == 0 {
		return value, nil
	}
	object, isObject := value.(map[string]any)
	list, _ := value.([]any)
	owned, items := map[string]any{}, make([]any, len(list))
	for member, below := range set {
		if member == "." {
			continue // The value itself, beside some of its members.
		}
		subset, _ := below.(map[string]any)
		kind, name, _ := strings.Cut(member, ":")
		var key any
		switch kind {
		case "f":
			if field, exists := object[name]; exists {
				var err error
				owned[name], err = ownedOf(field, subset)
				if err != nil {
					return nil, err
				}
			}
			continue
		case "k", "v":
			if err := json.Unmarshal([]byte(name), &key); err != nil {
				return nil, fmt.Errorf("%s: %w", member, err)
			}
		default:
			return nil, fmt.Errorf("%s: unknown kind of member", member)
		}
		for i, item := range list {
			if !matches(item, key) {
				continue
			}
			var err error
			items[i], err = ownedOf(item, subset)
			if err != nil {
				return nil, err
			}
		}
	}
	if isObject {
		return owned, nil
	}
	return slices.DeleteFunc(items, func(item any) bool { return item == nil }), nil
}

// matches says whether an item of a list has these keys, or is this value. A key with its default may be missing in the
// item, and numbers may have other types.
func matches(item, key any) bool {
	object, isObject := item.(map[string]any)
	keys, hasKeys := key.(map[string]any)
	if !isObject || !hasKeys {
		return fmt.Sprint(item) == fmt.Sprint(key)
	}
	for name, value := range keys {
		if field, exists := object[name]; exists && fmt.Sprint(field) != fmt.Sprint(value) {
			return false
		}
	}
	return true
}

// externalCreate begins the annotations in which a provider records the creation of an external resource. An old value
// would make the provider create another one, or stop.
const externalCreate = "crossplane.io/external-create-"

// Trimmed is the observed object less its status and the metadata that the API server or Crossplane set.
func Trimmed(observed *unstructured.Unstructured) map[string]any {
	trimmed := &unstructured.Unstructured{Object: maps.Clone(observed.Object)}
	delete(trimmed.Object, "status")
	delete(trimmed.Object, "metadata")
	trimmed.SetName(observed.GetName())
	trimmed.SetNamespace(observed.GetNamespace())
	trimmed.SetLabels(observed.GetLabels())
	annotations := observed.GetAnnotations()
	maps.DeleteFunc(annotations, func(key, _ string) bool { return strings.HasPrefix(key, externalCreate) })
	if len(annotations) > 0 {
		trimmed.SetAnnotations(annotations)
	}
	return trimmed.Object
}
