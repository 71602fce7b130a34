package chart

import (
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const (
	volumePostgresCA = "postgres-ca"
	volumeS3CA       = "s3-ca"
)

// addAuthorities lets Chroma's clients trust private authorities. They have no settings for that, but their libraries
// read these variables.
func addAuthorities(pod *applycorev1.PodSpecApplyConfiguration, values Values) {
	container := &pod.Containers[0]
	set := func(name, value string) { container.WithEnv(applycorev1.EnvVar().WithName(name).WithValue(value)) }
	mount := func(volume, secret string) (file string) {
		// The Secret of an authority can also have its private key.
		source := applycorev1.SecretVolumeSource().WithSecretName(secret).
			WithItems(applycorev1.KeyToPath().WithKey(v1alpha1.KeyCA).WithPath(v1alpha1.KeyCA))
		pod.WithVolumes(applycorev1.Volume().WithName(volume).WithSecret(source))
		container.WithVolumeMounts(applycorev1.VolumeMount().WithName(volume).WithMountPath("/" + volume))
		return "/" + volume + "/" + v1alpha1.KeyCA
	}
	if secret := values.Postgres.CASecret; secret != "" {
		set("PGSSLROOTCERT", mount(volumePostgresCA, secret))
	}
	if secret := values.S3.CASecret; secret != "" {
		// The SDK for Rust ignores AWS_CA_BUNDLE. The folder keeps the public authorities, which a token service needs.
		set("SSL_CERT_FILE", mount(volumeS3CA, secret))
		set("SSL_CERT_DIR", "/etc/ssl/certs")
	}
}
