package singlenode

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/previous"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/report"
)

// This file converts what earlier releases have left, so that no decision knows about releases.
//
// The first release gave the two Objects of the PVC other roles and names. They count until today's Objects exist, and
// are deleted then. The name of an Object is also its field manager, and only that manager's apply removes its fields.
// So a former Object that gave the PVC its owner has to apply once more, without the owner. If it is gone already, the
// function creates it again.

func (w *world) convertEarlierReleases() {
	w.writers = w.readWriters()
	if stored := w.memory.volume; stored != nil && stored.State == chroma.VolumeEmpty {
		keepsLog := ptr.Deref(ptr.Deref(w.chroma.Spec.Storage, chroma.Storage{}).KeepLog, true)
		w.memory.volume = unlessUnprotected(stored, w.lastReadyVersion(), keepsLog)
	}
}

// acceptancesIn returns the values with which a user accepts another PVC.
func acceptancesIn(annotations map[string]string) []string {
	return []string{
		annotations[chroma.AnnotationAcceptPVC],
		annotations[chroma.AnnotationAcceptClaim], //nolint:staticcheck // It keeps working.
	}
}

// readWriters reads today's Objects, or the former ones that they have not replaced yet.
func (w world) readWriters() pvcWriters {
	writers := pvcWriters{
		pvc:     cmp.Or(w.Observed[chroma.RolePVC], w.Observed[chroma.FormerRolePVC]),
		record:  cmp.Or(w.Observed[chroma.RoleLedger], w.Observed[chroma.FormerRoleLedger]),
		current: w.Observed[chroma.RolePVC],
	}
	writers.lastRecord = w.composedOrNamed(writers.record, chroma.RoleLedger)
	for _, role := range []string{chroma.RolePVC, chroma.FormerRolePVC} {
		writers.sendOwner = writers.sendOwner || owns(w.Owner, protocol.Manifest(w.Observed[role]))
	}
	pvc := w.answers[askPVC].Object()
	if pvc == nil {
		return writers
	}
	name := w.chroma.GetName()
	manager, formerManager := providerManager+chroma.PVCObjectName(name), providerManager+chroma.FormerPVCObjectName(name)
	for _, owner := range previous.Owners(pvc, "spec", "resources", "requests", "storage") {
		writers.sizedByOthers = writers.sizedByOthers || owner.Manager != manager && owner.Manager != formerManager
	}
	for _, owner := range previous.Owners(pvc, "spec", "accessModes") {
		writers.createdByOthers = writers.createdByOthers || !strings.HasPrefix(owner.Manager, providerManager)
	}
	if owns(w.Owner, pvc) {
		owners := previous.Owners(pvc, "metadata", "ownerReferences", `k:{"uid":`+strconv.Quote(string(w.Owner.UID))+`}`)
		writers.hasStrayOwner = slices.ContainsFunc(
			owners,
			func(owner previous.Owner) bool { return owner.Manager == formerManager },
		)
	}
	return writers
}

func (w world) formerTable() feature.Table {
	name := w.chroma.GetName()
	return feature.Table{{
		Role: chroma.FormerRolePVC, APIVersion: protocol.ObjectAPIVersion, Kind: protocol.ObjectKind,
		Name:   chroma.FormerPVCObjectName(name),
		Wanted: w.Observed[chroma.FormerRolePVC] != nil || w.writers.hasStrayOwner,
	}, {
		Role: chroma.FormerRoleLedger, APIVersion: protocol.ObjectAPIVersion, Kind: protocol.ObjectKind,
		Name:   chroma.FormerLedgerObjectName(name),
		Wanted: w.Observed[chroma.FormerRoleLedger] != nil,
	}}
}

// retireFormerObjects takes the former Object's owner off the PVC, and deletes each former Object when today's exists.
func (a assessment) retireFormerObjects() feature.Result {
	var result feature.Result
	if a.writers.hasStrayOwner && a.Obstacle(chroma.RolePVC) == protocol.None {
		result.TTL = ttlChanging
	}
	if a.record.Newer() {
		return result
	}
	switch {
	case a.volume.state == volumeUsable && a.writers.hasStrayOwner:
		// Today's Object has a manager of its own, which sets the owner if the policy is still Delete. The two apply in any
		// order, so the PVC can lack its owner for a moment. That only keeps a PVC which was to be deleted.
		pvc := a.volume.knownPVC(*a.pvc.Spec.Resources.Requests.Storage())
		pvc.Owner, pvc.Metadata = nil, chroma.Metadata{} // Nobody could remove the user's keys from a manager that is gone.
		request := protocol.ReconcileRequest(a.Observed[chroma.FormerRolePVC], a.pvc, true)
		manifest := objects.PVCObject(chroma.FormerPVCObjectName(pvc.Chroma), pvc, a.settings.PVCs.ProviderConfig, request)
		result.Resources = append(result.Resources, protocol.Applied(chroma.FormerRolePVC, manifest))
	case a.Observed[chroma.RolePVC] != nil, a.volume.renewed, a.volume.state == volumeTaken:
		result.Resources = append(result.Resources, protocol.Resource{Role: chroma.FormerRolePVC, Policy: protocol.Delete})
	}
	if a.Observed[chroma.RoleLedger] != nil || a.volume.renewed {
		result.Resources = append(result.Resources, protocol.Resource{Role: chroma.FormerRoleLedger, Policy: protocol.Delete})
	}
	return result
}

// readinessOfEarlierRecord returns the readiness of a PVC without that annotation. An earlier release, the original
// operator or a user wrote its record, and counted each version as ready that is not ahead.
func readinessOfEarlierRecord(recorded ledger.Record) ledger.Readiness {
	return ledger.Readiness{}.With(recorded.NotAhead(!recorded.Lost())...)
}

// lastReadyVersion returns the version of the last ready image, zero if it has none. The spec may ask for another
// product by now.
func (w world) lastReadyVersion() compatibility.Version {
	ready, allowed := w.memory.readyImage, w.settings.Images.Allowed
	last, refused := image.Resolve(ready, "", allowed)
	if refused.Reason == finding.UnknownProduct {
		product := cmp.Or(
			ptr.Deref(w.memory.readySpec.spec, chroma.ChromaSpec{}).Product,
			ptr.Deref(w.memory.record, ledger.Record{}).Last,
		)
		last, _ = image.Resolve(ready, product, allowed)
	}
	return last.Version
}

// unlessUnprotected corrects an older agent, which calls every new volume Empty, although this state promises
// protection.
func unlessUnprotected(status *chroma.VolumeStatus, version compatibility.Version, keepsLog bool) *chroma.VolumeStatus {
	if status.State != chroma.VolumeEmpty {
		return status
	}
	var older report.Risk
	if version.Format().Migrations.Sparse && !status.SparseReady {
		older = report.Unprotected(
			"The agent that prepared the volume is of an older release, which does not protect " + version.Title() + ".",
		)
	}
	return new(report.UnlessAtRisk(*status, report.UnknownFormat(version), older, report.UnkeptLog(keepsLog)))
}
