// Package access has the parts of spec.access that each Pod with a proxy needs: its Secrets and the NetworkPolicy.
package access

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// The volumes of the agent with the Secrets in spec.access.
const (
	VolumeTokens        = "tokens"
	VolumeLimitedTokens = "limited-tokens"
	VolumeIssuedTokens  = "issued-tokens"
	VolumeCertificate   = "certificate"
)

// Folders are where a container finds the Secrets of spec.access. Empty: it has no such Secret.
type Folders struct{ Tokens, LimitedTokens, IssuedTokens, Certificate string }

// Mount gives a container of a Chroma the Secrets of spec.access.
func Mount(
	pod *applycorev1.PodSpecApplyConfiguration,
	container *applycorev1.ContainerApplyConfiguration,
	name string,
	spec chroma.Access,
) Folders {
	mount := func(volume *applycorev1.VolumeApplyConfiguration) string {
		path := "/" + *volume.Name
		pod.WithVolumes(volume)
		container.WithVolumeMounts(applycorev1.VolumeMount().WithName(*volume.Name).WithMountPath(path).WithReadOnly(true))
		return path
	}
	var folders Folders
	if spec.TokensSecret.Name != "" {
		folders.Tokens = mount(secretVolume(VolumeTokens, spec.TokensSecret))
	}
	if spec.IssuesTokens() {
		folders.IssuedTokens = mount(secretVolume(VolumeIssuedTokens, chroma.SecretReference{Name: chroma.IssuedTokensSecretName(name)}))
	}
	if limited := spec.LimitedTokensSecretName(name); limited != "" && spec.RequiresTokens() {
		volume := secretVolume(VolumeLimitedTokens, chroma.SecretReference{Name: limited})
		volume.Secret.WithOptional(true) // The first limited token then needs no restart.
		folders.LimitedTokens = mount(volume)
	}
	if spec.TLSSecret != nil {
		folders.Certificate = mount(secretVolume(VolumeCertificate, *spec.TLSSecret))
	}
	return folders
}

// Of returns the Secrets that a Pod mounts. Nil: its server has neither tokens nor TLS.
func Of(pod *corev1.Pod) *chroma.Access {
	secrets := map[string]*chroma.SecretReference{}
	for _, volume := range pod.Spec.Volumes {
		if volume.Secret != nil {
			secrets[volume.Name] = &chroma.SecretReference{Name: volume.Secret.SecretName}
		}
	}
	mounted := &chroma.Access{
		TokensSecret:        ptr.Deref(secrets[VolumeTokens], chroma.SecretReference{}),
		LimitedTokensSecret: secrets[VolumeLimitedTokens],
		TLSSecret:           secrets[VolumeCertificate],
	}
	if secrets[VolumeIssuedTokens] != nil {
		mounted.Clients = []chroma.Client{}
	}
	return mounted.OfProxy()
}

// Questions ask for the Secrets of the user without which a Pod does not start. The access can be nil.
func Questions(of *chroma.Access, namespace, askTokens, askCertificate string) map[string]reconcile.Requirement {
	if of == nil {
		return nil
	}
	questions := map[string]reconcile.Requirement{}
	for question, secret := range map[string]*chroma.SecretReference{askTokens: &of.TokensSecret, askCertificate: of.TLSSecret} {
		if secret != nil && secret.Name != "" {
			questions[question] = reconcile.Requirement{APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: secret.Name}
		}
	}
	return questions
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
