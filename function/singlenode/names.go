package singlenode

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// kindPVC as users and kubectl write it.
const kindPVC = "PVC"

// predecessor whose object still exists: a deleted Chroma of the same name. Until the object is gone, nothing is created,
// adopted or pinned.
func (w world) predecessor() finding.Finding {
	waiting := finding.New(finding.WaitingForPredecessor, nil)
	if object := w.inTheWay(finding.ServerReady, protocol.HeldByPredecessor); object != nil {
		return about(waiting, object)
	}
	if w.pvc == nil || w.pinned() == w.pvc.GetUID() {
		return finding.Finding{}
	}
	if w.Owner.Succeeds(w.pvc) || w.pvc.GetDeletionTimestamp() != nil && w.pinned() == "" {
		return waiting.On(kindPVC, w.pvc.GetName())
	}
	return finding.Finding{}
}

// about an object. kubectl needs the group for Objects: two groups have the kind.
func about(found finding.Finding, object *unstructured.Unstructured) finding.Finding {
	kind := object.GetKind()
	if kind == protocol.ObjectKind {
		kind += "." + object.GroupVersionKind().Group
	}
	return found.On(kind, object.GetName())
}
