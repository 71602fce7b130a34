package singlenode

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
)

// pvcObject writes the PVC through provider-kubernetes. It also says whether the PVC differs from the manifest.
func (k known) pvcObject(size sizePlan) (resource protocol.Resource, differs bool) {
	out := protocol.Resource{Role: chroma.RolePVC, Ready: k.volume.state == volumeUsable}
	var pvc objects.PVC
	switch {
	case k.record.Newer(), k.volume.state == volumeAbsent && k.pod != nil: // The Pod would run on a PVC without a record.
		return out, false
	case k.volume.state == volumeAbsent:
		pvc = k.newPVC()
	case k.volume.state == volumeUsable:
		pvc = k.knownPVC(size.send)
		differs = k.differs(pvc)
	case k.volume.state == volumeTaken && k.Obstacle(chroma.RolePVC) == protocol.None:
		out.Policy = protocol.Delete // An Object that asks for a new PVC would take over the one of others.
		return out, false
	default:
		return out, false
	}
	reconcileRequest := protocol.ReconcileRequest(k.Observed[chroma.RolePVC], k.pvc, differs)
	out.Policy, out.Manifest = protocol.Apply, objects.PVCObject(pvc, k.settings.PVCs.ProviderConfig, reconcileRequest)
	return out, differs
}

// newPVC as the spec asks for. Its creation mark says that it is empty.
func (k known) newPVC() objects.PVC {
	out := objects.PVC{
		Chroma: k.chroma.GetName(), Namespace: k.chroma.GetNamespace(), Owner: k.pvcOwner(), Size: *k.chroma.Spec.Storage.Size,
		Mark:        string(k.Owner.UID) + "/" + k.chroma.GetCreationTimestamp().UTC().Format(time.RFC3339),
		AccessModes: []corev1.PersistentVolumeAccessMode{k.settings.PVCs.AccessMode},
	}
	if class := k.chroma.Spec.Storage.StorageClass; class != "" {
		out.StorageClass = &class
	}
	return out
}

// knownPVC as it is, except for our labels, its owner and a larger size.
func (k known) knownPVC(size resource.Quantity) objects.PVC {
	return objects.PVC{
		Chroma: k.chroma.GetName(), Namespace: k.chroma.GetNamespace(), Owner: k.pvcOwner(), Size: size,
		UID: k.pvc.GetUID(), Mark: k.pvc.GetAnnotations()[chroma.AnnotationCreatedFor],
		StorageClass: k.pvc.Spec.StorageClassName, AccessModes: k.pvc.Spec.AccessModes,
	}
}

// pvcOwner makes Kubernetes delete the PVC with the Chroma. It follows one reconciliation after the status says Delete: the
// admission policy that protects a PVC right after a change to Retain reads the status.
func (k known) pvcOwner() *protocol.Owner {
	if k.chroma.Spec.PVCDeletionPolicy != chroma.PVCDelete || k.chroma.Status.PVCDeletionPolicy != chroma.PVCDelete || k.Owner.UID == "" {
		return nil
	}
	return &k.Owner
}

// differs says whether the PVC differs from what its manifest should change.
func (k known) differs(want objects.PVC) bool {
	for key, value := range objects.PVCLabels(want.Chroma) {
		if k.pvc.GetLabels()[key] != value {
			return true
		}
	}
	size := k.pvc.Spec.Resources.Requests[corev1.ResourceStorage]
	return k.owns(k.pvc) != (want.Owner != nil) || size.Cmp(want.Size) != 0
}

// deletionPolicy in effect: Delete as long as the PVC or its manifest has this Chroma as an owner, and already when the
// next reconciliation sets it.
func (k known) deletionPolicy() chroma.PVCDeletionPolicy {
	sent := slices.ContainsFunc([]string{chroma.RolePVC, chroma.FormerRolePVC}, func(role string) bool {
		return k.Observed[role] != nil && k.owns(protocol.Manifest(k.Observed[role]))
	})
	if k.chroma.Spec.PVCDeletionPolicy == chroma.PVCDelete || k.pvc != nil && k.owns(k.pvc) || sent {
		return chroma.PVCDelete
	}
	return chroma.PVCRetain
}
