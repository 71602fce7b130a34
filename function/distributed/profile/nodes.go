package profile

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
)

// evictionSeconds replaces the five minutes for which Kubernetes leaves a Pod on a lost Node.
const evictionSeconds = 5

// LeaveLostNodes lets Kubernetes replace the Pod of a Deployment soon, unless a toleration of the user decides that.
// A StatefulSet would gain nothing: it waits until its old Pod has ended.
func LeaveLostNodes(pod *applycorev1.PodSpecApplyConfiguration, own []corev1.Toleration) {
	for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		if TolerationOf(taint, own) < 0 {
			pod.WithTolerations(applycorev1.Toleration().WithKey(taint).WithOperator(corev1.TolerationOpExists).
				WithEffect(corev1.TaintEffectNoExecute).WithTolerationSeconds(evictionSeconds))
		}
	}
}

// TolerationOf returns the index of the toleration that decides when a taint without a value evicts a Pod, or -1.
func TolerationOf(taint string, tolerations []corev1.Toleration) int {
	return slices.IndexFunc(tolerations, func(t corev1.Toleration) bool {
		return (t.Key == "" || t.Key == taint) && t.Value == "" &&
			(t.Effect == "" || t.Effect == corev1.TaintEffectNoExecute)
	})
}
