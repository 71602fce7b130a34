package hold

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
)

// A PVC of an agent outlives its ValdRelease, so it has its own record of the index settings.
type PVC struct {
	*corev1.PersistentVolumeClaim

	// Record is nil if the PVC has none.
	Record *valdv1.Index
}

// ReadPVC reads the record of a PVC.
func ReadPVC(pvc *corev1.PersistentVolumeClaim) PVC {
	dimension, err := strconv.ParseInt(pvc.Annotations[valdv1.AnnotationDimension], 10, 64)
	record := valdv1.Index{
		Dimension:    dimension,
		DistanceType: pvc.Annotations[valdv1.AnnotationDistanceType],
		ObjectType:   pvc.Annotations[valdv1.AnnotationObjectType],
	}
	if err != nil || record.DistanceType == "" || record.ObjectType == "" {
		return PVC{PersistentVolumeClaim: pvc}
	}
	// A user can have written a short name of the distance.
	return PVC{PersistentVolumeClaim: pvc, Record: new(values.Values{}.WithIndex(record).Index())}
}

// Annotations returns the record for a PVC.
func Annotations(index valdv1.Index) map[string]string {
	return map[string]string{
		valdv1.AnnotationDimension:    strconv.FormatInt(index.Dimension, 10),
		valdv1.AnnotationDistanceType: index.DistanceType,
		valdv1.AnnotationObjectType:   index.ObjectType,
	}
}

// Uses says whether an existing agent has a PVC.
func (c Change) Uses(pvc PVC) bool {
	ordinal, ok := c.From.Agents().Ordinal(pvc.Name)
	return ok && ordinal < c.agents() && c.Volume().Exists()
}

// WouldUse says whether an agent can get a PVC after the change.
func (c Change) WouldUse(pvc PVC) bool {
	ordinal, ok := c.To.Agents().Ordinal(pvc.Name)
	return ok && ordinal < c.To.Agents().Replicas && c.wantsVolumes()
}
