package objects

import (
	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

const (
	// volumePassword has the password of the repository, with which the agent and a backup recognize each other.
	volumePassword = "backup"
	passwordKey    = "RESTIC_PASSWORD"
	passwordPath   = "/backup"
)

// WithBackup lets backups read the data from the agent in a Pod. The kubelet updates the volume when a user creates or
// changes the Secret.
func WithBackup(
	pod *applycorev1.PodApplyConfiguration,
	secret chroma.SecretReference,
) *applycorev1.PodApplyConfiguration {
	pod.Spec.WithVolumes(applycorev1.Volume().WithName(volumePassword).WithSecret(applycorev1.SecretVolumeSource().
		WithSecretName(secret.Name).WithOptional(true).
		WithItems(applycorev1.KeyToPath().WithKey(passwordKey).WithPath(passwordKey))))
	for i := range pod.Spec.Containers {
		if container := &pod.Spec.Containers[i]; *container.Name == Watch {
			container.WithVolumeMounts(
				applycorev1.VolumeMount().WithName(volumePassword).WithMountPath(passwordPath).WithReadOnly(true),
			)
		}
	}
	return pod
}

// WithSteps lets the container Watch serve a continuous backup.
func WithSteps(pod *applycorev1.PodApplyConfiguration) *applycorev1.PodApplyConfiguration {
	for i := range pod.Spec.Containers {
		if container := &pod.Spec.Containers[i]; *container.Name == Watch {
			uid := applycorev1.ObjectFieldSelector().WithAPIVersion("v1").WithFieldPath("metadata.uid")
			container.WithEnv(
				applycorev1.EnvVar().WithName(report.VariablePodUID).WithValueFrom(applycorev1.EnvVarSource().WithFieldRef(uid)),
			)
		}
	}
	return withWatch(pod, func(watch *arguments.Watch) { watch.Continuous = true })
}

// ServesSteps says whether a Pod was created WithSteps.
func ServesSteps(pod *corev1.Pod) bool {
	watch, _ := arguments.Parse[arguments.Watch](containerOf(pod, Watch).Args) // This package wrote them.
	return watch.Continuous
}
