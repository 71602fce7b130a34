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
	// Edges is nil if the record lacks them.
	Edges *values.Edges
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
	out := PVC{PersistentVolumeClaim: pvc, Record: new(values.Values{}.WithIndex(record).Index())}
	creation, creationErr := strconv.ParseInt(pvc.Annotations[valdv1.AnnotationCreationEdgeSize], 10, 64)
	search, searchErr := strconv.ParseInt(pvc.Annotations[valdv1.AnnotationSearchEdgeSize], 10, 64)
	if creationErr == nil && searchErr == nil {
		out.Edges = &values.Edges{Creation: creation, Search: search}
	}
	return out
}

// Annotations returns the record for a PVC of agents with some values.
func Annotations(of values.Values) map[string]string {
	index, edges := of.Index(), of.Edges()
	return map[string]string{
		valdv1.AnnotationDimension:        strconv.FormatInt(index.Dimension, 10),
		valdv1.AnnotationDistanceType:     index.DistanceType,
		valdv1.AnnotationObjectType:       index.ObjectType,
		valdv1.AnnotationCreationEdgeSize: strconv.FormatInt(edges.Creation, 10),
		valdv1.AnnotationSearchEdgeSize:   strconv.FormatInt(edges.Search, 10),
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
