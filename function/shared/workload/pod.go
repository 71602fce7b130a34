package workload

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// The port for clients. The server, its proxy and the gateway all use it.
const (
	Port     = 8000
	PortName = "http"
)

// VolumeTmp is the emptyDir for /tmp, because the root file system is read-only.
const VolumeTmp = "tmp"

// SchedulingTime is how long a Pod without a node counts as starting. The cluster may be adding a node or creating a
// volume.
const SchedulingTime = 5 * time.Minute

// OnNodesOf lets another Pod run where the server can. Rules about other Pods are meant for the server: they could keep
// this Pod from all nodes.
func OnNodesOf(pod *applycorev1.PodSpecApplyConfiguration, server chroma.ChromaSpec) {
	pod.WithNodeSelector(server.NodeSelector)
	for _, toleration := range server.Tolerations {
		pod.WithTolerations(reconcile.Convert[applycorev1.TolerationApplyConfiguration](toleration))
	}
	if affinity := server.Affinity; affinity != nil && affinity.NodeAffinity != nil {
		pod.WithAffinity(
			reconcile.Convert[applycorev1.AffinityApplyConfiguration](corev1.Affinity{NodeAffinity: affinity.NodeAffinity}),
		)
	}
}

// AddPullSecret adds a Secret unless the Pod has it: server-side apply refuses a list with the same name twice.
func AddPullSecret(pod *applycorev1.PodSpecApplyConfiguration, name string) {
	if !slices.ContainsFunc(
		pod.ImagePullSecrets,
		func(s applycorev1.LocalObjectReferenceApplyConfiguration) bool { return *s.Name == name },
	) {
		pod.WithImagePullSecrets(applycorev1.LocalObjectReference().WithName(name))
	}
}

// ContainerSecurity meets the Pod Security level restricted.
func ContainerSecurity() *applycorev1.SecurityContextApplyConfiguration {
	return applycorev1.SecurityContext().
		WithAllowPrivilegeEscalation(false).
		WithReadOnlyRootFilesystem(true).
		WithCapabilities(applycorev1.Capabilities().WithDrop("ALL"))
}

// Resources returns requests and limits as an apply configuration.
func Resources(requests, limits corev1.ResourceList) *applycorev1.ResourceRequirementsApplyConfiguration {
	return reconcile.Convert[applycorev1.ResourceRequirementsApplyConfiguration](
		corev1.ResourceRequirements{Requests: requests, Limits: limits},
	)
}

// WithOwnResources returns the defaults, except for each resource that the user names. A default limit could be below
// the user's request.
func WithOwnResources(
	defaults chroma.Resources,
	own *chroma.Resources,
) *applycorev1.ResourceRequirementsApplyConfiguration {
	requests, limits := defaults.Requests, defaults.Limits
	if own != nil {
		for _, named := range []corev1.ResourceList{own.Requests, own.Limits} {
			for name := range named {
				delete(requests, name)
				delete(limits, name)
			}
		}
		maps.Copy(requests, own.Requests)
		maps.Copy(limits, own.Limits)
	}
	return Resources(requests, limits)
}

// Probe returns a probe without its action.
func Probe(period, failures int32) *applycorev1.ProbeApplyConfiguration {
	return applycorev1.Probe().WithPeriodSeconds(period).WithTimeoutSeconds(5).WithFailureThreshold(failures)
}

// PodSecurity meets the Pod Security level restricted, with the IDs of the settings.
func PodSecurity(security settings.Security) *applycorev1.PodSecurityContextApplyConfiguration {
	out := applycorev1.PodSecurityContext().
		WithRunAsNonRoot(true).
		WithSeccompProfile(applycorev1.SeccompProfile().WithType(corev1.SeccompProfileTypeRuntimeDefault))
	if security.RunAsUser != nil {
		out.WithRunAsUser(*security.RunAsUser)
	}
	if security.RunAsGroup != nil {
		out.WithRunAsGroup(*security.RunAsGroup)
	}
	if security.FSGroup != nil {
		// Changing the group of every file at each start would take minutes on a large index.
		out.WithFSGroup(*security.FSGroup).WithFSGroupChangePolicy(corev1.FSGroupChangeOnRootMismatch)
	}
	return out
}

// ServicePort leads to the port for clients of the selected Pods.
func ServicePort(name string, protocol corev1.Protocol, number int32) *applycorev1.ServicePortApplyConfiguration {
	return applycorev1.ServicePort().WithName(name).
		WithProtocol(protocol).
		WithPort(number).
		WithTargetPort(intstr.FromString(PortName))
}
