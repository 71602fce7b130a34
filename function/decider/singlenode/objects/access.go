package objects

import (
	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// WithAccess lets the proxy in a Pod check tokens, and use TLS if the spec has a certificate.
func WithAccess(pod *applycorev1.PodApplyConfiguration, spec chroma.Access) *applycorev1.PodApplyConfiguration {
	var folders access.Folders
	for i := range pod.Spec.Containers {
		if container := &pod.Spec.Containers[i]; *container.Name == Watch {
			folders = access.Mount(pod.Spec, container, pod.Labels[chroma.LabelChroma], spec)
		}
	}
	if spec.TLSSecret != nil {
		server := &pod.Spec.Containers[0]
		server.StartupProbe.HTTPGet.WithScheme(corev1.URISchemeHTTPS)
		server.ReadinessProbe.HTTPGet.WithScheme(corev1.URISchemeHTTPS)
	}
	return withWatch(pod, func(watch *arguments.Watch) {
		watch.Tokens, watch.LimitedTokens, watch.Certificate = folders.Tokens, folders.LimitedTokens, folders.Certificate
		watch.IssuedTokens = folders.IssuedTokens
	})
}
