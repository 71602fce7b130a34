package preview

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// A Pool has objects by kind and namespace, and then by name. A simulation takes only those that the function asks for,
// so its time does not depend on the size of a repository.
type Pool map[store.Key]map[string]*unstructured.Unstructured

// Add objects. A later one replaces an earlier one of the same name.
func (p Pool) Add(objects ...*unstructured.Unstructured) {
	for _, object := range objects {
		shelf := store.Key{GVK: object.GroupVersionKind(), Namespace: object.GetNamespace()}
		if p[shelf] == nil {
			p[shelf] = map[string]*unstructured.Unstructured{}
		}
		p[shelf][object.GetName()] = object
	}
}

// Clone returns a pool with the same objects.
func (p Pool) Clone() Pool {
	out := make(Pool, len(p))
	for shelf, objects := range p {
		out[shelf] = maps.Clone(objects)
	}
	return out
}

// Find the objects that a requirement asks for, in order of names.
func (p Pool) Find(wanted reconcile.Requirement) []*unstructured.Unstructured {
	shelf := p[store.Key{GVK: store.Kind(wanted.APIVersion, wanted.Kind), Namespace: wanted.Namespace}]
	if wanted.Name != "" {
		if object := shelf[wanted.Name]; object != nil {
			return []*unstructured.Unstructured{object}
		}
		return nil
	}
	var out []*unstructured.Unstructured
	selector := labels.SelectorFromSet(wanted.Labels)
	for _, name := range slices.Sorted(maps.Keys(shelf)) {
		if selector.Matches(labels.Set(shelf[name].GetLabels())) {
			out = append(out, shelf[name])
		}
	}
	return out
}

// Replace objects of the pool with new versions, in the cluster too.
func (s *Simulation) Replace(objects ...*unstructured.Unstructured) error {
	s.others.Add(objects...)
	for _, object := range objects {
		if s.Store().Peek(store.KeyOf(object)) == nil {
			continue // The function has not asked for it.
		}
		s.placed[object] = true
		if err := s.Apply(object); err != nil {
			return err
		}
	}
	return nil
}

// supply an object once. This is no step: the object counts as existing from the start.
func (s *Simulation) supply(object *unstructured.Unstructured) {
	if s.placed[object] {
		return
	}
	s.placed[object] = true
	steps := s.Steps
	if err := s.Apply(object); err != nil {
		s.unsupplied = errors.Join(s.unsupplied, fmt.Errorf("cannot simulate an object of the files: %w", err))
	}
	s.Steps = steps
}
