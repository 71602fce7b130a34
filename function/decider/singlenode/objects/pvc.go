package objects

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// A PVC as its manifest describes it.
type PVC struct {
	// Chroma is the name of the Chroma.
	Chroma, Namespace string
	// UID of an existing PVC. With it the provider cannot create a new, empty PVC in its place.
	UID types.UID
	// ClearUID sends an empty UID. Leaving the field out does not remove it if another manager has set it too.
	ClearUID bool
	// ObserveOnly keeps the provider from creating the PVC.
	ObserveOnly bool
	// Mark says that this function created the PVC, so that it was empty. See chroma.AnnotationCreatedFor.
	Mark string
	// Closed is the value of chroma.AnnotationClosedByDefault.
	Closed bool
	// Owner under the policy Delete: Kubernetes deletes the PVC with it. Nil: the PVC stays.
	Owner *protocol.Owner
	// Metadata that the user adds.
	Metadata chroma.Metadata
	// Annotated are the annotations that an existing PVC has.
	Annotated map[string]string

	Size resource.Quantity
	// StorageClass, nil for the default one.
	StorageClass *string
	AccessModes  []corev1.PersistentVolumeAccessMode
}

// PVCObject writes the PVC through provider-kubernetes. Crossplane would delete a PVC that it composes directly
// together with the composite. The name of the Object is also its field manager.
func PVCObject(name string, pvc PVC, config settings.ProviderConfig, reconcileRequest string) map[string]any {
	return object(name, pvc, pvc.manifest(), config, reconcileRequest)
}

// Labels in the manifest.
func (pvc PVC) Labels() map[string]string {
	return labels.Merge(pvc.Metadata.LabelSet(), PVCLabels(pvc.Chroma))
}

// Annotations in the manifest.
func (pvc PVC) Annotations() map[string]string {
	annotations := labels.Merge(pvc.Metadata.Annotations, argoProtection(pvc.Annotated))
	if pvc.Mark != "" {
		annotations[chroma.AnnotationCreatedFor] = pvc.Mark
	}
	if pvc.Closed {
		annotations[chroma.AnnotationClosedByDefault] = chroma.AnnotationTrue
	}
	return annotations
}

func (pvc PVC) manifest() *applycorev1.PersistentVolumeClaimApplyConfiguration {
	manifest := applycorev1.PersistentVolumeClaim(chroma.PVCName(pvc.Chroma), pvc.Namespace).
		WithLabels(pvc.Labels()).
		WithAnnotations(pvc.Annotations()).
		WithSpec(applycorev1.PersistentVolumeClaimSpec().
			WithAccessModes(pvc.AccessModes...).
			WithResources(applycorev1.VolumeResourceRequirements().
				WithRequests(corev1.ResourceList{corev1.ResourceStorage: pvc.Size})))
	manifest.Spec.StorageClassName = pvc.StorageClass
	if pvc.UID != "" || pvc.ClearUID {
		manifest.WithUID(pvc.UID)
	}
	if owner := pvc.Owner; owner != nil {
		manifest.WithOwnerReferences(applymetav1.OwnerReference().
			WithAPIVersion(owner.APIVersion).WithKind(owner.Kind).WithName(owner.Name).WithUID(owner.UID))
	}
	return manifest
}

// RecordObject writes the version record to the PVC. It is an Object of its own: when the API server refuses a
// manifest, for a smaller size for instance, it refuses the annotations too.
func RecordObject(
	of PVC,
	uid types.UID,
	record map[string]string,
	config settings.ProviderConfig,
	reconcileRequest string,
) map[string]any {
	manifest := applycorev1.PersistentVolumeClaim(chroma.PVCName(of.Chroma), of.Namespace).WithUID(uid).
		WithAnnotations(record)
	return object(chroma.LedgerObjectName(of.Chroma), of, manifest, config, reconcileRequest)
}

// object never has the policy Delete: a deleted Object, a changed Composition or a removed step must not delete the
// data.
func object(
	name string, of PVC,
	manifest *applycorev1.PersistentVolumeClaimApplyConfiguration,
	config settings.ProviderConfig,
	reconcileRequest string,
) map[string]any {
	policies := []string{"Observe", "Create", "Update"}
	if of.ObserveOnly {
		policies = []string{"Observe"}
	}
	return protocol.Object{
		Name: name, Namespace: of.Namespace, Labels: workload.Labels(of.Chroma), Manifest: manifest,
		Policies: policies, Config: config, ReconcileRequest: reconcileRequest,
	}.Resource()
}
