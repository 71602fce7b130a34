package fakeapi

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/plugin/preview"
)

// machinery has the objects of Crossplane that the simulator does not create. The step has the name in the simulator's events.
const machinery = `
apiVersion: apiextensions.crossplane.io/v1
kind: CompositionRevision
metadata: {name: %[1]s-0000001}
spec:
  compositeTypeRef: {apiVersion: %[2]s, kind: %[3]s}
  mode: Pipeline
  pipeline:
  - step: compose
    functionRef: {name: function-chroma}
---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata: {name: function-chroma}
spec: {package: "registry.example.org/function-chroma:v0.1.0", runtimeConfigRef: {name: default}}
status:
  currentRevision: function-chroma-abc
  conditions:
  - {type: Installed, status: "True", reason: ActivePackageRevision}
  - {type: Healthy, status: "True", reason: HealthyPackageRevision}
---
apiVersion: pkg.crossplane.io/v1
kind: FunctionRevision
metadata: {name: function-chroma-abc}
status:
  conditions:
  - {type: RevisionHealthy, status: "True", reason: HealthyPackageRevision}
  - {type: RuntimeHealthy, status: "True", reason: HealthyPackageRevision}
`

// Objects of a simulated cluster as a real one would show them, with its events and with Crossplane's own objects: the
// composition of a kind has a step with the Input, if there is one.
func Objects(s *preview.Simulation, composite schema.GroupVersionKind, input map[string]any) ([]*unstructured.Unstructured, error) {
	var out []*unstructured.Unstructured
	now := map[store.Key]*unstructured.Unstructured{}
	for _, object := range s.Objects() {
		out = append(out, object.DeepCopy())
		now[store.KeyOf(object)] = object
	}
	for i, event := range s.Events() {
		space := event.Object.Namespace
		if space == "" {
			space = "default"
		}
		u := &unstructured.Unstructured{Object: map[string]any{
			"involvedObject": map[string]any{"kind": event.Object.GVK.Kind, "namespace": event.Object.Namespace, "name": event.Object.Name},
			"type":           event.Type, "reason": event.Reason, "message": event.Message, "count": int64(event.Count),
			"firstTimestamp": event.First.Format(time.RFC3339), "lastTimestamp": event.Last.Format(time.RFC3339),
		}}
		u.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "Event"})
		if object := now[event.Object]; object != nil {
			if err := unstructured.SetNestedField(u.Object, uidAt(object, event.Last), "involvedObject", "uid"); err != nil {
				return nil, fmt.Errorf("cannot describe an event: %w", err)
			}
		}
		u.SetNamespace(space)
		u.SetName(fmt.Sprintf("%s.%04d", event.Object.Name, i))
		out = append(out, u)
	}
	plural, _ := meta.UnsafeGuessKindToResource(composite)
	for text := range strings.SplitSeq(fmt.Sprintf(machinery, plural.GroupResource(), composite.GroupVersion(), composite.Kind), "---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &object.Object); err != nil {
			return nil, fmt.Errorf("cannot read an object of Crossplane: %w", err)
		}
		if object.GetKind() == "CompositionRevision" && input != nil {
			steps, _, _ := unstructured.NestedSlice(object.Object, "spec", "pipeline")
			for _, step := range steps {
				step.(map[string]any)["input"] = input // The text above has one step.
			}
			if err := unstructured.SetNestedSlice(object.Object, steps, "spec", "pipeline"); err != nil {
				return nil, fmt.Errorf("cannot set the Input: %w", err)
			}
		}
		out = append(out, object)
	}
	return out, nil
}

// uidAt is the UID of what had an object's name at a time: the simulator's events do not say it.
func uidAt(object *unstructured.Unstructured, at time.Time) string {
	if at.Before(object.GetCreationTimestamp().Time) {
		return "predecessor-of-" + string(object.GetUID())
	}
	return string(object.GetUID())
}
