package profile

import (
	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
)

// evictionSeconds replaces the five minutes for which Kubernetes leaves a Pod on a lost Node.
const evictionSeconds = 5

// LeaveLostNodes lets Kubernetes replace the Pod of a Deployment soon, unless a toleration of the user decides that.
// A StatefulSet would gain nothing: it waits until its old Pod has ended.
func LeaveLostNodes(pod *applycorev1.PodSpecApplyConfiguration, own []corev1.Toleration) {
	for _, toleration := range workload.LeavingLostNodes(evictionSeconds, own) {
		pod.WithTolerations(reconcile.Convert[applycorev1.TolerationApplyConfiguration](toleration))
	}
}
