package singlenode

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/growth"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
)

// currentVolume finds the PVC with the data. The spec must be valid.
func (w world) currentVolume() pvc.Volume {
	acceptances := []string{w.chroma.GetAnnotations()[chroma.AnnotationAcceptPVC]}
	loss := w.restore.Loss()
	if loss.PVC != "" { // A restore gives up a lost PVC, as the annotation accept-pvc does.
		acceptances = append(acceptances, chroma.AcceptNewPVCPrefix+string(loss.PVC))
	}
	return pvc.Find(pvc.Input{
		Owner: w.Owner, Desired: w.desiredPVC(), Observed: w.pvc, Writers: w.writers,
		Provider: w.settings.PVCs.ProviderConfig, Remembered: w.memory.pvc, Acceptances: acceptances,
		Replacing: loss.Declared,
	})
}

// desiredPVC returns the PVC that the spec asks for.
func (w world) desiredPVC() objects.PVC {
	storage := w.chroma.Spec.Storage
	desired := objects.PVC{
		Chroma: w.chroma.GetName(), Namespace: w.chroma.GetNamespace(),
		Size:        *storage.Size,
		Mark:        string(w.Owner.UID) + "/" + w.chroma.GetCreationTimestamp().UTC().Format(time.RFC3339),
		AccessModes: []corev1.PersistentVolumeAccessMode{w.settings.PVCs.AccessMode},
		Metadata:    storage.Metadata.OrEmpty(),
		Closed:      !w.network.OpenByDefault,
	}
	if size := w.storage().Desired(); size != storage.Size.Value() {
		desired.Size = *growth.Quantity(size)
	}
	if storage.StorageClass != "" {
		desired.StorageClass = &storage.StorageClass
	}
	// The owner follows one reconciliation after the status says Delete, because the admission policy that protects a PVC
	// right after a change to Retain reads the status.
	if w.chroma.Spec.PVCDeletionPolicy == chroma.PVCDelete && w.memory.pvc.DeletionPolicy == chroma.PVCDelete &&
		w.Owner.UID != "" {
		desired.Owner = new(w.Owner)
	}
	return desired
}

func (w world) readWriters() pvc.Writers {
	namedRecord := w.composedOrNamed(nil, chroma.RoleLedger)
	return pvc.ReadWriters(w.Owner, w.chroma.GetName(), w.Observed, w.answers[askPVC].Object(), namedRecord)
}
