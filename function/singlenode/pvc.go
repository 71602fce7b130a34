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
func (a assessment) pvcObject(d decision) protocol.Resource {
	out := protocol.Resource{Ready: a.volume.state == volumeUsable}
	var pvc objects.PVC
	switch {
	case a.volume.state == volumeAbsent && a.pod == nil: // A Pod would run on a PVC without a record.
		pvc = a.newPVC()
	case a.volume.state == volumeUsable:
		pvc = a.knownPVC(d.size.send)
	case a.volume.state == volumeTaken && a.Obstacle(chroma.RolePVC) == protocol.None:
		out.Policy = protocol.Delete // An Object that asks for a new PVC would take over the one of others.
		return out
	default:
		return out
	}
	reconcileRequest := protocol.ReconcileRequest(a.Observed[chroma.RolePVC], a.pvc, a.pvcDiffers(d.size))
	out.Policy, out.Manifest = protocol.Apply, objects.PVCObject(pvc, a.settings.PVCs.ProviderConfig, reconcileRequest)
	return out
}

// newPVC as the spec asks for. Its creation mark says that it is empty.
func (a assessment) newPVC() objects.PVC {
	out := objects.PVC{
		Chroma: a.chroma.GetName(), Namespace: a.chroma.GetNamespace(), Owner: a.pvcOwner(),
		Size:        *a.chroma.Spec.Storage.Size,
		Mark:        string(a.Owner.UID) + "/" + a.chroma.GetCreationTimestamp().UTC().Format(time.RFC3339),
		AccessModes: []corev1.PersistentVolumeAccessMode{a.settings.PVCs.AccessMode},
		Metadata:    a.chroma.Spec.Storage.Metadata.OrEmpty(),
	}
	if class := a.chroma.Spec.Storage.StorageClass; class != "" {
		out.StorageClass = &class
	}
	return out
}

// knownPVC as it is, except for its labels and annotations, its owner and a larger size.
func (a assessment) knownPVC(size resource.Quantity) objects.PVC {
	return objects.PVC{
		Chroma: a.chroma.GetName(), Namespace: a.chroma.GetNamespace(), Owner: a.pvcOwner(), Size: size,
		UID: a.pvc.GetUID(), Mark: a.pvc.GetAnnotations()[chroma.AnnotationCreatedFor],
		StorageClass: a.pvc.Spec.StorageClassName, AccessModes: a.pvc.Spec.AccessModes,
		Metadata: a.chroma.Spec.Storage.Metadata.OrEmpty(), Annotated: a.pvc.GetAnnotations(),
	}
}

// pvcOwner makes Kubernetes delete the PVC with the Chroma. It follows one reconciliation after the status says Delete:
// the admission policy that protects a PVC right after a change to Retain reads the status.
func (a assessment) pvcOwner() *protocol.Owner {
	if a.chroma.Spec.PVCDeletionPolicy != chroma.PVCDelete || a.memory.pvc.deletionPolicy != chroma.PVCDelete ||
		a.Owner.UID == "" {
		return nil
	}
	return &a.Owner
}

// pvcDiffers says whether the PVC differs from what its manifest should change.
func (a assessment) pvcDiffers(plan sizePlan) bool {
	if a.volume.state != volumeUsable || a.record.Newer() {
		return false
	}
	want := a.knownPVC(plan.send)
	if !contains(a.pvc.GetLabels(), want.Labels()) || !contains(a.pvc.GetAnnotations(), want.Annotations()) {
		return true
	}
	size := a.pvc.Spec.Resources.Requests[corev1.ResourceStorage]
	return a.owns(a.pvc) != (want.Owner != nil) || size.Cmp(want.Size) != 0
}

// deletionPolicy in effect: Delete as long as the PVC or its manifest has this Chroma as an owner, and already when the
// next reconciliation sets it.
func (a assessment) deletionPolicy() chroma.PVCDeletionPolicy {
	if a.chroma.Spec.PVCDeletionPolicy == chroma.PVCDelete || a.pvc != nil && a.owns(a.pvc) || a.writers.sendOwner {
		return chroma.PVCDelete
	}
	return chroma.PVCRetain
}
