package backup

import (
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/token"
)

// ReachChroma makes a container a client of the Chroma with a name and a URL. It mounts the tokens and the certificate of the
// access, which can be nil, and returns the arguments that name them. The private key stays with the server.
//
// The prefix, like "source-", begins the names of the volumes and folders, so that a Pod can reach two servers. The
// container must be added to the Pod afterwards.
func ReachChroma(
	pod *applycorev1.PodSpecApplyConfiguration,
	container *applycorev1.ContainerApplyConfiguration,
	prefix, name, url string,
	access *chroma.Access,
) arguments.Chroma {
	mount := func(what string, secret *applycorev1.SecretVolumeSourceApplyConfiguration) string {
		name := prefix + what
		pod.WithVolumes(applycorev1.Volume().WithName(name).WithSecret(secret))
		container.WithVolumeMounts(applycorev1.VolumeMount().WithName(name).WithMountPath("/" + name).WithReadOnly(true))
		return "/" + name
	}
	client := arguments.Chroma{Server: url}
	if access == nil {
		return client
	}
	switch {
	case access.IssuesTokens():
		client.Tokens = mount("tokens", applycorev1.SecretVolumeSource().WithSecretName(chroma.IssuedTokensSecretName(name)).
			WithItems(applycorev1.KeyToPath().WithKey(token.KeyAdministrator).WithPath(token.KeyAdministrator)))
	case access.TokensSecret.Name != "":
		client.Tokens = mount("tokens", applycorev1.SecretVolumeSource().WithSecretName(access.TokensSecret.Name))
	}
	if access.TLSSecret != nil {
		// It is optional, because not every Secret has both keys.
		public := applycorev1.SecretVolumeSource().WithSecretName(access.TLSSecret.Name).WithOptional(true)
		for _, key := range []string{"tls.crt", "ca.crt"} {
			public.WithItems(applycorev1.KeyToPath().WithKey(key).WithPath(key))
		}
		client.Certificate = mount("certificate", public)
	}
	return client
}
