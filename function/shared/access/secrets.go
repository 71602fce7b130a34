// Package access has the parts of spec.access that each Pod with a proxy needs: its Secrets and the NetworkPolicy.
package access

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const tokensPath, limitedTokensPath, certificatePath = "/tokens", "/limited-tokens", "/certificate"

// The volumes of the agent with the Secrets in spec.access.
const (
	VolumeTokens        = "tokens"
	VolumeLimitedTokens = "limited-tokens"
	VolumeCertificate   = "certificate"
)

// Folders are where a container finds the Secrets of spec.access. Empty: it has no such Secret.
type Folders struct{ Tokens, LimitedTokens, Certificate string }

// Mount gives a container of a Chroma the Secrets of spec.access.
func Mount(
	pod *applycorev1.PodSpecApplyConfiguration,
	container *applycorev1.ContainerApplyConfiguration,
	name string,
	spec chroma.Access,
) Folders {
	mount := func(volume *applycorev1.VolumeApplyConfiguration, path string) string {
		pod.WithVolumes(volume)
		container.WithVolumeMounts(applycorev1.VolumeMount().WithName(*volume.Name).WithMountPath(path).WithReadOnly(true))
		return path
	}
	folders := Folders{Tokens: mount(secretVolume(VolumeTokens, spec.TokensSecret), tokensPath)}
	if limited := spec.LimitedTokensSecretName(name); limited != "" {
		volume := secretVolume(VolumeLimitedTokens, chroma.SecretReference{Name: limited})
		volume.Secret.WithOptional(true) // The first limited token then needs no restart.
		folders.LimitedTokens = mount(volume, limitedTokensPath)
	}
	if spec.TLSSecret != nil {
		folders.Certificate = mount(secretVolume(VolumeCertificate, *spec.TLSSecret), certificatePath)
	}
	return folders
}

// Of returns the Secrets that a Pod mounts. Nil: its server is open to everyone.
func Of(pod *corev1.Pod) *chroma.Access {
	secrets := map[string]*chroma.SecretReference{}
	for _, volume := range pod.Spec.Volumes {
		if volume.Secret != nil {
			secrets[volume.Name] = &chroma.SecretReference{Name: volume.Secret.SecretName}
		}
	}
	if secrets[VolumeTokens] == nil {
		return nil
	}
	return &chroma.Access{
		TokensSecret:        *secrets[VolumeTokens],
		LimitedTokensSecret: secrets[VolumeLimitedTokens],
		TLSSecret:           secrets[VolumeCertificate],
	}
}

// secretVolume is not optional: without the Secret, the Pod does not start.
func secretVolume(name string, secret chroma.SecretReference) *applycorev1.VolumeApplyConfiguration {
	return applycorev1.Volume().WithName(name).WithSecret(applycorev1.SecretVolumeSource().WithSecretName(secret.Name))
}

// URL returns a plain endpoint with the scheme that an access needs, which can be nil.
func URL(endpoint string, with *chroma.Access) string {
	if with != nil && with.TLSSecret != nil {
		return strings.Replace(endpoint, "http:", "https:", 1)
	}
	return endpoint
}
