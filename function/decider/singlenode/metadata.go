package singlenode

import (
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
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

// A podMetadata says what changes in the labels and annotations of the existing Pod.
type podMetadata struct {
	// relabels says that the user wants other labels or annotations. After a refusal, they are held until the next try.
	relabels, isHeld bool
	wanted           chroma.Metadata
	// ownLabels are those of each composed resource.
	ownLabels map[string]string
	// needsData says that the Pod is to have the annotation needs-data.
	needsData bool
}

// podMetadata changes nothing during an attempt: a refused write of the Pod counts as proof that its version has never started.
func (d decision) podMetadata() podMetadata {
	if d.pod == nil || d.pod.GetDeletionTimestamp() != nil || d.versions.Record.Newer() ||
		d.versions.Record.Attempt.Pending() || d.memory.attempt.Pending() {
		return podMetadata{}
	}
	wanted := d.wantedPodMetadata()
	return podMetadata{
		relabels: !d.pod.sentMetadata().Equal(wanted), isHeld: d.Obstacle(chroma.RolePod) != protocol.None,
		wanted: wanted, ownLabels: d.Labels, needsData: objects.ReadsNeedsData(d.pod.Pod) && d.needsData(),
	}
}

// update a kept Pod. With other labels or annotations of the user, it is applied instead.
func (m podMetadata) update(kept protocol.Resource) protocol.Resource {
	pod := &unstructured.Unstructured{Object: kept.Kept}
	if m.needsData {
		pod.SetAnnotations(labels.Merge(pod.GetAnnotations(), labels.Set{chroma.AnnotationNeedsData: chroma.AnnotationTrue}))
	}
	if !m.relabels || m.isHeld {
		return kept
	}
	ownLabels, ownAnnotations := pod.GetLabels(), pod.GetAnnotations()
	maps.DeleteFunc(ownLabels, func(key, _ string) bool { return !chroma.ReservedLabel(key) })
	maps.DeleteFunc(ownAnnotations, func(key, _ string) bool { return !chroma.ReservedAnnotation(key) })
	pod.SetLabels(labels.Merge(m.wanted.LabelSet(), labels.Merge(ownLabels, m.ownLabels)))
	pod.SetAnnotations(labels.Merge(m.wanted.Annotations, ownAnnotations))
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
func (d decision) metadataFinding() finding.Finding {
	if refusal, refused := d.Refusal(chroma.RolePod); refused && d.podMetadata().relabels {
		return refusal.Finding(finding.MetadataRefused, d.Owner).On("Pod", d.pod.GetName())
	}
	return d.volume.MetadataFinding()
}
