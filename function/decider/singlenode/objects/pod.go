package objects

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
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

	// heartbeat answers 200 as soon as the server accepts connections. It does not prove that the server can write.
	heartbeat = "/api/v2/heartbeat"
)

// Pod that runs the image on the PVC.
func Pod(
	of *chroma.Chroma,
	image string,
	product chroma.Product,
	security settings.Security,
) *applycorev1.PodApplyConfiguration {
	name := of.GetName()
	spec := applycorev1.PodSpec().
		WithRestartPolicy(corev1.RestartPolicyAlways).
		WithTerminationGracePeriodSeconds(GracePeriodSeconds).
		// A Service named "chroma" would set CHROMA_PORT=tcp://…, which the server reads as its port, and exits.
		WithEnableServiceLinks(false).
		WithAutomountServiceAccountToken(false).
		WithSecurityContext(workload.PodSecurity(security)).
		WithContainers(container(of, image)).
		WithVolumes(
			applycorev1.Volume().WithName(volumeData).WithPersistentVolumeClaim(
				applycorev1.PersistentVolumeClaimVolumeSource().WithClaimName(chroma.PVCName(name))),
			applycorev1.Volume().WithName(volumeConfig).WithConfigMap(
				applycorev1.ConfigMapVolumeSource().WithName(chroma.ConfigName(name))),
			// Without a writable /tmp the server starts, but fails when it indexes about a thousand records.
			applycorev1.Volume().WithName(workload.VolumeTmp).WithEmptyDir(applycorev1.EmptyDirVolumeSource()),
		)
	spec.WithNodeSelector(of.Spec.NodeSelector)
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
		workload.AddPullSecret(spec, secret.Name)
	}
	return applycorev1.Pod(chroma.PodName(name), of.GetNamespace()).
		WithLabels(of.Spec.PodMetadata.OrEmpty().LabelSet()).
		WithAnnotations(of.Spec.PodMetadata.OrEmpty().Annotations).
		WithLabels(workload.Labels(name)).
		WithAnnotations(map[string]string{
			chroma.AnnotationUserHash:      UserHash(&of.Spec, image),
			chroma.AnnotationWantedImage:   image,
			chroma.AnnotationWantedProduct: string(product),
		}).
		WithSpec(spec)
}

// affinityOf a spec. An empty one is the same as none.
func affinityOf(spec *chroma.ChromaSpec) *corev1.Affinity {
	if spec.Affinity == nil || *spec.Affinity == (corev1.Affinity{}) {
		return nil
	}
	return spec.Affinity
}

func container(of *chroma.Chroma, image string) *applycorev1.ContainerApplyConfiguration {
	out := applycorev1.Container().
		WithName(Container).
		WithImage(image).
		WithImagePullPolicy(of.Spec.ImagePullPolicy).
		WithArgs("run", ConfigPath).
		WithPorts(
			applycorev1.ContainerPort().WithName(workload.PortName).
				WithProtocol(corev1.ProtocolTCP).
				WithContainerPort(workload.Port),
		).
		WithSecurityContext(workload.ContainerSecurity()).
		WithVolumeMounts(
			applycorev1.VolumeMount().WithName(volumeData).WithMountPath(DataPath),
			applycorev1.VolumeMount().WithName(volumeConfig).WithMountPath(ConfigPath).WithSubPath(ConfigKey).WithReadOnly(true),
			applycorev1.VolumeMount().WithName(workload.VolumeTmp).WithMountPath("/tmp"),
		).
		// Migrations of a large volume run for up to ten minutes before the port opens.
		WithStartupProbe(probe(1, 600)).
		WithReadinessProbe(probe(5, 3)).
		WithLivenessProbe(probe(10, 6))
	if of.Spec.Resources != nil {
		out.WithResources(workload.Resources(of.Spec.Resources.Requests, of.Spec.Resources.Limits))
	}
	if of.Spec.Access.OfProxy() != nil { // Even without the agent, such a server is never open.
		hide(out)
	}
	return out
}

func probe(period, failures int32) *applycorev1.ProbeApplyConfiguration {
	return workload.Probe(period, failures).
		WithHTTPGet(
			applycorev1.HTTPGetAction().WithPath(heartbeat).WithPort(intstr.FromString(workload.PortName)),
		)
}
