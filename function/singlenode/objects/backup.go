package objects

import (
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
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
