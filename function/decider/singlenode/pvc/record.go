package pvc

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// A StoredRecord is the version record of the data, merged from the status, the PVC and its Object.
type StoredRecord struct {
	Record ledger.Record
	// Agreed says that the status and the PVC both have this record.
	Agreed bool
	// OnPVC is the copy on the PVC. It is nil if the known PVC does not exist.
	OnPVC *ledger.Record
	// Readiness has the versions that were ready on the data.
	Readiness ledger.Readiness
}

// ReadRecord returns the version record of the data. A record in the status counts only for the PVC that it names.
func (v Volume) ReadRecord(status *ledger.Record) StoredRecord {
	if v.Renewed {
		status = nil
	}
	sent := v.sentRecord(v.UID)
	if v.in.Observed == nil || v.UID != v.in.Observed.GetUID() {
		known := cmp.Or(status, sent)
		if known == nil {
			return StoredRecord{}
		}
		return StoredRecord{Record: *known, Readiness: v.readReadiness(*known)}
	}
	annotations := maps.Clone(v.in.Observed.GetAnnotations())
	if !v.createdEmpty() {
		delete(annotations, chroma.AnnotationCreatedFor)
	}
	onPVC := ledger.FromAnnotations(string(v.UID), annotations)
	merged := ledger.Merge(status, onPVC)
	if sent != nil {
		merged = merged.With(*sent)
	}
	return StoredRecord{
		Record: merged.Record, Agreed: merged.Agreed, OnPVC: &onPVC, Readiness: v.readReadiness(merged.Record),
	}
}

// readReadiness merges the copy on the PVC with the one that the provider has not written yet.
func (v Volume) readReadiness(recorded ledger.Record) ledger.Readiness {
	var onPVC ledger.Readiness
	if v.in.Observed != nil && v.in.Observed.GetUID() == v.UID {
		onPVC = ledger.ReadinessIn(v.in.Observed.GetAnnotations())
	}
	sent := ledger.ReadinessIn(v.sentAnnotations(v.UID))
	if onPVC == nil && sent == nil {
		return assumedReadiness(recorded)
	}
	return onPVC.With(slices.Collect(maps.Values(sent))...)
}

// sentRecord is what provider-kubernetes has to write to a PVC, nil without one. It can be newer than the PVC while the
// provider is down, and newer than the status when a reconciliation ended early.
func (v Volume) sentRecord(pvc types.UID) *ledger.Record {
	annotations := v.sentAnnotations(pvc)
	if annotations[chroma.AnnotationDataRecord] == "" {
		return nil
	}
	return new(ledger.FromAnnotations(string(pvc), annotations))
}

// sentAnnotations returns those in the manifest that writes the record to a PVC.
func (v Volume) sentAnnotations(pvc types.UID) map[string]string {
	manifest := protocol.Manifest(cmp.Or(v.in.Writers.active().record, v.in.Writers.namedRecord))
	if manifest.GetUID() != pvc {
		return nil
	}
	return manifest.GetAnnotations()
}

// InheritedRecord returns what a deleted Chroma recorded and its PVC does not have yet, or nil. The Object with that
// record is deleted without another write.
func (v Volume) InheritedRecord(status *ledger.Record) *ledger.Record {
	if v.in.Observed == nil || v.in.Observed.GetDeletionTimestamp() != nil || v.in.Owner.Succeeds(v.in.Observed) {
		return nil
	}
	uid := v.in.Observed.GetUID()
	sent := v.sentRecord(uid)
	known := ledger.Merge(status, ledger.FromAnnotations(string(uid), v.in.Observed.GetAnnotations())).Record
	if sent == nil || known.Newer() || sent.Serial <= known.Serial {
		return nil
	}
	return sent
}

// RecordObject writes the version record to the PVC.
func (v Volume) RecordObject(r ledger.Record, ready ledger.Readiness) protocol.Resource {
	out := protocol.Resource{Role: chroma.RoleLedger, Ready: true}
	writable := v.State == Usable || v.State == Deleting && v.in.Writers.active().record != nil
	// The record of a restored PVC names the lost one. It stays until the status names the restored one.
	if !writable || v.Renewed {
		return out
	}
	annotations := r.Annotations()
	annotations[chroma.AnnotationDataReady] = ready.String()
	differs := false
	for key, value := range annotations {
		differs = differs || v.in.Observed.GetAnnotations()[key] != value
	}
	request := protocol.ReconcileRequest(v.in.Writers.current.record, v.in.Observed, differs)
	out.Policy = protocol.Apply
	out.Manifest = objects.RecordObject(v.in.Desired, v.UID, annotations, v.in.Provider, request)
	return out
}

// HasData says whether the observed PVC has data, perhaps of a deleted Chroma. A version that a user declared is no
// proof, so the agent then looks at the volume.
func (v Volume) HasData() bool {
	if v.in.Observed == nil {
		return false
	}
	retained := ledger.FromAnnotations(string(v.in.Observed.GetUID()), v.in.Observed.GetAnnotations())
	return retained.HasData() && len(retained.Settled) == 0
}
