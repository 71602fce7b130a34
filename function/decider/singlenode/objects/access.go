package objects

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

const (
	// hiddenPort of a server behind the agent. It listens on localhost only.
	hiddenPort = "8002"
)

// hide a server from everything but the agent in its Pod. The variables precede the configuration file.
func hide(server *applycorev1.ContainerApplyConfiguration) {
	server.WithEnv(
		applycorev1.EnvVar().WithName("CHROMA_LISTEN_ADDRESS").WithValue("127.0.0.1"),
		applycorev1.EnvVar().WithName("CHROMA_PORT").WithValue(hiddenPort),
	)
}

// WithAccess makes the agent in a Pod the proxy in front of the server. It has the server's usual port, so the Service
// and the probes reach it.
func WithAccess(pod *applycorev1.PodApplyConfiguration, spec chroma.Access) *applycorev1.PodApplyConfiguration {
	for i := range pod.Spec.Containers {
		if container := &pod.Spec.Containers[i]; *container.Name == Watch {
			folders := access.Mount(pod.Spec, container, pod.Labels[chroma.LabelChroma], spec)
			container.Args = arguments.Write(&arguments.Watch{
				Folder: DataPath, Server: "http://127.0.0.1:" + hiddenPort,
				Tokens: folders.Tokens, LimitedTokens: folders.LimitedTokens, Certificate: folders.Certificate,
			})
		}
	}
	if spec.TLSSecret != nil {
		server := &pod.Spec.Containers[0]
		for _, probe := range []*applycorev1.ProbeApplyConfiguration{server.StartupProbe, server.ReadinessProbe,
			server.LivenessProbe} {
			probe.HTTPGet.WithScheme(corev1.URISchemeHTTPS)
		}
	}
	return pod
}

// WithExactSearch lets the proxy in a Pod answer searches with few matches.
func WithExactSearch(pod *applycorev1.PodApplyConfiguration) *applycorev1.PodApplyConfiguration {
	return withWatch(pod, func(watch *arguments.Watch) { watch.ExactSearch = true })
}

// ReportsOnlyAtStart says whether a Pod has the proxy, but no container that reports a changed status of the volume.
func ReportsOnlyAtStart(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == access.VolumeTokens }) &&
		!slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == Report })
}
