package singlenode

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// A record says which versions have opened the data.
type record struct {
	ledger.Record

	// attempt is pending while no server has started since it began.
	attempt ledger.Attempt
	// agreed: the status and the PVC both have this record.
	agreed bool
	// ignored says why a declaration of the version was ignored.
	ignored string
}

// readRecord returns the version record of the data, and its readiness. A record in the status counts only for the PVC
// that it names.
func (v volume) readRecord(status *ledger.Record, declaration string, pod *serverPod) (record, ledger.Readiness) {
	if v.renewed {
		status = nil
	}
	sent := v.sentRecord(v.pinned)
	if v.pvc == nil || v.pinned != v.pvc.GetUID() {
		if known := cmp.Or(status, sent); known != nil {
			return record{Record: *known}, v.readReadiness(*known)
		}
		return record{}, nil
	}
	annotations := maps.Clone(v.pvc.GetAnnotations())
	if !v.createdEmpty() {
		delete(annotations, chroma.AnnotationCreatedFor)
	}
	onPVC := ledger.FromAnnotations(string(v.pinned), annotations)
	merged := ledger.Merge(status, onPVC)
	if sent != nil {
		merged = merged.With(*sent)
	}
	r := record{Record: merged.Record, agreed: merged.Agreed}
	declared, err := r.Declare(declaration)
	if err != nil && r.Unknown {
		r.ignored = "Annotation ignored: " + err.Error()
	}
	readiness := v.readReadiness(r.Record).With(declared.DeclaredReady(declaration, onPVC))
	if r.Lost() && !declared.Unknown && pod != nil && !pod.refusedByAgent() {
		if version := pod.version(); !version.IsZero() {
			declared = declared.Raise(version) // The agent may just have let it open the data.
		}
	}
	return r.with(declared), readiness
}

// readReadiness merges the copy on the PVC with the one that the provider has not written yet.
func (v volume) readReadiness(recorded ledger.Record) ledger.Readiness {
	var onPVC ledger.Readiness
	if v.pvc != nil && v.pvc.GetUID() == v.pinned {
		onPVC = ledger.ReadinessIn(v.pvc.GetAnnotations())
	}
	sent := ledger.ReadinessIn(v.sentAnnotations(v.pinned))
	if onPVC == nil && sent == nil {
		return readinessOfEarlierRecord(recorded)
	}
	return onPVC.With(slices.Collect(maps.Values(sent))...)
}

// sentRecord is what provider-kubernetes has to write to a PVC, nil without one. It can be newer than the PVC while the
// provider is down, and newer than the status when a reconciliation ended early.
func (v volume) sentRecord(pvc types.UID) *ledger.Record {
	annotations := v.sentAnnotations(pvc)
	if annotations[chroma.AnnotationDataRecord] == "" {
		return nil
	}
	return new(ledger.FromAnnotations(string(pvc), annotations))
}

// sentAnnotations returns those in the manifest that writes the record to a PVC.
func (v volume) sentAnnotations(pvc types.UID) map[string]string {
	manifest := protocol.Manifest(v.writers.lastRecord)
	if manifest.GetUID() != pvc {
		return nil
	}
	return manifest.GetAnnotations()
}

// inheritedRecord returns what a deleted Chroma recorded and its PVC does not have yet, or nil. The Object with that
// record is deleted without another write.
func (v volume) inheritedRecord(status *ledger.Record) *ledger.Record {
	if v.pvc == nil || v.pvc.GetDeletionTimestamp() != nil || v.owner.Succeeds(v.pvc) {
		return nil
	}
	uid := v.pvc.GetUID()
	sent := v.sentRecord(uid)
	known := ledger.Merge(status, ledger.FromAnnotations(string(uid), v.pvc.GetAnnotations())).Record
	if sent == nil || known.Newer() || sent.Serial <= known.Serial {
		return nil
	}
	return sent
}

// seen adds what ran in the Pod.
func (r record) seen(e edit) record {
	if r.PVCUID == "" {
		return r
	}
	if e.seen != nil {
		r = r.with(r.Observe(*e.seen))
		if e.allowed && !r.Unknown {
			r = r.recoverWith(e.seen.Image, e.seen.Version)
			if e.editedImageReady && r.RecoversBetterWith(e.seen.Version) {
				r = r.with(r.WithRecoveryImage(e.seen.Image))
			}
		}
	}
	if !e.opened.IsZero() {
		r = r.with(r.Opened(e.opened))
	}
	return r
}

// opened has only the versions that may have opened the data, without those of a pending attempt.
func (r record) opened() ledger.Record {
	if r.attempt.Pending() {
		return r.attempt.Opened
	}
	return r.Record
}

// raised before an image runs. An unknown version protects the data as well.
func (r record) raised(next candidate) record {
	if r.Unknown {
		return r
	}
	if next.verdict.Permitted {
		// The image does not become the recovery image, which starts without a verdict and would outlast its permission.
		return r.with(r.RaiseWithPermission(next.release.Version))
	}
	return r.with(r.Raise(next.release.Version)).recoverWith(next.image, next.release.Version)
}

// recoverWith an image that was not ready yet, if no image was ready on the data in its format.
func (r record) recoverWith(image string, version compatibility.Version) record {
	if r.RecoveryImage != "" || !version.Equal(r.Versions[r.Last]) {
		return r
	}
	return r.with(r.WithRecoveryImage(image))
}

// podImageIsRecoveryImage is true if the ready Pod runs the wanted version, or a version that can read the data.
// The Pod's image then replaces the image from the agent's report, which may have crashed.
func (r record) podImageIsRecoveryImage(e edit, wanted compatibility.Version) bool {
	if e.readyImage == "" || e.opened.Product != r.Last {
		return false
	}
	noChangePending := e.seen == nil && !r.Unknown && !slices.Contains(r.Ahead, r.Last)
	return e.opened.Equal(wanted) || noChangePending && e.opened.Reads(r.Versions[r.Last])
}

// with another content, which the status and the PVC do not have yet.
func (r record) with(next ledger.Record) record {
	r.agreed = r.agreed && next.Equal(r.Record)
	r.Record = next
	return r
}

// covers says whether the status and the PVC both say that an image may have run. Only then its Pod is created.
func (r record) covers(next candidate) bool {
	return r.agreed && (r.Covers(next.release.Version) || r.Lost())
}

// recordObject writes the version record to the PVC.
func (v volume) recordObject(r record, ready ledger.Readiness, object *unstructured.Unstructured) protocol.Resource {
	out := protocol.Resource{Role: chroma.RoleLedger, Ready: true}
	writable := v.state == volumeUsable || v.state == volumeDeleting && v.writers.record != nil
	// The record of a restored PVC names the lost one. It stays until the status names the restored one.
	if !writable || v.renewed {
		return out
	}
	annotations := r.Annotations()
	annotations[chroma.AnnotationDataReady] = ready.String()
	differs := false
	for key, value := range annotations {
		differs = differs || v.pvc.GetAnnotations()[key] != value
	}
	request := protocol.ReconcileRequest(object, v.pvc, differs)
	out.Policy, out.Manifest = protocol.Apply, objects.RecordObject(v.desired, v.pinned, annotations, v.provider, request)
	return out
}
