package singlenode

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// A volumeState says whether the PVC <name>-1 can be used. No other PVC is ever used.
type volumeState int

const (
	// volumeAbsent: the PVC never existed, or a user has accepted its loss. It is created.
	volumeAbsent volumeState = iota
	// volumeUsable: the PVC is the known one, or may be adopted.
	volumeUsable
	// volumeDeleting: the known PVC is being deleted, and only the running Pod keeps it.
	volumeDeleting
	// volumeLost: the known PVC is gone, or another one has its name.
	volumeLost
	// volumeTaken: the PVC belongs to others.
	volumeTaken
)

// providerManager begins the field managers of provider-kubernetes. The name of the Object follows.
const providerManager = "provider-kubernetes/"

// pvcWriters are the Objects that write the PVC, and what their field managers show.
type pvcWriters struct {
	// pvc and record are nil while they do not exist.
	pvc, record *unstructured.Unstructured
	// current is the PVC's Object unless an earlier release wrote it.
	current *unstructured.Unstructured
	// lastRecord can also be the Object that a deleted Chroma has left.
	lastRecord *unstructured.Unstructured
	// createdByOthers says that provider-kubernetes has not set the access modes. Only the creator of a PVC can.
	createdByOthers bool
	// sendOwner says that a manifest has this Chroma as an owner of the PVC.
	sendOwner bool
	// hasStrayOwner says that a manager other than today's Object keeps this Chroma as an owner.
	hasStrayOwner bool
	// sizedByOthers says that a user or another tool has set the size. They stay its managers while our manifest repeats
	// the size.
	sizedByOthers bool
}

// A volumeInput has all that the decisions about the PVC read.
type volumeInput struct {
	owner protocol.Owner
	// desired is the PVC that the spec asks for, and pvc is the observed one or nil.
	desired    objects.PVC
	pvc        *corev1.PersistentVolumeClaim
	writers    pvcWriters
	provider   settings.ProviderConfig
	remembered rememberedPVC
}

// A volume says which PVC has the data, and whether a server can use it.
type volume struct {
	volumeInput

	state volumeState
	// pinned is the UID of the only PVC that may be used. Empty: none was seen yet.
	pinned types.UID
	// accepted is the last value of the annotation accept-pvc that took effect.
	accepted string
	// renewed: this reconciliation gives up the old PVC, and its version record.
	renewed bool
}

// findVolume applies the first acceptance that takes effect. An old one stays on the Chroma, and must not hide a new
// one.
func findVolume(in volumeInput, acceptances ...string) volume {
	v := volume{volumeInput: in, pinned: in.knownUID(), accepted: in.remembered.accepted}
	for _, value := range acceptances {
		if uid, applies := v.accept(value); applies {
			v.pinned, v.accepted, v.renewed = uid, value, true
			break
		}
	}
	if v.restored(v.pinned) {
		v.pinned, v.renewed = v.pvc.GetUID(), true
	}
	switch {
	case v.pvc == nil && v.pinned == "":
		v.state = volumeAbsent
	case v.pvc == nil, v.pinned != "" && v.pinned != v.pvc.GetUID():
		v.state = volumeLost
	case v.pvc.GetDeletionTimestamp() != nil:
		v.state = volumeDeleting
	case v.pinned == "" && !v.adoptable():
		v.state = volumeTaken
	default:
		v.state, v.pinned = volumeUsable, v.pvc.GetUID()
	}
	return v
}

// knownUID is the UID of the PVC in use: from the status, or, when the status was lost, from the Objects that write the
// PVC.
func (in volumeInput) knownUID() types.UID {
	if in.remembered.uid != "" {
		return in.remembered.uid
	}
	uid := in.writers.writtenUID()
	if in.remembered.accepted == chroma.AcceptNewPVCPrefix+string(uid) {
		return "" // The PVC was given up already, and the Object is not up to date.
	}
	return uid
}

// writtenUID is the UID of the PVC in the manifests of our Objects, other than some.
func (w pvcWriters) writtenUID(others ...types.UID) types.UID {
	for _, object := range []*unstructured.Unstructured{w.pvc, w.record} {
		if uid := protocol.Manifest(object).GetUID(); uid != "" && !slices.Contains(others, uid) {
			return uid
		}
	}
	return ""
}

// accept returns the PVC that replaces the lost one, if a value of the annotation accept-pvc applies. An empty UID asks
// for a new PVC.
func (v volume) accept(value string) (uid types.UID, applies bool) {
	if value == "" || value == v.accepted || v.pinned == "" {
		return "", false
	}
	if v.pvc != nil && value == string(v.pvc.GetUID()) && v.pinned != v.pvc.GetUID() &&
		v.pvc.GetDeletionTimestamp() == nil {
		return v.pvc.GetUID(), true
	}
	lost, empty := strings.CutPrefix(value, chroma.AcceptNewPVCPrefix)
	if !empty || lost != string(v.pinned) {
		return "", false
	}
	// A restored older status names an earlier PVC. The one in the Objects is lost as well and needs an annotation of its
	// own, unless it was given up already and its Object is not up to date.
	givenUp := types.UID(strings.TrimPrefix(v.accepted, chroma.AcceptNewPVCPrefix))
	if later := v.writers.writtenUID(v.pinned, givenUp); later != "" {
		return later, true
	}
	// A new PVC of ours exists when a reconciliation gave up the old one but ended before it wrote the status.
	return "", v.pvc == nil || v.pvc.GetUID() != v.pinned && v.createdEmpty()
}

// restored says whether the PVC is a copy of the lost one, from a backup for example: it has the version record of the
// lost one.
func (v volume) restored(lost types.UID) bool {
	return lost != "" && v.pvc != nil && v.pvc.GetUID() != lost && v.pvc.GetDeletionTimestamp() == nil && v.adoptable() &&
		strings.HasPrefix(v.pvc.GetAnnotations()[chroma.AnnotationDataRecord], string(lost)+"/")
}

// adoptable says whether a PVC that is not pinned may be used: this Chroma owns it, or a Chroma of this name retained
// it, or a user handed it over with labels. A PVC with another owner is deleted together with that owner.
func (v volume) adoptable() bool {
	labels := v.pvc.GetLabels()
	return owns(v.owner, v.pvc) || len(v.pvc.GetOwnerReferences()) == 0 &&
		labels[chroma.LabelChroma] == v.desired.Chroma && labels[chroma.LabelManagedBy] == chroma.ManagedByOperator
}

// createdEmpty says whether this function created the PVC, so that it was empty. A manifest with the creation mark can
// also reach a PVC that existed before: that one is older than the mark, or others created it.
func (v volume) createdEmpty() bool {
	_, at, _ := strings.Cut(v.pvc.GetAnnotations()[chroma.AnnotationCreatedFor], "/")
	since, err := time.Parse(time.RFC3339, at)
	return err == nil && !v.pvc.GetCreationTimestamp().Time.Before(since) && !v.writers.createdByOthers
}

// owns says whether Kubernetes deletes an object together with a Chroma.
func owns(composite protocol.Owner, object metav1.Object) bool {
	return slices.ContainsFunc(
		object.GetOwnerReferences(),
		func(owner metav1.OwnerReference) bool { return owner.UID == composite.UID },
	)
}

// obstacle says why no server can start on the volume.
func (v volume) obstacle() finding.Finding {
	switch v.state {
	case volumeAbsent:
		if trouble := protocol.Trouble(v.writers.current); trouble != "" {
			return finding.Finding{Reason: finding.PVCRefused, Detail: trouble}
		}
		return finding.New(finding.PVCPending, nil)
	case volumeDeleting:
		return finding.New(finding.PVCTerminating, nil)
	case volumeTaken:
		fix := "free-pvc"
		if len(v.pvc.GetOwnerReferences()) > 0 {
			fix = "owned-pvc"
		}
		return finding.New(finding.NameConflict, finding.Facts{fix: v.pvc.GetName()}).On(kindPVC, v.pvc.GetName())
	case volumeLost, volumeUsable:
	}
	fact := "missing-pvc"
	if v.pvc != nil {
		fact = "found-pvc"
	}
	return finding.New(
		finding.PVCLost,
		finding.Facts{"uid": string(v.pinned), fact: chroma.PVCName(v.desired.Chroma)},
	)
}

// neverBound says whether a PVC never had a volume, so that it never held data. The phase Lost comes after Bound.
func neverBound(pvc *corev1.PersistentVolumeClaim) bool {
	return pvc.Spec.VolumeName == "" && pvc.Status.Phase != corev1.ClaimBound && pvc.Status.Phase != corev1.ClaimLost
}
