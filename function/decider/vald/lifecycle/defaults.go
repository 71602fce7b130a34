package lifecycle

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// traces are what shows that a cluster has had a Vald.
type traces struct {
	// release is the ValdRelease. It can be nil.
	release metav1.Object
	// last is the status of the cluster.
	last valdv1.ClusterStatus
	pvcs []metav1.Object
	// pvcsHidden says that the function may not read the PVCs.
	pvcsHidden bool
}

// defaults are the safe ones only for a Vald that has begun with them, or that is certainly new.
func (t traces) defaults() valdv1.DefaultSet {
	isSafe := !t.pvcsHidden && (len(t.pvcs) == 0 || slices.ContainsFunc(t.pvcs, hasSafeDefaults))
	switch {
	case t.release != nil:
		isSafe = hasSafeDefaults(t.release)
	case t.hadRelease(): // Somebody has deleted it, and its clients expect the same Vald again.
		isSafe = t.last.Defaults == valdv1.DefaultsSafe
	}
	if isSafe {
		return valdv1.DefaultsSafe
	}
	return valdv1.DefaultsOperator
}

// hadRelease says whether the cluster has had a ValdRelease since it became active.
func (t traces) hadRelease() bool { return t.release != nil || t.last.Created || t.last.Defaults != "" }

func hasSafeDefaults(object metav1.Object) bool {
	return object.GetAnnotations()[valdv1.AnnotationDefaults] == string(valdv1.DefaultsSafe)
}

// defaultsMark returns the annotations for the ValdRelease and the PVCs of a Vald.
func defaultsMark(set valdv1.DefaultSet) map[string]string {
	if set != valdv1.DefaultsSafe {
		return nil
	}
	return map[string]string{valdv1.AnnotationDefaults: string(set)}
}

// tracesOf a wish whose lookups are done.
func (w world) tracesOf(of wish) traces {
	out := traces{last: w.lastStatus(of.delivery)}
	if release := of.existing.release(); release != nil {
		out.release = release
	}
	for _, pvc := range of.existing.pvcs {
		out.pvcs = append(out.pvcs, pvc)
	}
	if w.Settings.Vald.DeliverObjects {
		found := answerOf(w.Observed[observerRole(volumePrefix, of.delivery)])
		if out.pvcsHidden = found.object == nil && !found.absent; found.object != nil {
			out.pvcs = []metav1.Object{found.object}
		}
	}
	return out
}
