package store

import (
	"encoding/json"
	"fmt"
	"maps"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/structured-merge-diff/v7/typed"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// fieldsV1 is the set of fields in an entry of managedFields. A set is never changed, so objects share it.
const fieldsV1 = "fieldsV1"

// A managedObject is an object for a field manager. Its managedFields are beside its content, because an unstructured
// object converts them through JSON at each access.
type managedObject struct {
	*unstructured.Unstructured

	entries []metav1.ManagedFieldsEntry
}

// GetManagedFields returns the entries without a conversion.
func (o *managedObject) GetManagedFields() []metav1.ManagedFieldsEntry { return o.entries }

// SetManagedFields replaces the entries.
func (o *managedObject) SetManagedFields(entries []metav1.ManagedFieldsEntry) { o.entries = entries }

// DeepCopyObject returns a clone.
func (o *managedObject) DeepCopyObject() runtime.Object { return o.clone() }

// clone copies the content. Field managers replace the entries only as a whole.
func (o *managedObject) clone() *managedObject {
	return &managedObject{Unstructured: Copy(o.Unstructured), entries: o.entries}
}

// managedTypes makes a TypeConverter of unstructured objects convert managedObjects.
type managedTypes struct{ plain managedfields.TypeConverter }

// ObjectToTyped converts the content of a managedObject.
func (t managedTypes) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	managed, ok := object.(*managedObject)
	if !ok {
		return nil, fmt.Errorf("cannot type a %T", object)
	}
	return t.plain.ObjectToTyped(managed.Unstructured, options...)
}

// TypedToObject returns a managedObject without entries.
func (t managedTypes) TypedToObject(value *typed.TypedValue) (runtime.Object, error) {
	object, err := t.plain.TypedToObject(value)
	if err != nil {
		return nil, err
	}
	content, ok := object.(*unstructured.Unstructured)
	if !ok {
		return nil, fmt.Errorf("cannot manage the fields of a %T", object)
	}
	return &managedObject{Unstructured: content}, nil
}

// fieldSets remembers both forms of each set of fields that a merge has returned. Few writes change a set.
type fieldSets struct {
	byJSON map[string]map[string]any
	// jsonOf the sets in byJSON, by their address.
	jsonOf map[uintptr][]byte
}

func newFieldSets() fieldSets {
	return fieldSets{byJSON: map[string]map[string]any{}, jsonOf: map[uintptr][]byte{}}
}

// detach the managedFields of an object. The result shares all other values with the object.
func (f fieldSets) detach(object *unstructured.Unstructured) *managedObject {
	content := maps.Clone(object.Object)
	if metadata := maps.Clone(metadataOf(object)); metadata != nil {
		delete(metadata, "managedFields")
		content["metadata"] = metadata
	}
	return &managedObject{Unstructured: &unstructured.Unstructured{Object: content}, entries: f.entriesOf(object)}
}

// entriesOf an object are its managedFields. With a set that no merge has returned, the object converts them itself.
func (f fieldSets) entriesOf(object *unstructured.Unstructured) []metav1.ManagedFieldsEntry {
	var entries []metav1.ManagedFieldsEntry
	for entry := range untyped.Items(object, "metadata", "managedFields") {
		text := func(field string) string { value, _ := entry[field].(string); return value }
		set, _ := entry[fieldsV1].(map[string]any)
		raw := f.jsonOf[address(set)]
		at, err := time.Parse(time.RFC3339, text("time"))
		if raw == nil || err != nil {
			return object.GetManagedFields()
		}
		entries = append(entries, metav1.ManagedFieldsEntry{
			Manager: text("manager"), Operation: metav1.ManagedFieldsOperationType(text("operation")),
			Subresource: text("subresource"), APIVersion: text("apiVersion"), Time: &metav1.Time{Time: at},
			FieldsType: text("fieldsType"), FieldsV1: metav1.NewFieldsV1(string(raw)),
		})
	}
	if entries == nil {
		return object.GetManagedFields() // Unlike a missing list, an empty one removes all managers.
	}
	return entries
}

// attach the entries to the content of an object, without their times.
func (f fieldSets) attach(object *managedObject) (*unstructured.Unstructured, error) {
	entries := make([]any, 0, len(object.entries))
	for _, from := range object.entries {
		set, err := f.decode(from.FieldsV1.GetRawBytes())
		if err != nil {
			return nil, err
		}
		entry := map[string]any{
			"manager": from.Manager, "operation": string(from.Operation), "apiVersion": from.APIVersion,
			"fieldsType": from.FieldsType, fieldsV1: set,
		}
		if from.Subresource != "" {
			entry["subresource"] = from.Subresource
		}
		entries = append(entries, entry)
	}
	if len(entries) == 0 {
		return object.Unstructured, nil
	}
	if metadataOf(object.Unstructured) == nil {
		object.Object["metadata"] = map[string]any{}
	}
	metadataOf(object.Unstructured)["managedFields"] = entries
	return object.Unstructured, nil
}

func (f fieldSets) decode(raw []byte) (map[string]any, error) {
	set, known := f.byJSON[string(raw)]
	if known {
		return set, nil
	}
	if err := json.Unmarshal(raw, &set); err != nil {
		return nil, fmt.Errorf("cannot decode managed fields: %w", err)
	}
	f.byJSON[string(raw)], f.jsonOf[address(set)] = set, raw
	return set, nil
}
