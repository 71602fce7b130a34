// Package pvc decides which PVC has the data of a single-node Chroma, and what is written to it.
//
// Find returns the Volume (volume.go). Only the rules in replace.go let another PVC take the place of the known one.
// Two Objects of provider-kubernetes write the PVC (writers.go): one its spec (object.go, size.go), and one its version
// record (record.go).
package pvc

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// A State says whether the PVC <name>-1 can be used. No other PVC is ever used.
type State int

const (
	// Absent means that the PVC never existed, or a user has accepted its loss. It is created.
	Absent State = iota
	// Usable means that the PVC is the known one, or may be adopted.
	Usable
	// Deleting means that the known PVC is being deleted, and only the running Pod keeps it.
	Deleting
	// Lost means that the known PVC is gone, or another one has its name.
	Lost
	// Taken means that the PVC belongs to others.
	Taken
)

// kind as users and kubectl write it.
const kind = "PVC"

// A Memory is what the status remembers about the PVC.
type Memory struct {
	Name string
	UID  types.UID
	// Accepted is the last acceptance that took effect.
	Accepted       string
	DeletionPolicy chroma.PVCDeletionPolicy
}

// An Input has all that the decisions about the PVC read.
type Input struct {
	Owner protocol.Owner
	// Desired is the PVC that the spec asks for.
	Desired objects.PVC
	// Observed is the PVC with that name, or nil.
	Observed   *corev1.PersistentVolumeClaim
	Writers    Writers
	Provider   settings.ProviderConfig
	Remembered Memory
	// Acceptances allow another PVC in the place of a lost one. Each is a value of the annotation accept-pvc.
	Acceptances []string
	// Replacing says that a user has asked for a new volume, so the deletion of the PVC is no accident.
	Replacing bool
}

// A Volume says which PVC has the data, and whether a server can use it.
type Volume struct {
	State State
	// UID is that of the only PVC that may be used. Empty: none was seen yet.
	UID types.UID
	// Renewed says that this reconciliation gives up the old PVC, and its version record.
	Renewed bool

	in Input
	// accepted is the last acceptance that took effect.
	accepted string
}

// Find compares the observed PVC with the known one, after a replacement has taken effect.
func Find(in Input) Volume {
	v := Volume{UID: in.knownUID(), in: in, accepted: in.Remembered.Accepted}.withReplacement()
	switch {
	case v.in.Observed == nil && v.UID == "":
		v.State = Absent
	case v.in.Observed == nil, v.UID != "" && v.UID != v.in.Observed.GetUID():
		v.State = Lost
	case v.in.Observed.GetDeletionTimestamp() != nil:
		v.State = Deleting
	case v.UID == "" && !v.adoptable():
		v.State = Taken
	default:
		v.State, v.UID = Usable, v.in.Observed.GetUID()
	}
	return v
}

// Memory returns what the status must remember, given the deletion policy of the spec.
func (v Volume) Memory(desired chroma.PVCDeletionPolicy) Memory {
	return Memory{
		Name: chroma.PVCName(v.in.Desired.Chroma), UID: v.UID, Accepted: v.accepted,
		DeletionPolicy: v.deletionPolicy(desired),
	}
}

// knownUID is the UID of the PVC in use: from the status, or, when the status was lost, from the Objects that write the
// PVC.
func (in Input) knownUID() types.UID {
	if in.Remembered.UID != "" {
		return in.Remembered.UID
	}
	uid := in.Writers.writtenUID()
	if in.Remembered.Accepted == chroma.AcceptNewPVCPrefix+string(uid) {
		return "" // The PVC was given up already, and the Object is not up to date.
	}
	return uid
}

// adoptable says whether a PVC that is not known may be used: this Chroma owns it, or a Chroma of this name retained
// it, or a user handed it over with labels. A PVC with another owner is deleted together with that owner.
func (v Volume) adoptable() bool {
	labels := v.in.Observed.GetLabels()
	return owns(v.in.Owner, v.in.Observed) || len(v.in.Observed.GetOwnerReferences()) == 0 &&
		labels[chroma.LabelChroma] == v.in.Desired.Chroma && labels[chroma.LabelManagedBy] == chroma.ManagedByOperator
}

// createdEmpty says whether this function created the PVC, so that it was empty. A manifest with the creation mark can
// also reach a PVC that existed before: that one is older than the mark, or others created it.
func (v Volume) createdEmpty() bool {
	_, at, _ := strings.Cut(v.in.Observed.GetAnnotations()[chroma.AnnotationCreatedFor], "/")
	since, err := time.Parse(time.RFC3339, at)
	return err == nil && !v.in.Observed.GetCreationTimestamp().Time.Before(since) && !v.in.Writers.createdByOthers
}

// CreatedForOwner says whether the function has created the PVC for this Chroma.
func (v Volume) CreatedForOwner() bool {
	return strings.HasPrefix(v.in.Observed.GetAnnotations()[chroma.AnnotationCreatedFor], string(v.in.Owner.UID)+"/") &&
		v.createdEmpty()
}

// owns says whether Kubernetes deletes an object together with a Chroma.
func owns(composite protocol.Owner, object metav1.Object) bool {
	return slices.ContainsFunc(
		object.GetOwnerReferences(),
		func(owner metav1.OwnerReference) bool { return owner.UID == composite.UID },
	)
}

// Predecessor says that the observed PVC belongs to a deleted Chroma of the same name, and is about to disappear.
func (v Volume) Predecessor() finding.Finding {
	observed, known := v.in.Observed, v.in.knownUID()
	if observed == nil || observed.GetUID() == known {
		return finding.Finding{}
	}
	if v.in.Owner.Succeeds(observed) || observed.GetDeletionTimestamp() != nil && known == "" {
		return finding.New(finding.WaitingForPredecessor, nil).On(kind, observed.GetName())
	}
	return finding.Finding{}
}

// Obstacle says why no server can start on the volume.
func (v Volume) Obstacle() finding.Finding {
	switch v.State {
	case Absent:
		if trouble := protocol.Trouble(v.in.Writers.current.pvc); trouble != "" {
			return finding.Finding{Reason: finding.PVCRefused, Detail: trouble}
		}
		return finding.New(finding.PVCPending, nil)
	case Deleting:
		if v.in.Replacing {
			return finding.New(finding.PVCReplacing, nil)
		}
		return finding.New(finding.PVCTerminating, nil)
	case Taken:
		taken := finding.FreePVC
		if len(v.in.Observed.GetOwnerReferences()) > 0 {
			taken = finding.OwnedPVC
		}
		return finding.New(finding.NameConflict, nil).On(kind, v.in.Observed.GetName()).In(taken)
	case Lost, Usable:
	}
	lost := finding.New(finding.PVCLost, finding.Facts{"uid": string(v.UID)})
	if v.in.Observed != nil {
		return lost.In(finding.FoundPVC)
	}
	return lost.In(finding.MissingPVC)
}

// NeverBound says whether a PVC never had a volume, so that it never held data. The phase Lost comes after Bound.
func NeverBound(pvc *corev1.PersistentVolumeClaim) bool {
	return pvc.Spec.VolumeName == "" && pvc.Status.Phase != corev1.ClaimBound && pvc.Status.Phase != corev1.ClaimLost
}
