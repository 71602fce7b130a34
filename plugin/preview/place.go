package preview

import (
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// Place objects in the cluster. Those with a UID come from a real cluster, and keep their managed fields and status.
// The others are applied, like a file of a user.
func (s *Simulation) Place(objects ...*unstructured.Unstructured) error {
	var copied []*unstructured.Unstructured
	replaced := map[store.Key]bool{}
	for _, object := range objects {
		s.placed[object] = true
		if object.GetUID() != "" {
			copied, replaced[store.KeyOf(object)] = append(copied, object), true
		} else if err := s.Apply(object); err != nil {
			return err
		}
	}
	if len(copied) > 0 {
		others := slices.DeleteFunc(
			s.Objects(),
			func(old *unstructured.Unstructured) bool { return replaced[store.KeyOf(old)] },
		)
		s.Restore(append(others, copied...))
	}
	for _, object := range objects {
		switch key := store.KeyOf(object); {
		case key.GVK == cluster.PersistentVolumeClaim():
			s.fillVolume(s.Store().Peek(key))
		case object.GetUID() == "" || len(object.GetManagedFields()) == 0:
			if err := s.HandOverStatus(key); err != nil {
				return err
			}
		}
	}
	return nil
}

// fillVolume of a PVC with the versions that its version record shows as ready. A preview cannot read the real volume,
// so without a record the agent finds data of an unknown version.
func (s *Simulation) fillVolume(pvc *unstructured.Unstructured) {
	recorded := ledger.FromAnnotations(string(pvc.GetUID()), pvc.GetAnnotations())
	if recorded.Empty() {
		return
	}
	var found versions.Record
	for _, product := range slices.Sorted(maps.Keys(recorded.Versions)) {
		if recorded.Unknown || slices.Contains(recorded.Ahead, product) {
			continue
		}
		found.Highest = append(found.Highest, recorded.Versions[product])
		if product == recorded.Last {
			found.Last = recorded.Versions[product]
		}
	}
	s.FillVolume(pvc.GetUID(), found)
}

// PlaceComposed places a composite with objects that Crossplane has composed for it before.
func (s *Simulation) PlaceComposed(composite *unstructured.Unstructured, objects ...*unstructured.Unstructured) error {
	composite = composite.DeepCopy()
	references := make([]any, 0, len(objects))
	path := []string{"spec", "crossplane", "resourceRefs"}
	for _, object := range objects {
		reference := map[string]any{"apiVersion": object.GetAPIVersion(), "kind": object.GetKind(), "name": object.GetName()}
		if composite.GetNamespace() == "" {
			reference["namespace"], path = object.GetNamespace(), []string{"spec", "resourceRefs"}
		}
		references = append(references, reference)
		// Files from one cluster belong together, also if the composite has lost its UID.
		if owner := metav1.GetControllerOf(object); owner != nil && composite.GetUID() == "" {
			composite.SetUID(owner.UID)
		}
	}
	if err := unstructured.SetNestedSlice(composite.Object, references, path...); err != nil {
		return fmt.Errorf("cannot set the references of %s: %w", composite.GetName(), err)
	}
	if err := s.Place(composite); err != nil {
		return err
	}
	xr := s.Store().Peek(store.KeyOf(composite))
	for _, object := range objects {
		if err := s.placeComposed(xr, object); err != nil {
			return fmt.Errorf("cannot place the composed %s %s: %w", object.GetKind(), object.GetName(), err)
		}
	}
	return nil
}

// placeComposed applies an object as Crossplane does, unless it comes from a real cluster.
func (s *Simulation) placeComposed(xr, object *unstructured.Unstructured) error {
	if object.GetUID() != "" {
		return s.Place(object)
	}
	intent := object.DeepCopy()
	intent.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(xr, xr.GroupVersionKind())})
	intent.SetManagedFields(nil)
	intent.SetResourceVersion("")
	_, err := s.Store().Apply(
		intent,
		store.Options{Actor: simulator.ActorCrossplane, Manager: simulator.ComposedManager(xr)},
	)
	if status := object.Object["status"]; err == nil && status != nil {
		return s.Apply(store.KeyOf(object).Object(map[string]any{"status": status}))
	}
	return err
}
