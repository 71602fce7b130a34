package singlenode

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// kindPVC as users and kubectl write it.
const kindPVC = "PVC"

// predecessor whose object still exists: a deleted Chroma of the same name. Until the object is gone, nothing is
// created, adopted or pinned.
func (w world) predecessor(knownPVC types.UID) finding.Finding {
	if waiting := w.serverTable().Blocked(w.State, protocol.HeldByPredecessor,
		finding.WaitingForPredecessor); !waiting.None() {
		return waiting
	}
	if w.pvc == nil || knownPVC == w.pvc.GetUID() {
		return finding.Finding{}
	}
	if w.Owner.Succeeds(w.pvc) || w.pvc.GetDeletionTimestamp() != nil && knownPVC == "" {
		return finding.New(finding.WaitingForPredecessor, nil).On(kindPVC, w.pvc.GetName())
	}
	return finding.Finding{}
}
