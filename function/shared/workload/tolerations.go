package workload

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// LeavingLostNodes returns the tolerations that evict a Pod from a lost Node after some seconds, instead of five
// minutes. It leaves out each taint about which the user's own tolerations decide.
func LeavingLostNodes(seconds int64, own []corev1.Toleration) (added []corev1.Toleration) {
	for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		if TolerationOf(taint, own) < 0 {
			added = append(added, corev1.Toleration{
				Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute,
				TolerationSeconds: &seconds,
			})
		}
	}
	return added
}

// TolerationOf returns the index of the toleration that decides when a taint without a value evicts a Pod, or -1.
func TolerationOf(taint string, tolerations []corev1.Toleration) int {
	return slices.IndexFunc(tolerations, func(t corev1.Toleration) bool {
		return (t.Key == "" || t.Key == taint) && t.Value == "" &&
			(t.Effect == "" || t.Effect == corev1.TaintEffectNoExecute)
	})
}
