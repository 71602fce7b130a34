package pvc

import (
	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Object writes the PVC through provider-kubernetes.
func (v Volume) Object(size resource.Quantity, hasPod bool, obstacle protocol.Obstacle) protocol.Resource {
	out := protocol.Resource{Role: chroma.RolePVC, Ready: v.State == Usable}
	var pvc objects.PVC
	switch {
	case v.State == Absent && !hasPod: // A Pod would run on a PVC without a record.
		// The fields of an earlier composite's field manager stay in an adopted Object. The function can overwrite the UID,
		// but not the owner, for which Kubernetes would delete each new PVC.
		sent := protocol.Manifest(v.in.Writers.current.pvc)
		if sent.GetUID() == "" && v.in.Owner.Succeeds(sent) {
			return protocol.Resource{Role: chroma.RolePVC, Policy: protocol.Delete}
		}
		pvc = v.in.Desired
		pvc.ClearUID, pvc.ObserveOnly = sent.GetUID() != "", v.in.Owner.Succeeds(sent)
	case v.State == Usable:
		pvc = v.knownPVC(size)
	case v.State == Taken && obstacle == protocol.None:
		out.Policy = protocol.Delete // An Object that asks for a new PVC would take over the one of others.
		return out
	default:
		return out
	}
	request := protocol.ReconcileRequest(v.in.Writers.current.pvc, v.in.Observed, v.Differs(size))
	out.Policy = protocol.Apply
	out.Manifest = objects.PVCObject(chroma.PVCObjectName(pvc.Chroma), pvc, v.in.Provider, request)
	return out
}

// knownPVC returns the observed PVC with the desired labels, annotations and owner, and with a size.
func (v Volume) knownPVC(size resource.Quantity) objects.PVC {
	known, observed := v.in.Desired, v.in.Observed
	known.UID, known.Size = observed.GetUID(), size
	known.Annotated, known.Mark = observed.GetAnnotations(), observed.GetAnnotations()[chroma.AnnotationCreatedFor]
	known.StorageClass, known.AccessModes = observed.Spec.StorageClassName, observed.Spec.AccessModes
	return known
}

// Differs says whether the PVC differs from what its manifest should change.
func (v Volume) Differs(size resource.Quantity) bool {
	if v.State != Usable {
		return false
	}
	desired, observed := v.knownPVC(size), v.in.Observed
	if !contains(observed.GetLabels(), desired.Labels()) || !contains(observed.GetAnnotations(), desired.Annotations()) {
		return true
	}
	ownerDiffers := owns(v.in.Owner, observed) != (desired.Owner != nil)
	return ownerDiffers || size.Cmp(*observed.Spec.Resources.Requests.Storage()) != 0
}

// deletionPolicy in effect: Delete as long as the PVC or its manifest has this Chroma as an owner, and already when the
// next reconciliation sets it.
func (v Volume) deletionPolicy(desired chroma.PVCDeletionPolicy) chroma.PVCDeletionPolicy {
	owned := v.in.Observed != nil && owns(v.in.Owner, v.in.Observed)
	if desired == chroma.PVCDelete || owned || v.in.Writers.sendOwner(v.in.Owner) {
		return chroma.PVCDelete
	}
	return chroma.PVCRetain
}

// MetadataFinding says that the PVC lacks the user's labels or annotations, because the API server refuses them.
func (v Volume) MetadataFinding() finding.Finding {
	trouble := protocol.Trouble(v.in.Writers.current.pvc)
	if v.State != Usable || trouble == "" {
		return finding.Finding{}
	}
	observed, desired := v.in.Observed, v.in.Desired.Metadata
	if contains(observed.GetLabels(), desired.LabelSet()) && contains(observed.GetAnnotations(), desired.Annotations) {
		return finding.Finding{}
	}
	return finding.Finding{Reason: finding.MetadataRefused, Detail: trouble}.On(kind, observed.GetName())
}

// contains says whether labels or annotations have all entries of a part.
func contains(all, part map[string]string) bool {
	for key, wanted := range part {
		if value, exists := all[key]; !exists || value != wanted {
			return false
		}
	}
	return true
}
