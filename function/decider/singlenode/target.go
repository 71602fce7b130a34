package singlenode

import (
	"cmp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// A source says where the next Pod comes from.
type source int

const (
	// fromSpec: the user's spec with its image.
	fromSpec source = iota
	// fromRecoveryImage: the user's spec with the recovery image, because the function refuses the image of the spec.
	fromRecoveryImage
	// fromLastReady: the last spec that was ready, because the API server refuses the Pod of the user's spec.
	fromLastReady
)

// A target is what starts if there is no Pod. Nothing starts unless its image is allowed.
type target struct {
	versioning.Candidate

	source source
	// refusedSpec is the refusal of the user's spec by the API server, for the status. Without attempts there is none.
	refusedSpec chroma.Retry
}

// A blueprint is a spec that a Pod can be built from.
type blueprint struct {
	spec *chroma.ChromaSpec
	// allowances for another version.
	allowances compatibility.Overrides
}

// refusalsOfSpec is the number of refusals before the server starts with the last spec that was ready. The first
// refusal can be temporary: the quota still counts the old Pod, or a webhook restarts.
const refusalsOfSpec = 2

// choose what to start, given the assessment of the user's spec. It returns the assessment of the chosen blueprint,
// with its target.
//
// The function tries a new spec at once. It tries a refused spec again when the Pod of the last ready spec is lost.
func choose(ofSpec assessment) (assessment, error) {
	ofSpec.target = ofSpec.desiredOrRecovery()
	stored, fallsBack := ofSpec.storedRefusalOfSpec()
	refusal, refusedOften := ofSpec.repeatedRefusalOfPod()
	invalid := !ofSpec.invalidPod.None() && (ofSpec.pod == nil || protocol.Ended(ofSpec.pod.Pod)) // A running Pod stays.
	if !fallsBack && !refusedOften && !invalid {
		return ofSpec, nil
	}
	earlier, differs := ofSpec.lastReadyBlueprint(fallsBack)
	if !differs {
		return ofSpec, nil
	}
	last, err := ofSpec.assess(earlier)
	if err != nil {
		return assessment{}, err
	}
	last.target = target{Candidate: last.desiredOrRecovery().Candidate, source: fromLastReady}
	switch {
	case invalid && last.target.Allowed():
		return last, nil
	case !fallsBack:
		return ofSpec.withRefusedSpec(refusal.Retry), nil // The next reconciliation sees it in the status, and falls back.
	case ofSpec.endsFallback(stored):
		return ofSpec, nil
	case ofSpec.pod != nil:
		stored.Tried = true
		return last.withRefusedSpec(stored), nil
	case last.target.Allowed():
		return last.withRefusedSpec(stored), nil
	case ofSpec.target.Allowed(): // The last ready image cannot read the data, of a restored volume for example.
		return ofSpec.withRefusedSpec(stored), nil
	}
	return ofSpec, nil // The user first has to allow the image.
}

func (a assessment) desiredOrRecovery() target {
	if !a.versions.Desired.Allowed() && a.versions.Recovery.Allowed() {
		return target{Candidate: a.versions.Recovery, source: fromRecoveryImage}
	}
	return target{Candidate: a.versions.Desired, source: fromSpec}
}

func (a assessment) withRefusedSpec(refusal chroma.Retry) assessment {
	a.target.refusedSpec = refusal
	return a
}

// storedRefusalOfSpec in the status, if it is about this spec. Beside a Pod, other labels are no other spec, because
// they restart nothing.
func (a assessment) storedRefusalOfSpec() (chroma.Retry, bool) {
	stored := a.memory.refusals.spec
	hash, _, _ := strings.Cut(stored.Refused, metadataSeparator)
	if stored.Refused == a.Content[chroma.RolePod] || a.pod != nil && hash == a.userHash() {
		return stored, true
	}
	return chroma.Retry{}, false
}

// repeatedRefusalOfPod says whether the API server has refused the Pod often enough to give up the spec.
func (a assessment) repeatedRefusalOfPod() (protocol.Refusal, bool) {
	refusal, refused := a.Refusal(chroma.RolePod)
	return refusal, refused && a.pod == nil && refusal.Attempts >= refusalsOfSpec+a.refusalsOfLargerAgent()
}

// endsFallback says whether the Pod of the last ready spec is lost or edited, or the user's spec has got its Pod after
// all.
func (a assessment) endsFallback(stored chroma.Retry) bool {
	if a.pod == nil {
		return stored.Tried
	}
	return a.edit.Manual || a.pod.GetAnnotations()[chroma.AnnotationUserHash] == a.userHash()
}

// lastReadyBlueprint from the status, if it gives another Pod than the user's spec. It has no allowances: the user
// allowed the change to the present spec, not the way back.
func (a assessment) lastReadyBlueprint(fallsBack bool) (blueprint, bool) {
	if a.memory.readySpec.spec == nil {
		return blueprint{}, false
	}
	last := *a.memory.readySpec.spec
	// After a rollback, the recovery image can be older than the image of that spec.
	last.Image = cmp.Or(a.versions.Record.WithoutAttempt().RecoveryImage, last.Image)
	if fallsBack && a.pod != nil { // The Pod has the last ready image. The record can still name the refused one.
		last.Image = cmp.Or(a.pod.sentImage(), last.Image)
	}
	spec := withPodFields(a.chroma.Spec, last)
	return blueprint{
		spec: &spec,
	}, objects.UserHash(&spec, spec.Image) != a.userHash() ||
		!spec.PodMetadata.OrEmpty().Equal(a.chroma.Spec.PodMetadata.OrEmpty())
}

// withPodFields of another spec: the fields that go back when the API server refuses a Pod. All others stay as the user
// wants them, above all spec.access: the last spec that was ready may have left the server open to everyone.
func withPodFields(spec, from chroma.ChromaSpec) chroma.ChromaSpec {
	spec.Image, spec.Product, spec.ImagePullPolicy = from.Image, from.Product, from.ImagePullPolicy
	spec.Resources, spec.Config, spec.Telemetry = from.Resources, from.Config, from.Telemetry
	spec.NodeSelector, spec.Tolerations = from.NodeSelector, from.Tolerations
	spec.PriorityClassName, spec.FastFilters = from.PriorityClassName, from.FastFilters
	spec.Affinity, spec.PodMetadata = from.Affinity, from.PodMetadata
	spec.ServiceAccountName, spec.ImagePullSecrets = from.ServiceAccountName, from.ImagePullSecrets
	if history := from.Storage.HistoryOrDefault(); history != spec.Storage.HistoryOrDefault() {
		storage := ptr.Deref(spec.Storage, chroma.Storage{})
		storage.History = &metav1.Duration{Duration: history}
		spec.Storage = &storage
	}
	return spec
}
