package outdated

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/image"
)

// differsInImage is for the Pod of an earlier release, which lacks the annotation wanted-agent. A webhook can have changed the
// repository of its image, or replaced the tag with a digest.
func differsInImage(pod *corev1.Pod, next string) bool {
	has, _ := image.Parse(objects.AgentOf(pod).Image) // An invalid reference has neither a tag nor a digest.
	wanted, _ := image.Parse(next)
	if has.Digest != "" && wanted.Digest != "" {
		return has.Digest != wanted.Digest
	}
	return has.Tag != "" && wanted.Tag != "" && has.Tag != wanted.Tag
}
