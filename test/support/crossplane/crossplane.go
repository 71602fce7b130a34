// Package crossplane has the lines of Crossplane for a simulated cluster. They answer the requirements of a function, and differ in what they watch.
package crossplane

import (
	"slices"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// A Line of Crossplane is a minor version with its patch releases.
type Line string

const (
	// Line23 watches what a composite resource refers to. The first call of a reconciliation has no required resources.
	Line23 Line = "2.3"
	// Line24 remembers the dependencies of a composite resource. It watches them, and the first call of a reconciliation has
	// the resources that the old selectors find. It does not delete a composed resource without a controller.
	Line24 Line = "2.4"
)

// Lines of Crossplane that have a model, oldest first.
func Lines() []Line { return []Line{Line23, Line24} }

// New returns the Crossplane of one simulated cluster.
func New(line Line) simulator.Line {
	return &core{line: line, tracked: map[store.Key]dependencies{}, asked: map[store.Key][]simulator.Call{}}
}

// core is what Crossplane keeps in memory.
type core struct {
	line    Line
	tracked map[store.Key]dependencies
	// asked has the calls of the last reconciliation of each composite resource.
	asked map[store.Key][]simulator.Call
}

// dependencies of a composite resource, from its last reconciliation that wrote the status.
type dependencies struct {
	composed []store.Key
	required *fnv1.Requirements
}

// Track the dependencies of a reconciliation.
func (c *core) Track(composite store.Key, composed []store.Key, required *fnv1.Requirements) {
	if c.line == Line24 {
		c.tracked[composite] = dependencies{composed: composed, required: required}
	}
}

// Watches the references of a composite resource, or its dependencies.
func (c *core) Watches(composite, key store.Key, object *unstructured.Unstructured, refers bool) bool {
	if c.line == Line23 {
		return refers
	}
	return c.tracked[composite].include(key, object)
}

// Deletes an undesired resource, unless the line needs a controller for that.
func (c *core) Deletes(composed *unstructured.Unstructured) bool {
	return c.line == Line23 || metav1.GetControllerOfNoCopy(composed) != nil
}

// Restart loses the dependencies.
func (c *core) Restart() { clear(c.tracked) }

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
