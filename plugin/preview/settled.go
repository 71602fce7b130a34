package preview

import (
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// A Call is what Crossplane gives the function in a reconciliation.
type Call struct {
	Composite          *unstructured.Unstructured
	Observed, Required []*unstructured.Unstructured
}

// NextCalls returns the next call for each composite, in the order of their names.
func (s *Simulation) NextCalls() []Call {
	var calls []Call
	for _, key := range slices.SortedFunc(maps.Keys(s.results), store.Key.Compare) {
		for _, composite := range s.Store().List(key.GVK, "") {
			if isCompositeOf(composite, key) {
				calls = append(calls, s.nextCall(composite, key))
			}
		}
	}
	return calls
}

// isCompositeOf the name that users know. For an XChroma, that is the name of its claim.
func isCompositeOf(composite *unstructured.Unstructured, key store.Key) bool {
	return store.KeyOf(composite) == key || untyped.Text(composite, "spec", "claimRef", "name") == key.Name &&
		untyped.Text(composite, "spec", "claimRef", "namespace") == key.Namespace
}

func (s *Simulation) nextCall(composite *unstructured.Unstructured, key store.Key) Call {
	call := Call{Composite: composite}
	for _, object := range s.Objects() {
		if simulator.IsComposed(object) && metav1.IsControlledBy(object, composite) {
			call.Observed = append(call.Observed, object)
		}
	}
	required := map[store.Key]*unstructured.Unstructured{}
	for _, requirement := range s.results[key].Requirements {
		for _, object := range s.Find(requirement) {
			required[store.KeyOf(object)] = object
		}
	}
	for _, name := range slices.SortedFunc(maps.Keys(required), store.Key.Compare) {
		call.Required = append(call.Required, required[name])
	}
	return call
}
