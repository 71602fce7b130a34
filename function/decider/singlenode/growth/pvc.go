package growth

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// errorTime is how long a driver may report errors, before they count as lasting.
const errorTime = time.Minute

// ExpansionOf a PVC, with the last error of its driver. isMounted says whether a Pod uses it.
func ExpansionOf(pvc *corev1.PersistentVolumeClaim, isMounted bool, now time.Time) (_ Expansion, trouble string) {
	request, capacity := pvc.Spec.Resources.Requests.Storage(), pvc.Status.Capacity.Storage()
	if capacity.IsZero() || capacity.Cmp(*request) >= 0 {
		return Expanded, ""
	}
	state := Expanding
	for _, condition := range pvc.Status.Conditions {
		patience := expansionTime
		switch condition.Type {
		case corev1.PersistentVolumeClaimResizing:
		case corev1.PersistentVolumeClaimFileSystemResizePending:
			if !isMounted {
				return Expanded, ""
			}
		case corev1.PersistentVolumeClaimControllerResizeError, corev1.PersistentVolumeClaimNodeResizeError:
			patience, trouble = errorTime, cmp.Or(condition.Message, trouble)
		default: // The other conditions are not about an expansion.
			continue
		}
		if now.Sub(condition.LastTransitionTime.Time) > patience {
			state = Failing
		}
	}
	if pvc.Status.AllocatedResourceStatuses[corev1.ResourceStorage] != corev1.PersistentVolumeClaimControllerResizeInfeasible {
		return state, trouble
	}
	if !pvc.Status.AllocatedResources.Storage().Equal(*request) { // The driver has yet to see the lower request.
		return Expanding, ""
	}
	return Infeasible, trouble
}
