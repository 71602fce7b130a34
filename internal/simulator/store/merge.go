package store

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v7/typed"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// merger has Kubernetes' own field managers, one for each kind and subresource.
type merger struct {
	builtin managedfields.TypeConverter
	custom  managedfields.TypeConverter
	fields  map[schema.GroupVersionKind]map[string]*managedfields.FieldManager
	sets    fieldSets
}

func newMerger() *merger {
	return &merger{
		builtin: applyconfigurations.NewTypeConverter(scheme.Scheme), sets: newFieldSets(),
		fields: map[schema.GroupVersionKind]map[string]*managedfields.FieldManager{},
	}
}

// typesOf a kind. The schema of custom kinds is parsed when it is needed first.
func (m *merger) typesOf(kind schema.GroupVersionKind) (managedfields.TypeConverter, error) {
	if scheme.Scheme.Recognizes(kind) {
		return m.builtin, nil
	}
	if m.custom == nil {
		custom, err := newCustomTypes()
		if err != nil {
			return nil, err
		}
		m.custom = custom
	}
	return m.custom, nil
}

func (m *merger) of(kind schema.GroupVersionKind, subresource string) (*managedfields.FieldManager, error) {
	if known := m.fields[kind][subresource]; known != nil {
		return known, nil
	}
	types, err := m.typesOf(kind)
	if err != nil {
		return nil, err
	}
	made, err := managedfields.NewDefaultCRDFieldManager(managedTypes{types}, asIs{}, asIs{}, asIs{}, kind, kind.GroupVersion(), subresource, nil)
	if err != nil {
		return nil, fmt.Errorf("cannot make the field manager of %s: %w", kind.Kind, err)
	}
	if m.fields[kind] == nil {
		m.fields[kind] = map[string]*managedfields.FieldManager{}
	}
	m.fields[kind][subresource] = made
	return made, nil
}

// mergeWithManager merges with the field manager of the kind. The entries in the result's managedFields have no times.
func (s *Store) mergeWithManager(r Request) (*unstructured.Unstructured, error) {
	live, sent := emptyObject(r.Key.GVK), s.merger.sets.detach(r.Object)
	var untouched map[string]any
	if r.Before != nil {
		live, untouched = s.merger.sets.detach(r.Before), untouchedBy(r)
	}
	for field := range untouched {
		delete(live.Object, field)
		delete(sent.Object, field)
	}

	after, err := s.merger.merge(r, live, sent)
	if err != nil {
		return nil, err
	}
	for field, value := range untouched {
		after.Object[field] = copyValue(value)
	}
	return s.merger.sets.attach(after)
}

// merge calls the field manager. The result shares nothing with the live object.
func (m *merger) merge(r Request, live, sent *managedObject) (*managedObject, error) {
	fields, err := m.of(r.Key.GVK, r.Subresource)
	if err != nil {
		return nil, err
	}
	var merged runtime.Object
	if r.Verb == VerbApply {
		merged, err = fields.Apply(live.clone(), sent, r.Manager, true)
	} else {
		merged, err = fields.Update(live, sent, r.Manager)
	}
	if err != nil {
		return nil, err
	}
	after, ok := merged.(*managedObject)
	if !ok {
		return nil, fmt.Errorf("cannot write %s: the merge gave a %T", r.Key, merged)
	}
	return after, nil
}

// untouchedBy returns the part of the live object that a write cannot change: its spec, or its status. A merge would
// walk through this part several times.
func untouchedBy(r Request) map[string]any {
	field := subresourceStatus
	if r.Subresource == subresourceStatus {
		field = "spec"
	}
	value, found := r.Before.Object[field]
	if !found {
		return nil
	}
	return map[string]any{field: value}
}

// merge the object of a request with the live one. Errors are the API server's own.
func (s *Store) merge(r Request) (*unstructured.Unstructured, error) {
	if r.Verb == VerbUpdate && untyped.Same(r.Before.Object, r.Object.Object) {
		return r.Object, nil // Its manager comes to own nothing.
	}
	if s.config.Managed != nil && !s.config.Managed(r) {
		return s.mergeWithoutManager(r), nil
	}
	after, err := s.mergeWithManager(r)
	if err != nil {
		return nil, err
	}

	// The field managers take the time from the wall clock.
	times := map[writer]any{}
	for entry := range untyped.Items(r.Before, "metadata", "managedFields") {
		times[writerOf(entry)] = entry["time"]
	}
	for entry := range untyped.Items(after, "metadata", "managedFields") {
		entry["time"] = cmp.Or(times[writerOf(entry)], any(s.now()))
	}
	sortManagedFields(after)
	return after, nil
}

// writer names an entry of managedFields.
type writer struct{ manager, operation, subresource string }

func writerOf(entry map[string]any) writer {
	text := func(field string) string { value, _ := entry[field].(string); return value }
	return writer{text("manager"), text("operation"), text("subresource")}
}

// stampManager gives the entry of who changes an object the time of now.
func (s *Store) stampManager(r Request) {
	by := writer{r.Manager, string(metav1.ManagedFieldsOperationUpdate), r.Subresource}
	if r.Verb == VerbApply {
		by.operation = string(metav1.ManagedFieldsOperationApply)
	}
	for entry := range untyped.Items(r.Object, "metadata", "managedFields") {
		if writerOf(entry) == by {
			entry["time"] = s.now()
		}
	}
	sortManagedFields(r.Object)
}

// sortManagedFields as the API server does.
func sortManagedFields(object *unstructured.Unstructured) {
	slices.SortStableFunc(untyped.At[[]any](object, "metadata", "managedFields"), func(a, b any) int {
		x, _ := a.(map[string]any)
		y, _ := b.(map[string]any)
		v, w := writerOf(x), writerOf(y)
		return cmp.Or(strings.Compare(v.operation, w.operation), strings.Compare(fmt.Sprint(x["time"]), fmt.Sprint(y["time"])),
			strings.Compare(v.manager, w.manager), strings.Compare(v.subresource, w.subresource))
	})
}

// asIs does nothing where field managers convert and default objects: kinds have one version here, and defaults come later.
type asIs struct{ runtime.ObjectConvertor }

func (asIs) ConvertToVersion(in runtime.Object, _ runtime.GroupVersioner) (runtime.Object, error) {
	return in, nil
}
func (asIs) Default(runtime.Object)                                   {}
func (asIs) New(kind schema.GroupVersionKind) (runtime.Object, error) { return emptyObject(kind), nil }

func emptyObject(kind schema.GroupVersionKind) *managedObject {
	object := &managedObject{Unstructured: &unstructured.Unstructured{}}
	object.SetGroupVersionKind(kind)
	return object
}

// customSchema is what the server knows of custom kinds here. The lists that every kind has are merged by key, also in the
// manifest of an Object. All other fields are merged as without a schema: maps by key, lists as a whole.
const customSchema = `types:
- name: object
  map:
    fields:
    - {name: metadata, type: {namedType: metadata}}
    - {name: spec, type: {namedType: spec}}
    - {name: status, type: {namedType: status}}
    elementType: {namedType: __untyped_deduced_}
- name: spec
  map:
    fields:
    - {name: forProvider, type: {map: {fields: [{name: manifest, type: {namedType: object}}], elementType: {namedType: __untyped_deduced_}}}}
    elementType: {namedType: __untyped_deduced_}
- name: metadata
  map:
    fields:
    - {name: finalizers, type: {list: {elementType: {scalar: string}, elementRelationship: associative}}}
    - {name: ownerReferences, type: {list: {elementType: {namedType: __untyped_deduced_}, elementRelationship: associative, keys: [uid]}}}
    elementType: {namedType: __untyped_deduced_}
- name: status
  map:
    fields:
    - {name: conditions, type: {list: {elementType: {namedType: __untyped_deduced_}, elementRelationship: associative, keys: [type]}}}
    elementType: {namedType: __untyped_deduced_}
- name: __untyped_atomic_
  scalar: untyped
  list: {elementType: {namedType: __untyped_atomic_}, elementRelationship: atomic}
  map: {elementType: {namedType: __untyped_atomic_}, elementRelationship: atomic}
- name: __untyped_deduced_
  scalar: untyped
  list: {elementType: {namedType: __untyped_atomic_}, elementRelationship: atomic}
  map: {elementType: {namedType: __untyped_deduced_}, elementRelationship: separable}
`

// customTypes types custom objects by customSchema.
type customTypes struct{ object typed.ParseableType }

func newCustomTypes() (customTypes, error) {
	parser, err := typed.NewParser(customSchema)
	if err != nil {
		return customTypes{}, fmt.Errorf("cannot parse the schema of custom kinds: %w", err)
	}
	return customTypes{object: parser.Type("object")}, nil
}

func (c customTypes) ObjectToTyped(object runtime.Object, options ...typed.ValidationOptions) (*typed.TypedValue, error) {
	u, ok := object.(*unstructured.Unstructured)
	if !ok {
		return nil, fmt.Errorf("cannot type %T: not unstructured", object)
	}
	return c.object.FromUnstructured(u.Object, options...)
}

func (c customTypes) TypedToObject(value *typed.TypedValue) (runtime.Object, error) {
	content, ok := value.AsValue().Unstructured().(map[string]any)
	if !ok {
		return nil, errors.New("cannot read a typed value as an object")
	}
	return &unstructured.Unstructured{Object: content}, nil
}
