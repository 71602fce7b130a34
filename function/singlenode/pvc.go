package singlenode

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
)

// pvcObject writes the PVC through provider-kubernetes.
func (v volume) pvcObject(size resource.Quantity, hasPod bool, obstacle protocol.Obstacle) protocol.Resource {
	out := protocol.Resource{Role: chroma.RolePVC, Ready: v.state == volumeUsable}
	var pvc objects.PVC
	switch {
	case v.state == volumeAbsent && !hasPod: // A Pod would run on a PVC without a record.
		// The fields of an earlier composite's field manager stay in an adopted Object. The function can overwrite the UID,
		// but not the owner, for which Kubernetes would delete each new PVC.
		sent := protocol.Manifest(v.writers.current)
		if sent.GetUID() == "" && v.owner.Succeeds(sent) {
			return protocol.Resource{Role: chroma.RolePVC, Policy: protocol.Delete}
		}
		pvc = v.desired
		pvc.ClearUID, pvc.ObserveOnly = sent.GetUID() != "", v.owner.Succeeds(sent)
	case v.state == volumeUsable:
		pvc = v.knownPVC(size)
	case v.state == volumeTaken && obstacle == protocol.None:
		out.Policy = protocol.Delete // An Object that asks for a new PVC would take over the one of others.
		return out
	default:
		return out
	}
	request := protocol.ReconcileRequest(v.writers.current, v.pvc, v.differs(size))
	out.Policy = protocol.Apply
	out.Manifest = objects.PVCObject(chroma.PVCObjectName(pvc.Chroma), pvc, v.provider, request)
	return out
}

// volumeInput selects what the volume needs. The spec must be valid.
func (w world) volumeInput() volumeInput {
	storage := w.chroma.Spec.Storage
	desired := objects.PVC{
		Chroma: w.chroma.GetName(), Namespace: w.chroma.GetNamespace(),
		Size:        *storage.Size,
		Mark:        string(w.Owner.UID) + "/" + w.chroma.GetCreationTimestamp().UTC().Format(time.RFC3339),
		AccessModes: []corev1.PersistentVolumeAccessMode{w.settings.PVCs.AccessMode},
		Metadata:    storage.Metadata.OrEmpty(),
	}
	if storage.StorageClass != "" {
		desired.StorageClass = &storage.StorageClass
	}
	// The owner follows one reconciliation after the status says Delete, because the admission policy that protects a PVC
	// right after a change to Retain reads the status.
	if w.chroma.Spec.PVCDeletionPolicy == chroma.PVCDelete && w.memory.pvc.deletionPolicy == chroma.PVCDelete &&
		w.Owner.UID != "" {
		desired.Owner = new(w.Owner)
	}
	return volumeInput{
		owner: w.Owner, desired: desired, pvc: w.pvc, writers: w.writers, provider: w.settings.PVCs.ProviderConfig,
		remembered: w.memory.pvc,
	}
}

// knownPVC returns the observed PVC with the desired labels, annotations and owner, and with a size.
func (v volume) knownPVC(size resource.Quantity) objects.PVC {
	known := v.desired
	known.UID, known.Size = v.pvc.GetUID(), size
	known.Annotated, known.Mark = v.pvc.GetAnnotations(), v.pvc.GetAnnotations()[chroma.AnnotationCreatedFor]
	known.StorageClass, known.AccessModes = v.pvc.Spec.StorageClassName, v.pvc.Spec.AccessModes
	return known
}

// differs says whether the PVC differs from what its manifest should change.
func (v volume) differs(size resource.Quantity) bool {
	if v.state != volumeUsable {
		return false
	}
	desired := v.knownPVC(size)
	if !contains(v.pvc.GetLabels(), desired.Labels()) || !contains(v.pvc.GetAnnotations(), desired.Annotations()) {
		return true
	}
	return owns(v.owner, v.pvc) != (desired.Owner != nil) || size.Cmp(*v.pvc.Spec.Resources.Requests.Storage()) != 0
}

// deletionPolicy in effect: Delete as long as the PVC or its manifest has this Chroma as an owner, and already when the
// next reconciliation sets it.
func (v volume) deletionPolicy(desired chroma.PVCDeletionPolicy) chroma.PVCDeletionPolicy {
	if desired == chroma.PVCDelete || v.pvc != nil && owns(v.owner, v.pvc) || v.writers.sendOwner {
		return chroma.PVCDelete
	}
	return chroma.PVCRetain
}
