package pvc

import (
	"strings"

	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// withReplacement gives up the known PVC if a user has accepted another one, or if a copy has taken its place.
func (v Volume) withReplacement() Volume {
	// An old acceptance stays on the Chroma, and must not hide a new one.
	for _, value := range v.in.Acceptances {
		if uid, applies := v.accept(value); applies {
			v.UID, v.accepted, v.Renewed = uid, value, true
			break
		}
	}
	if v.isCopyOf(v.UID) {
		v.UID, v.Renewed = v.in.Observed.GetUID(), true
	}
	return v
}

// accept returns the PVC that replaces the lost one, if an acceptance applies. An empty UID asks for a new PVC.
func (v Volume) accept(value string) (uid types.UID, applies bool) {
	switch {
	case value == "", value == v.accepted, v.UID == "":
		return "", false
	case v.hasOtherThan(v.UID) && value == string(v.in.Observed.GetUID()):
		return v.in.Observed.GetUID(), true
	case value == chroma.AcceptNewPVCPrefix+string(v.UID):
		return v.acceptNew()
	}
	return "", false
}

// acceptNew applies an acceptance that gives up the known PVC for an empty one.
func (v Volume) acceptNew() (uid types.UID, applies bool) {
	// A restored older status names an earlier PVC. The one in the Objects is lost as well and needs an annotation of its
	// own, unless it was given up already and its Object is not up to date.
	givenUp := types.UID(strings.TrimPrefix(v.accepted, chroma.AcceptNewPVCPrefix))
	if later := v.in.Writers.writtenUID(v.UID, givenUp); later != "" {
		return later, true
	}
	if v.in.Observed == nil {
		return "", true
	}
	// A new PVC of ours exists when a reconciliation gave up the old one but ended before it wrote the status.
	return "", v.in.Observed.GetUID() != v.UID && v.createdEmpty()
}

// isCopyOf says whether the observed PVC is a copy of the lost one, from a backup for example. A copy has the version
// record of the lost PVC.
func (v Volume) isCopyOf(lost types.UID) bool {
	if lost == "" || !v.hasOtherThan(lost) || !v.adoptable() {
		return false
	}
	return strings.HasPrefix(v.in.Observed.GetAnnotations()[chroma.AnnotationDataRecord], string(lost)+"/")
}

// hasOtherThan says whether a PVC with another UID has the name, and is not being deleted.
func (v Volume) hasOtherThan(uid types.UID) bool {
	return v.in.Observed != nil && v.in.Observed.GetUID() != uid && v.in.Observed.GetDeletionTimestamp() == nil
}
