package singlenode

import (
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The labels and annotations of users change on the running Pod. They are the keys in our previous intent that are not
// reserved.

// userMetadataOf an object: its labels and annotations without the reserved ones.
func userMetadataOf(object metav1.Object) chroma.Metadata {
	out := chroma.Metadata{Labels: map[string]chroma.LabelValue{}, Annotations: maps.Clone(object.GetAnnotations())}
	for key, value := range object.GetLabels() {
		if !chroma.ReservedLabel(key) {
			out.Labels[key] = chroma.LabelValue(value)
		}
	}
	maps.DeleteFunc(out.Annotations, func(key, _ string) bool { return chroma.ReservedAnnotation(key) })
	return out
}

// sentMetadata is the user's metadata that the Pod has from the function. Offline, all of the Pod is taken for our
// intent.
func (p *serverPod) sentMetadata() chroma.Metadata {
	if p.intent == nil {
		return userMetadataOf(p)
	}
	return userMetadataOf(&unstructured.Unstructured{Object: p.intent})
}

// wantedPodMetadata of the existing Pod. It follows the user's spec, even while the Pod has the last spec that was
// ready.
func (w world) wantedPodMetadata() chroma.Metadata {
	own, restore := w.chroma.Spec.PodMetadata.OrEmpty(), w.filling.identity.Metadata
	if w.pod.GetAnnotations()[chroma.AnnotationRestoresAs] == "" {
		return own
	}
	return userMetadataOf(&metav1.ObjectMeta{
		Labels:      labels.Merge(own.LabelSet(), restore.LabelSet()),
		Annotations: labels.Merge(own.Annotations, restore.Annotations),
	})
}

// relabels says whether the Pod needs other labels or annotations now. They wait for the end of an attempt: a refused
// write of the Pod counts as proof that its version has never started.
func (a assessment) relabels() bool {
	if a.pod == nil || a.pod.GetDeletionTimestamp() != nil || a.versions.Record.Newer() {
		return false
	}
	attempts := a.versions.Record.Attempt.Pending() || a.memory.attempt.Pending()
	return !attempts && !a.pod.sentMetadata().Equal(a.wantedPodMetadata())
}

// relabelled applies a kept Pod with the wanted labels and annotations. After a refusal, the Pod is kept until the next
// try.
func (a assessment) relabelled(kept protocol.Resource) protocol.Resource {
	if !a.relabels() || a.Obstacle(chroma.RolePod) != protocol.None {
		return kept
	}
	pod, wanted := &unstructured.Unstructured{Object: kept.Kept}, a.wantedPodMetadata()
	ownLabels, ownAnnotations := pod.GetLabels(), pod.GetAnnotations()
	maps.DeleteFunc(ownLabels, func(key, _ string) bool { return !chroma.ReservedLabel(key) })
	maps.DeleteFunc(ownAnnotations, func(key, _ string) bool { return !chroma.ReservedAnnotation(key) })
	pod.SetLabels(labels.Merge(wanted.LabelSet(), labels.Merge(ownLabels, a.Labels)))
	pod.SetAnnotations(labels.Merge(wanted.Annotations, ownAnnotations))
	return protocol.Resource{Role: chroma.RolePod, Policy: protocol.Apply, Manifest: pod.Object, Ready: kept.Ready}
}

// metadataSeparator follows the hash of the Pod in its content.
const metadataSeparator = "+"

// podContent identifies what the user wants of the Pod. After a refusal, other labels are tried at once.
func (a assessment) podContent() string {
	metadata := a.blueprint.spec.PodMetadata.OrEmpty()
	if a.pod != nil {
		metadata = a.chroma.Spec.PodMetadata.OrEmpty()
	}
	if metadata.IsEmpty() {
		return a.userHash()
	}
	return a.userHash() + metadataSeparator + protocol.Hash(metadata)
}

// metadataFinding says which object lacks the user's labels or annotations, because the API server refuses them.
func (a assessment) metadataFinding() finding.Finding {
	if refusal, refused := a.Refusal(chroma.RolePod); refused && a.relabels() {
		return refusal.Finding(finding.MetadataRefused, a.Owner).On("Pod", a.pod.GetName())
	}
	return a.volume.MetadataFinding()
}
