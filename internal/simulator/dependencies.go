package simulator

import (
	"maps"
	"slices"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// A Line of Crossplane is a minor version with its patch releases.
type Line string

const (
	// Crossplane23 watches what a composite resource refers to. The first call of a reconciliation has no required resources.
	Crossplane23 Line = "2.3"
	// Crossplane24 remembers the dependencies of a composite resource. It watches them, and the first call of a reconciliation has
	// the resources that the old selectors find. It does not delete a composed resource without a controller.
	Crossplane24 Line = "2.4"
)

// Lines of Crossplane that the simulator knows, oldest first.
func Lines() []Line { return []Line{Crossplane23, Crossplane24} }

// dependencies of a composite resource, from its last reconciliation that wrote the status.
type dependencies struct {
	composed []store.Key
	required *fnv1.Requirements
}

// track the dependencies of a reconciliation.
func (r *reconciliation) track(all []desired, required *fnv1.Requirements) {
	if r.cluster.config.Crossplane == Crossplane23 {
		return
	}
	tracked := dependencies{required: required}
	for _, d := range all {
		tracked.composed = append(tracked.composed, store.KeyOf(d.object))
	}
	r.cluster.tracked[r.key] = tracked
}

// watchedBy returns the part of a change that Crossplane maps to a composite resource. Before and After are nil if it does not
// watch the object. A selector with labels can find only one of the two.
func (c *Cluster) watchedBy(composite *Composite, xr *unstructured.Unstructured, change store.Change) store.Change {
	watched := func(object *unstructured.Unstructured) *unstructured.Unstructured {
		if object != nil && c.tracked[store.KeyOf(xr)].include(change.Key, object) {
			return object
		}
		return nil
	}
	switch {
	case c.config.Crossplane == Crossplane24:
		change.Before, change.After = watched(change.Before), watched(change.After)
	case !slices.Contains(composite.references(xr), change.Key):
		change.Before, change.After = nil, nil
	}
	return change
}

func (d dependencies) include(key store.Key, object *unstructured.Unstructured) bool {
	for _, selector := range d.required.GetResources() {
		if selects(selector, key, object) {
			return true
		}
	}
	return slices.Contains(d.composed, key)
}

// selects says whether a selector finds an object. With labels and without a namespace, it searches all namespaces.
func selects(selector *fnv1.ResourceSelector, key store.Key, object *unstructured.Unstructured) bool {
	switch {
	case selector.GetKind() != key.GVK.Kind || selector.GetApiVersion() != key.GVK.GroupVersion().String():
		return false
	case selector.GetMatchName() != "":
		return selector.GetMatchName() == key.Name && selector.GetNamespace() == key.Namespace
	}
	return (selector.GetNamespace() == "" || selector.GetNamespace() == key.Namespace) &&
		labels.SelectorFromSet(selector.GetMatchLabels().GetLabels()).Matches(labels.Set(object.GetLabels()))
}

// withSeeds returns the answers for the next call in Crossplane 2.4. An answer of the first call stays, also if the function no
// longer asks for it.
func withSeeds(seeds, answers map[string]*fnv1.Resources) map[string]*fnv1.Resources {
	all := make(map[string]*fnv1.Resources, len(seeds)+len(answers))
	maps.Copy(all, seeds)
	maps.Copy(all, answers)
	return all
}

// sameAnswers compares messages by identity first: the store has one message for each version of an object.
func sameAnswers(a, b map[string]*fnv1.Resources) bool {
	return maps.EqualFunc(a, b, func(a, b *fnv1.Resources) bool {
		return slices.EqualFunc(a.GetItems(), b.GetItems(), func(a, b *fnv1.Resource) bool {
			return a.GetResource() == b.GetResource() || proto.Equal(a, b)
		})
	})
}
