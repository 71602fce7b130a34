package chart

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"maps"
	"slices"
	"strconv"

	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// With the profile Chart, and without spec.access and spec.gateway, our objects have only these additions to the chart's:
//
//   - the label of the Chroma on each object, but not on Pod templates;
//   - enableServiceLinks: false on Pod templates. Otherwise a Service named chroma sets CHROMA_PORT, which Chroma reads;
//   - with an endpoint, no checksums in uploads;
//   - checksums of the config file and of the credentials on Pod templates. Chroma reads both only when it starts;
//   - on workloads and on the Job a hash of what the user decides, and a fingerprint of how this release of the function
//     renders the version. A new release alone restarts nothing;
//   - on the Job the identity of its database;
//   - the time of a repair on what it restarts, and the last request to restart on Pod templates.

// Annotations of Pod templates.
const (
	AnnotationConfigChecksum   = v1alpha1.Group + "/config-checksum"
	AnnotationPostgresChecksum = v1alpha1.Group + "/postgres-credentials-checksum"
	AnnotationS3Checksum       = v1alpha1.Group + "/s3-credentials-checksum"
)

// Annotations of workloads, beside v1alpha1.AnnotationUserHash.
const (
	// AnnotationRendering has the fingerprint of the Pod template as a release of the function renders it. If only the release is
	// new, the Pods keep their template.
	AnnotationRendering = v1alpha1.Group + "/rendering"
	// AnnotationDatabase has the identity of the database that a Job migrates, as Postgres reports it.
	AnnotationDatabase = v1alpha1.Group + "/database"
	// AnnotationRestartedAt has the time of a repair: on a Pod template, which restarts the workload, and on the
	// metadata of the work queue.
	AnnotationRestartedAt = v1alpha1.Group + "/restarted-at"
)

// VariableMaxFailures is how often a compactor tries to index a collection before it ignores it for good.
const VariableMaxFailures = "CHROMA_COMPACTION_SERVICE__COMPACTOR__MAX_FAILURE_COUNT"

// addTo a Pod template. Config is the text of the container's config file, empty without one.
func addTo(template *applycorev1.PodTemplateSpecApplyConfiguration, values Values, config string) {
	template.Spec.WithEnableServiceLinks(false)
	omitChecksums(&template.Spec.Containers[0])
	checksums := map[string]string{AnnotationPostgresChecksum: values.Checksums.Postgres, AnnotationS3Checksum: values.Checksums.S3}
	if config != "" {
		sum := sha256.Sum256([]byte(config))
		checksums[AnnotationConfigChecksum] = hex.EncodeToString(sum[:])
	}
	maps.DeleteFunc(checksums, func(_, sum string) bool { return sum == "" })
	template.WithAnnotations(checksums)
	if values.Restart != "" {
		template.WithAnnotations(map[string]string{v1alpha1.AnnotationRestart: values.Restart})
	}
}

// omitChecksums for a store other than AWS. The SDK adds CRC32 to each upload by default, which several stores refuse.
// The signature still covers the content. The sysdb's SDK is older, and adds none.
func omitChecksums(container *applycorev1.ContainerApplyConfiguration) {
	isEndpoint := func(v applycorev1.EnvVarApplyConfiguration) bool {
		return *v.Name == "AWS_ENDPOINT_URL" || *v.Name == "AWS_ENDPOINT_URL_S3"
	}
	if slices.ContainsFunc(container.Env, isEndpoint) {
		container.WithEnv(applycorev1.EnvVar().WithName("AWS_REQUEST_CHECKSUM_CALCULATION").WithValue("when_required"))
	}
}

// CredentialsChecksum changes when the credentials change. A user who may read workloads but no Secrets can use it to rule out
// guesses, all but one in four thousand million: random passwords are safe, common ones are not. If its computation changes,
// all components that read credentials restart.
func CredentialsChecksum(salt string, credentials ...string) string {
	digest := sha256.New()
	for _, text := range append([]string{salt}, credentials...) {
		// The length tells ("ab", "c") from ("a", "bc").
		_, _ = io.WriteString(digest, strconv.Itoa(len(text))+":"+text)
	}
	return hex.EncodeToString(digest.Sum(nil)[:4])
}
