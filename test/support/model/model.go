// Package model is a light model of Crossplane and the API server, for the unit tests of a decider. It runs no
// controller, so a test says when a resource gets ready. For controllers and caches, use internal/simulator.
//
// The package cannot use plugin/predict: that imports each decider, so a decider's own tests would import a cycle.
package model

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/function/composition/observe"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/test/support/wire"
)

// mostCalls is the number of calls after which Crossplane gives up in one reconciliation.
const mostCalls = 6

var narrower = observe.NewNarrower() //nolint:gochecknoglobals // It never changes.

// T is a test of the package testing or rapid.
type T interface {
	Helper()
	Fatalf(format string, args ...any)
}

// Crossplane reconciles one XR.
type Crossplane struct {
	XR       *unstructured.Unstructured
	Settings settings.Settings
	Now      time.Time
	// Objects are all objects except the XR, by Key.
	Objects map[string]*unstructured.Unstructured
	// Refs are the keys of the composed resources, by role.
	Refs map[string]string

	// RefsRaiseGeneration makes a change of Refs raise the generation of the XR, as in a real cluster.
	RefsRaiseGeneration bool
	// Admit is a webhook that changes each applied resource. It can be nil.
	Admit func(*unstructured.Unstructured)
	// Forbidden has the API server's message for each key whose changes it refuses. A refusal ends the reconciliation.
	Forbidden map[string]string
	// Lost says which writes are lost because Crossplane crashes. The status is lost too. Nil: it does not crash.
	Lost func(role string) bool

	// Last is the result of the last reconciliation, which Created and Deleted these resources.
	Last             reconcile.Result
	Created, Deleted []*unstructured.Unstructured

	uids int
}

// New returns a model that has only the XR.
func New(xr map[string]any, now time.Time) Crossplane {
	return Crossplane{
		XR: &unstructured.Unstructured{Object: xr}, Now: now,
		Objects: map[string]*unstructured.Unstructured{}, Refs: map[string]string{},
	}
}

// Copy returns a model with its own objects.
func (c *Crossplane) Copy() Crossplane {
	out := *c
	out.XR, out.Refs, out.Objects = c.XR.DeepCopy(), maps.Clone(c.Refs), map[string]*unstructured.Unstructured{}
	for key, object := range c.Objects {
		out.Objects[key] = object.DeepCopy()
	}
	return out
}

// Key of an object, like Pod/demo-1.
func Key(object *unstructured.Unstructured) string { return object.GetKind() + "/" + object.GetName() }

// Sent copies an object as it reaches a function.
func Sent(object *unstructured.Unstructured) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: wire.Object(object.Object)}
}

// received copies an object without the fields that the function's server removes. The question is empty for an observed object.
func received(question string, object *unstructured.Unstructured) *unstructured.Unstructured {
	whole, err := structpb.NewStruct(wire.Object(object.Object))
	if err != nil {
		panic(err)
	}
	left, err := narrower.Resource(question, &fnv1.Resource{Resource: whole})
	if err != nil {
		panic(err)
	}
	return &unstructured.Unstructured{Object: left.GetResource().AsMap()}
}

// Condition of a result. It is empty if the result lacks the type.
func Condition(result reconcile.Result, kind finding.ConditionType) reconcile.Condition {
	for _, condition := range result.Conditions {
		if condition.Type == kind {
			return condition
		}
	}
	return reconcile.Condition{}
}

// Put stores an object, and gives it a UID if it has none.
func (c *Crossplane) Put(object *unstructured.Unstructured) *unstructured.Unstructured {
	if object.GetUID() == "" {
		c.uids++
		object.SetUID(types.UID(fmt.Sprintf("uid-%d", c.uids)))
	}
	c.Objects[Key(object)] = object
	return object
}

// Delete deletes an object as the API server does: an object with finalizers is only marked.
func (c *Crossplane) Delete(key string) {
	if object := c.Objects[key]; object != nil && len(object.GetFinalizers()) > 0 {
		object.SetDeletionTimestamp(&metav1.Time{Time: time.Unix(0, 0)})
		return
	}
	delete(c.Objects, key)
}

// Resource returns the composed resource of a role, or nil. Crossplane ignores an object with another controller.
func (c *Crossplane) Resource(role string) *unstructured.Unstructured {
	object := c.Objects[c.Refs[role]]
	if object == nil {
		return nil
	}
	if controller := metav1.GetControllerOfNoCopy(object); controller != nil && controller.UID != c.XR.GetUID() {
		return nil
	}
	return object
}

// Resources returns the composed resources that exist, by role.
func (c *Crossplane) Resources() map[string]*unstructured.Unstructured {
	out := map[string]*unstructured.Unstructured{}
	for role := range c.Refs {
		if object := c.Resource(role); object != nil {
			out[role] = object
		}
	}
	return out
}

// Snapshot changes whenever an object changes.
func (c *Crossplane) Snapshot() string {
	text, err := json.Marshal([]any{c.XR, c.Objects, c.Refs})
	if err != nil {
		panic(err)
	}
	return string(text)
}

// Request returns the request of a call, with the answers to some requirements.
func (c *Crossplane) Request(asked map[string]reconcile.Requirement) reconcile.Request {
	observed := c.Resources()
	for role, object := range observed {
		observed[role] = received("", object)
	}
	return reconcile.Request{
		XR: received("", c.XR), Name: c.XR.GetName(), Namespace: c.XR.GetNamespace(),
		Observed: observed, Required: c.answer(asked), Settings: c.Settings, Now: c.Now,
	}
}

func (c *Crossplane) answer(asked map[string]reconcile.Requirement) map[string]reconcile.Found {
	out, keys := map[string]reconcile.Found{}, slices.Sorted(maps.Keys(c.Objects))
	for name, wanted := range asked {
		found := reconcile.Found{Answered: true}
		for _, key := range keys {
			if matches(c.Objects[key], wanted) {
				found.Objects = append(found.Objects, received(name, c.Objects[key]))
			}
		}
		out[name] = found
	}
	return out
}

// Without the namespace, Crossplane finds no object of a namespaced kind.
func matches(object *unstructured.Unstructured, wanted reconcile.Requirement) bool {
	switch {
	case object.GetKind() != wanted.Kind, object.GetAPIVersion() != wanted.APIVersion,
		object.GetNamespace() != wanted.Namespace:
		return false
	case wanted.Name != "":
		return object.GetName() == wanted.Name
	}
	return labels.SelectorFromSet(wanted.Labels).Matches(labels.Set(object.GetLabels()))
}

// Reconcile keeps Crossplane's order. It calls the decider until the requirements repeat, deletes the resources that
// are no longer desired, applies the others, and writes the status last. It says whether it got that far.
func (c *Crossplane) Reconcile(t T, decide func(reconcile.Request) (reconcile.Result, error)) (finished bool) {
	t.Helper()
	c.Last, c.Created, c.Deleted = c.call(t, decide), nil, nil
	desired := map[string]*unstructured.Unstructured{}
	for _, resource := range c.Last.Resources {
		if desired[resource.Role] != nil {
			t.Fatalf("role %s is desired twice", resource.Role)
		}
		desired[resource.Role] = &unstructured.Unstructured{Object: wire.Object(resource.Manifest)}
		if desired[resource.Role].GetUID() != "" {
			t.Fatalf("role %s: a UID in a desired resource makes Crossplane loop", resource.Role)
		}
	}
	c.collect(desired)
	for _, role := range slices.Sorted(maps.Keys(desired)) {
		if c.loses(role) {
			continue
		}
		if refusal := c.apply(desired[role]); refusal != "" {
			c.SetSynced("False", fmt.Sprintf("cannot compose resources: cannot apply composed resource %q: %s", role, refusal))
			return false
		}
	}
	if c.Lost != nil {
		return false
	}
	c.writeStatus(t)
	return true
}

func (c *Crossplane) call(t T, decide func(reconcile.Request) (reconcile.Result, error)) reconcile.Result {
	t.Helper()
	request := c.Request(nil)
	var asked map[string]reconcile.Requirement
	for call := range mostCalls {
		result, err := decide(request)
		if err != nil {
			t.Fatalf("the decider fails: %v", err)
		}
		if call > 0 && reflect.DeepEqual(asked, result.Requirements) {
			return result
		}
		asked = result.Requirements
		request.Required = c.answer(asked)
	}
	t.Fatalf("the requirements change in each call: %v", asked)
	return reconcile.Result{}
}

func (c *Crossplane) loses(role string) bool { return c.Lost != nil && c.Lost(role) }

// collect deletes the resources that are no longer desired, and writes the references.
func (c *Crossplane) collect(desired map[string]*unstructured.Unstructured) {
	refs := map[string]string{}
	for _, role := range slices.Sorted(maps.Keys(c.Refs)) {
		switch object := c.Resource(role); {
		case object == nil || desired[role] != nil:
		case c.loses(role):
			refs[role] = c.Refs[role]
		default:
			c.Deleted = append(c.Deleted, object)
			c.Delete(c.Refs[role])
		}
	}
	for role, object := range desired {
		refs[role] = Key(object)
	}
	if c.RefsRaiseGeneration && !maps.Equal(refs, c.Refs) {
		_ = unstructured.SetNestedField(c.XR.Object, fmt.Sprint(refs), "spec", "crossplane", "resourceRefs")
		c.XR.SetGeneration(c.XR.GetGeneration() + 1)
	}
	c.Refs = refs
}

// apply replaces a resource, and keeps the fields that others write.
func (c *Crossplane) apply(object *unstructured.Unstructured) (refusal string) {
	if c.Admit != nil {
		c.Admit(object)
	}
	existing := c.Objects[Key(object)]
	changes := existing == nil || !sameSpec(existing, object)
	if refusal := c.Forbidden[Key(object)]; refusal != "" && changes {
		return refusal
	}
	object.SetOwnerReferences([]metav1.OwnerReference{{
		APIVersion: c.XR.GetAPIVersion(), Kind: c.XR.GetKind(), Name: c.XR.GetName(), UID: c.XR.GetUID(),
		Controller: new(true),
	}})
	if existing == nil {
		existing = &unstructured.Unstructured{}
		existing.SetCreationTimestamp(metav1.NewTime(c.Now))
		c.Created = append(c.Created, object)
	}
	object.SetGeneration(existing.GetGeneration())
	if changes {
		object.SetGeneration(existing.GetGeneration() + 1)
	}
	for _, field := range []string{"uid", "creationTimestamp", "deletionTimestamp", "finalizers", "managedFields"} {
		if value, ok, _ := unstructured.NestedFieldNoCopy(existing.Object, "metadata", field); ok {
			_ = unstructured.SetNestedField(object.Object, value, "metadata", field)
		}
	}
	if status, ok := existing.Object["status"]; ok {
		object.Object["status"] = status
	}
	c.Put(object)
	return ""
}

// sameSpec copies the objects only if they differ, because a test can have set a number of another type.
func sameSpec(a, b *unstructured.Unstructured) bool {
	return reflect.DeepEqual(a.Object["spec"], b.Object["spec"]) ||
		reflect.DeepEqual(Sent(a).Object["spec"], Sent(b).Object["spec"])
}

// writeStatus keeps the conditions that the decider does not return, as Crossplane does.
func (c *Crossplane) writeStatus(t T) {
	t.Helper()
	status, err := runtime.DefaultUnstructuredConverter.ToUnstructured(c.Last.Status)
	if err != nil {
		t.Fatalf("cannot write the status: %v", err)
	}
	status["conditions"], _, _ = unstructured.NestedSlice(c.XR.Object, "status", "conditions")
	c.XR.Object["status"] = status
	for _, condition := range c.Last.Conditions {
		c.setCondition(string(condition.Type), string(condition.Status), string(condition.Reason), condition.Message)
	}
	c.SetSynced("True", "")
}

// SetSynced sets the condition in which Crossplane reports what it could not write.
func (c *Crossplane) SetSynced(status, message string) {
	reason := "ReconcileError"
	if status == "True" {
		reason = "ReconcileSuccess"
	}
	c.setCondition("Synced", status, reason, message)
}

func (c *Crossplane) setCondition(kind, status, reason, message string) {
	conditions, _, _ := unstructured.NestedSlice(c.XR.Object, "status", "conditions")
	conditions = slices.DeleteFunc(conditions, func(item any) bool {
		condition, _ := item.(map[string]any)
		return condition["type"] == kind
	})
	_ = unstructured.SetNestedSlice(c.XR.Object, append(conditions, map[string]any{
		"type": kind, "status": status, "reason": reason, "message": message, "lastTransitionTime": "2026-01-01T00:00:00Z",
	}), "status", "conditions")
}
