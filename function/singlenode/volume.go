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
	"github.com/function-chroma/function-chroma/function/previous"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A volumeState says whether the PVC <name>-1 can be used. No other PVC is ever used.
type volumeState int

const (
	// volumeAbsent: the PVC never existed. It is created.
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
	// sendOwner says that a manifest has this Chroma as an owner of the PVC.
	sendOwner bool
	// hasStrayOwner says that a manager other than today's Object keeps this Chroma as an owner.
	hasStrayOwner bool
	// sizedByOthers says that a user or another tool has set the size. They stay its managers while our manifest repeats
	// the size.
	sizedByOthers bool
}

// A volume has the data.
type volume struct {
	state volumeState
	// pinned is the UID of the only PVC that may be used. Empty: none was seen yet.
	pinned types.UID
	// accepted is the last value of the annotation accept-pvc that took effect.
	accepted string
	// renewed: this reconciliation gives up the old PVC, and its version record.
	renewed bool
}

func (w world) findVolume() volume {
	v := w.accept(volume{pinned: w.pinned(), accepted: w.memory.pvc.accepted})
	if w.restored(v.pinned) {
		v.pinned, v.renewed = w.pvc.GetUID(), true
	}
	switch {
	case w.pvc == nil && v.pinned == "":
		v.state = volumeAbsent
	case w.pvc == nil, v.pinned != "" && v.pinned != w.pvc.GetUID():
		v.state = volumeLost
	case w.pvc.GetDeletionTimestamp() != nil:
		v.state = volumeDeleting
	case v.pinned == "" && !w.adoptable():
		v.state = volumeTaken
	default:
		v.state, v.pinned = volumeUsable, w.pvc.GetUID()
	}
	return v
}

// pinned is the UID of the PVC in use: from the status, or, when the status was lost, from the Objects that write the
// PVC.
func (w world) pinned() types.UID {
	if w.memory.pvc.uid != "" {
		return w.memory.pvc.uid
	}
	uid := w.writtenUID()
	if w.memory.pvc.accepted == chroma.AcceptNewPVCPrefix+string(uid) {
		return "" // The PVC was given up already, and the Object is not up to date.
	}
	return uid
}

// writtenUID is the UID of the PVC in the manifests of our Objects, other than some.
func (w world) writtenUID(others ...types.UID) types.UID {
	for _, object := range []*unstructured.Unstructured{w.writers.pvc, w.writers.record} {
		if object == nil {
			continue
		}
		if uid := protocol.Manifest(object).GetUID(); uid != "" && !slices.Contains(others, uid) {
			return uid
		}
	}
	return ""
}

// accept applies the annotation accept-pvc once. With this annotation, a user decides which PVC replaces a lost one. A
// value stays on the Chroma after it took effect, so it must not hide a new value.
func (w world) accept(v volume) volume {
	for _, value := range w.acceptances {
		if accepted := w.acceptValue(v, value); accepted.renewed {
			return accepted
		}
	}
	return v
}

// acceptValue returns the volume unchanged if the value does not apply.
func (w world) acceptValue(v volume, value string) volume {
	if value == "" || value == v.accepted || v.pinned == "" {
		return v
	}
	if w.pvc != nil && value == string(w.pvc.GetUID()) && v.pinned != w.pvc.GetUID() &&
		w.pvc.GetDeletionTimestamp() == nil {
		return volume{pinned: w.pvc.GetUID(), accepted: value, renewed: true}
	}
	lost, empty := strings.CutPrefix(value, chroma.AcceptNewPVCPrefix)
	if !empty || lost != string(v.pinned) {
		return v
	}
	// A restored older status names an earlier PVC. The one in the Objects is lost as well and needs an annotation of its
	// own, unless it was given up already and its Object is not up to date.
	if later := w.writtenUID(v.pinned, types.UID(strings.TrimPrefix(v.accepted, chroma.AcceptNewPVCPrefix))); later != "" {
		return volume{pinned: later, accepted: value, renewed: true}
	}
	// A new PVC of ours exists when a reconciliation gave up the old one but ended before it wrote the status.
	if w.pvc == nil || w.pvc.GetUID() != v.pinned && w.createdEmpty() {
		return volume{accepted: value, renewed: true}
	}
	return v
}

// restored says whether the PVC is a copy of the lost one, from a backup for example: it has the version record of the
// lost one.
func (w world) restored(lost types.UID) bool {
	return lost != "" && w.pvc != nil && w.pvc.GetUID() != lost && w.pvc.GetDeletionTimestamp() == nil && w.adoptable() &&
		strings.HasPrefix(w.pvc.GetAnnotations()[chroma.AnnotationDataRecord], string(lost)+"/")
}

// adoptable says whether a PVC that is not pinned may be used: this Chroma owns it, or a Chroma of this name retained
// it, or a user handed it over with labels. A PVC with another owner is deleted together with that owner.
func (w world) adoptable() bool {
	labels := w.pvc.GetLabels()
	return w.owns(w.pvc) || len(w.pvc.GetOwnerReferences()) == 0 &&
		labels[chroma.LabelChroma] == w.chroma.GetName() && labels[chroma.LabelManagedBy] == chroma.ManagedByOperator
}

// createdEmpty says whether this function created the PVC, so that it was empty. A manifest with the creation mark can
// also reach a PVC that existed before: that one is older than the mark, or others created it.
func (w world) createdEmpty() bool {
	_, at, _ := strings.Cut(w.pvc.GetAnnotations()[chroma.AnnotationCreatedFor], "/")
	since, err := time.Parse(time.RFC3339, at)
	return err == nil && !w.pvc.GetCreationTimestamp().Time.Before(since) && !w.pvcOfOthers
}

// createdByOthers says whether another manager than provider-kubernetes has set the access modes of a PVC. Only its
// creator can. Offline there are no managedFields to tell.
func createdByOthers(pvc *unstructured.Unstructured) bool {
	return slices.ContainsFunc(previous.Owners(pvc, "spec", "accessModes"), func(owner previous.Owner) bool {
		return !strings.HasPrefix(owner.Manager, providerManager)
	})
}

// owns says whether Kubernetes deletes an object together with this Chroma.
func (w world) owns(object metav1.Object) bool {
	return slices.ContainsFunc(
		object.GetOwnerReferences(),
		func(owner metav1.OwnerReference) bool { return owner.UID == w.Owner.UID },
	)
}

// volumeFinding says why no server can start on the volume.
func (a assessment) volumeFinding() finding.Finding {
	switch a.volume.state {
	case volumeAbsent:
		if object := a.Observed[chroma.RolePVC]; object != nil && protocol.Trouble(object) != "" {
			return finding.Finding{Reason: finding.PVCRefused, Detail: protocol.Trouble(object)}
		}
		return finding.New(finding.PVCPending, nil)
	case volumeDeleting:
		return finding.New(finding.PVCTerminating, nil)
	case volumeTaken:
		fix := "free-pvc"
		if len(a.pvc.GetOwnerReferences()) > 0 {
			fix = "owned-pvc"
		}
		return finding.New(finding.NameConflict, finding.Facts{fix: a.pvc.GetName()}).On(kindPVC, a.pvc.GetName())
	case volumeLost, volumeUsable:
	}
	fact := "missing-pvc"
	if a.pvc != nil {
		fact = "found-pvc"
	}
	return finding.New(
		finding.PVCLost,
		finding.Facts{"uid": string(a.volume.pinned), fact: chroma.PVCName(a.chroma.GetName())},
	)
}

// volumeTTL is the time to the next check whether a server can start on the volume.
func (a assessment) volumeTTL() time.Duration {
	if a.volume.state == volumeAbsent {
		return a.ttlOfProvider()
	}
	return ttlWaiting
}

// neverBound says whether a PVC never had a volume, so that it never held data. The phase Lost comes after Bound.
func neverBound(pvc *corev1.PersistentVolumeClaim) bool {
	return pvc.Spec.VolumeName == "" && pvc.Status.Phase != corev1.ClaimBound && pvc.Status.Phase != corev1.ClaimLost
}
