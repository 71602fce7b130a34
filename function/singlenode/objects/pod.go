package objects

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// ImageField is the path of the server's image in the managedFields of a Pod.
func ImageField() []string {
	return []string{"spec", "containers", `k:{"name":"` + Container + `"}`, "image"}
}

// The Pod.
const (
	// Container that runs the server.
	Container = "chroma"
	// GracePeriodSeconds for open requests. Chroma 1.0.21 and later finish them after SIGTERM, however slow the client is.
	GracePeriodSeconds = 30

	volumeData   = "data"
	volumeConfig = "config"
	volumeTmp    = "tmp"

	// heartbeat answers 200 as soon as the server accepts connections. It does not prove that the server can write.
	heartbeat = "/api/v2/heartbeat"
)

// Pod that runs the image on the PVC.
func Pod(of *chroma.Chroma, image string, product chroma.Product, security settings.Security) *applycorev1.PodApplyConfiguration {
	name := of.GetName()
	spec := applycorev1.PodSpec().
		WithRestartPolicy(corev1.RestartPolicyAlways).
		WithTerminationGracePeriodSeconds(GracePeriodSeconds).
		// A Service named "chroma" would set CHROMA_PORT=tcp://…, which the server reads as its port, and exits.
		WithEnableServiceLinks(false).
		WithAutomountServiceAccountToken(false).
		WithSecurityContext(podSecurity(security)).
		WithContainers(container(of, image)).
		WithVolumes(
			applycorev1.Volume().WithName(volumeData).WithPersistentVolumeClaim(
				applycorev1.PersistentVolumeClaimVolumeSource().WithClaimName(chroma.PVCName(name))),
			applycorev1.Volume().WithName(volumeConfig).WithConfigMap(
				applycorev1.ConfigMapVolumeSource().WithName(chroma.ConfigName(name))),
			// Without a writable /tmp the server starts, but fails when it indexes about a thousand records.
			applycorev1.Volume().WithName(volumeTmp).WithEmptyDir(applycorev1.EmptyDirVolumeSource()),
		)
	if len(of.Spec.NodeSelector) > 0 {
		spec.WithNodeSelector(of.Spec.NodeSelector)
	}
	for _, toleration := range of.Spec.Tolerations {
		spec.WithTolerations(reconcile.Convert[applycorev1.TolerationApplyConfiguration](toleration))
	}
	if of.Spec.PriorityClassName != "" {
		spec.WithPriorityClassName(of.Spec.PriorityClassName)
	}
	if affinity := affinityOf(&of.Spec); affinity != nil {
		spec.WithAffinity(reconcile.Convert[applycorev1.AffinityApplyConfiguration](affinity))
	}
	if of.Spec.ServiceAccountName != "" {
		spec.WithServiceAccountName(string(of.Spec.ServiceAccountName))
	}
	for _, secret := range of.Spec.ImagePullSecrets {
		addPullSecret(spec, secret.Name)
	}
	return applycorev1.Pod(chroma.PodName(name), of.GetNamespace()).
		WithLabels(of.Spec.PodMetadata.OrEmpty().LabelSet()).
		WithAnnotations(of.Spec.PodMetadata.OrEmpty().Annotations).
		WithLabels(Labels(name)).
		WithAnnotations(map[string]string{
			chroma.AnnotationUserHash:      UserHash(&of.Spec, image),
			chroma.AnnotationWantedImage:   image,
			chroma.AnnotationWantedProduct: string(product),
		}).
		WithSpec(spec)
}

// onNodesOf lets another Pod run where the server can. Rules about other Pods are meant for the server: they could keep this Pod from all nodes.
func onNodesOf(pod *applycorev1.PodSpecApplyConfiguration, server chroma.ChromaSpec) {
	if len(server.NodeSelector) > 0 {
		pod.WithNodeSelector(server.NodeSelector)
	}
	for _, toleration := range server.Tolerations {
		pod.WithTolerations(reconcile.Convert[applycorev1.TolerationApplyConfiguration](toleration))
	}
	if affinity := server.Affinity; affinity != nil && affinity.NodeAffinity != nil {
		pod.WithAffinity(reconcile.Convert[applycorev1.AffinityApplyConfiguration](corev1.Affinity{NodeAffinity: affinity.NodeAffinity}))
	}
}

// affinityOf a spec. An empty one is the same as none.
func affinityOf(spec *chroma.ChromaSpec) *corev1.Affinity {
	if spec.Affinity == nil || *spec.Affinity == (corev1.Affinity{}) {
		return nil
	}
	return spec.Affinity
}

// addPullSecret unless the Pod has it: server-side apply refuses a list with the same name twice.
func addPullSecret(pod *applycorev1.PodSpecApplyConfiguration, name string) {
	if !slices.ContainsFunc(pod.ImagePullSecrets, func(s applycorev1.LocalObjectReferenceApplyConfiguration) bool { return *s.Name == name }) {
		pod.WithImagePullSecrets(applycorev1.LocalObjectReference().WithName(name))
	}
}

func container(of *chroma.Chroma, image string) *applycorev1.ContainerApplyConfiguration {
	out := applycorev1.Container().
		WithName(Container).
		WithImage(image).
		WithImagePullPolicy(of.Spec.ImagePullPolicy).
		WithArgs("run", ConfigPath).
		WithPorts(applycorev1.ContainerPort().WithName(PortName).WithProtocol(corev1.ProtocolTCP).WithContainerPort(Port)).
		WithSecurityContext(containerSecurity()).
		WithVolumeMounts(
			applycorev1.VolumeMount().WithName(volumeData).WithMountPath(DataPath),
			applycorev1.VolumeMount().WithName(volumeConfig).WithMountPath(ConfigPath).WithSubPath(ConfigKey).WithReadOnly(true),
			applycorev1.VolumeMount().WithName(volumeTmp).WithMountPath("/tmp"),
		).
		// Migrations of a large volume run for up to ten minutes before the port opens.
		WithStartupProbe(probe(1, 600)).
		WithReadinessProbe(probe(5, 3)).
		WithLivenessProbe(probe(10, 6))
	if of.Spec.Resources != nil {
		out.WithResources(resources(of.Spec.Resources.Requests, of.Spec.Resources.Limits))
	}
	if of.Spec.Access != nil {
		hide(out)
	}
	return out
}

func containerSecurity() *applycorev1.SecurityContextApplyConfiguration {
	return applycorev1.SecurityContext().
		WithAllowPrivilegeEscalation(false).
		WithReadOnlyRootFilesystem(true).
		WithCapabilities(applycorev1.Capabilities().WithDrop("ALL"))
}

func resources(requests, limits corev1.ResourceList) *applycorev1.ResourceRequirementsApplyConfiguration {
	return reconcile.Convert[applycorev1.ResourceRequirementsApplyConfiguration](corev1.ResourceRequirements{Requests: requests, Limits: limits})
}

func probe(period, failures int32) *applycorev1.ProbeApplyConfiguration {
	return timed(period, failures).WithHTTPGet(applycorev1.HTTPGetAction().WithPath(heartbeat).WithPort(intstr.FromString(PortName)))
}

// timed is a probe without its action.
func timed(period, failures int32) *applycorev1.ProbeApplyConfiguration {
	return applycorev1.Probe().WithPeriodSeconds(period).WithTimeoutSeconds(5).WithFailureThreshold(failures)
}

func podSecurity(security settings.Security) *applycorev1.PodSecurityContextApplyConfiguration {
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
