package preview

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/cluster"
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
