package admission

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// LargestRequest that the rules allow for a PVC that exists, in bytes. The rule names what sets that limit, and is empty without one.
func (r Rules) LargestRequest(pvc *corev1.PersistentVolumeClaim) (bytes int64, rule string) {
	limit := func(most int64, of string) {
		if rule == "" || most < bytes {
			bytes, rule = most, of
		}
	}
	for _, limits := range r.Limits {
		for _, item := range limits.Spec.Limits {
			if most, limited := item.Max[corev1.ResourceStorage]; limited && item.Type == corev1.LimitTypePersistentVolumeClaim {
				limit(most.Value(), "LimitRange "+limits.Name)
			}
		}
	}
	ofClass := corev1.ResourceName(ptr.Deref(pvc.Spec.StorageClassName, "") + ".storageclass.storage.k8s.io/requests.storage")
	for _, quota := range r.Quotas {
		for _, name := range []corev1.ResourceName{corev1.ResourceRequestsStorage, ofClass} {
			if hard, limited := quota.Status.Hard[name]; limited && quota.Spec.ScopeSelector == nil {
				used := quota.Status.Used[name]
				limit(pvc.Spec.Resources.Requests.Storage().Value()+hard.Value()-used.Value(), "ResourceQuota "+quota.Name)
			}
		}
	}
	return bytes, rule
}
