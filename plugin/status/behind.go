package status

import (
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// Behind tells whether Crossplane has not reconciled the latest change of the spec or of our annotations.
func Behind(v *live.View) bool {
	if v.XR == nil || v.PendingRestore() != nil {
		return true
	}
	observed, _, _ := unstructured.NestedInt64(v.XR.Object, "status", "observedGeneration")
	return observed < v.XR.GetGeneration() || !copied(v.Object, v.XR) || allowedSince(v) || changeAllowedSince(v) || restartedSince(v)
}

// restartedSince tells whether a user has asked for a restart of a distributed Chroma that the function has not seen.
func restartedSince(v *live.View) bool {
	request := v.Object.GetAnnotations()[chroma.AnnotationRestart]
	return v.Distributed() && request != "" && request != v.Chroma.Status.Restart
}

// changeAllowedSince tells whether a user has allowed a change of a Vald that is still held.
func changeAllowedSince(v *live.View) bool {
	if v.Chroma != nil {
		return false
	}
	held, annotations := live.HeldChanges(live.ValdStatus(v.Object.Object["status"])), v.Object.GetAnnotations()
	disposable := annotations[valdv1.AnnotationDisposableData] == chroma.AnnotationTrue
	return held != "" && (disposable || annotations[valdv1.AnnotationAllowChange] == held)
}

// allowedSince tells whether a user has allowed a downgrade of a distributed Chroma that is still refused. An annotation does
// not change the generation, and the function is not asked about a distributed Chroma.
func allowedSince(v *live.View) bool {
	blocked := live.ConditionOf(v.XR, string(finding.UpgradeBlocked))
	return v.Distributed() && v.Object.GetAnnotations()[chroma.AnnotationAllowDowngrade] == chroma.AnnotationTrue &&
		(blocked.Reason == string(finding.Downgrade) || blocked.Reason == string(finding.PostgresNewer))
}

// copied tells whether Crossplane has copied the spec and our annotations from the claim to the composite.
func copied(claim, composite *unstructured.Unstructured) bool {
	if claim == composite {
		return true
	}
	from, _ := claim.Object["spec"].(map[string]any)
	to, _ := composite.Object["spec"].(map[string]any)
	for _, spec := range []map[string]any{from, to} {
		for field := range spec {
			if !crossplanes(field) && !equality.Semantic.DeepEqual(from[field], to[field]) {
				return false
			}
		}
	}
	annotations := composite.GetAnnotations()
	for key, value := range claim.GetAnnotations() {
		if strings.HasPrefix(key, chroma.Group+"/") && annotations[key] != value {
			return false
		}
	}
	return true
}

// crossplanes own fields of a claim or of a composite.
func crossplanes(field string) bool {
	switch field {
	case "claimRef", "resourceRef", "resourceRefs", "compositionRef", "compositionSelector", "compositionRevisionRef", "compositionRevisionSelector",
		"compositionUpdatePolicy", "compositeDeletePolicy", "environmentConfigRefs", "publishConnectionDetailsTo", "writeConnectionSecretToRef":
		return true
	}
	return false
}
