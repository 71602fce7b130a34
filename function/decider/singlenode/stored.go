package singlenode

import (
	"cmp"

	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/report"
)

// This file converts what earlier releases have left, so that no decision knows about releases.
// The packages pvc and objects do the same for the PVC and the Pod.

func (w *world) convertStored() {
	w.writers = w.readWriters()
	if stored := w.memory.volume; stored != nil && stored.State == chroma.VolumeEmpty {
		keepsLog := ptr.Deref(ptr.Deref(w.chroma.Spec.Storage, chroma.Storage{}).KeepLog, true)
		w.memory.volume = unlessUnprotected(stored, w.lastReadyVersion(), keepsLog)
	}
}

// retireFormerObjects returns the part of the Objects with which the first release wrote the PVC.
func (d decision) retireFormerObjects() feature.Result {
	var result feature.Result
	if d.writers.HasStrayOwner() && d.Obstacle(chroma.RolePVC) == protocol.None {
		result.TTL = ttlChanging
	}
	if !d.versions.Record.Newer() {
		result.Resources = d.volume.FormerObjects()
	}
	return result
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

// walIn a status. One of an earlier release has only the report of an agent that never left WAL mode.
func walIn(status chroma.ChromaStatus) chroma.WALAtStop {
	if status.WALAtStop == "" && status.Volume != nil && !status.Volume.WithoutWAL {
		return chroma.WALStays
	}
	return status.WALAtStop
}

// isDamage says whether a backup has failed on a damaged copy. An older agent says so only in words.
func isDamage(failure chroma.BackupFailure) bool {
	return failure.Damaged || finding.SaysDamage.In(failure.Message)
}
