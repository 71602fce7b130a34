package singlenode

import (
	corev1 "k8s.io/api/core/v1"
	netutils "k8s.io/utils/net"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
)

// family of the addresses in the cluster. The API server gives it to the Service, which exists before the Pod.
func (w world) family() corev1.IPFamily {
	if w.service == nil || len(w.service.Spec.IPFamilies) == 0 {
		return corev1.IPv4Protocol
	}
	return w.service.Spec.IPFamilies[0]
}

// listensOnWrongFamily says whether the Pod can never become ready: the kubelet probes its IPv6 address, and its server
// listens on IPv4. That happens if the Service did not exist when the Pod was created. The proxy listens on both.
func (w world) listensOnWrongFamily() bool {
	return w.family() == corev1.IPv6Protocol && netutils.IsIPv6String(w.pod.Status.PodIP) &&
		!objects.HasProxy(w.pod.Pod) && !w.pod.isReady() &&
		!objects.ListensOnIPv6(w.pod.GetAnnotations()[chroma.AnnotationConfig])
}
