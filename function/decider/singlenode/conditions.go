package singlenode

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/growth"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Facts that every finding about a Chroma has.
func Facts(of *chroma.Chroma) finding.Facts {
	facts := finding.Facts{
		"kind": chroma.Kind, "name": of.GetName(), "namespace": of.GetNamespace(),
		"pod": chroma.PodName(of.GetName()), "pvc": chroma.PVCName(of.GetName()), "node": of.Status.Node,
	}
	// An image to go back to.
	if running := cmp.Or(of.Status.Image, of.Status.RecoveryImage); running != of.Spec.Image {
		facts["running"] = running
	}
	facts.Set(finding.HasRepository, of.Spec.Backup != nil)
	if limit := memoryLimitIn(chroma.ChromaSpec{Resources: grownResources(of)}); limit > 0 {
		const mebibyte, least = 1 << 20, 512
		facts["more-memory"] = fmt.Sprintf("%dMi", max(least, limit/mebibyte*2))
	}
	facts.Set(finding.LogNotKept, of.Spec.Storage != nil && !ptr.Deref(of.Spec.Storage.KeepLog, true))
	return facts
}

// findingFacts returns the facts of the findings. A server that has gone back to the last ready spec needs no advice to
// go back.
func (a assessment) findingFacts() finding.Facts {
	facts := maps.Clone(a.facts)
	if a.target.source == fromLastReady {
		delete(facts, "running")
	}
	if memory := a.growthInput().Memory; memory.Needs.Memory > 0 || memory.Kill != nil {
		facts["more-memory"] = growth.Quantity(memory.Enough()).String()
	}
	return facts
}

// conditionsOf what was found about the server, about the changes that the spec asks for, and about the data.
func conditionsOf(facts finding.Facts, server, upgrade, data finding.Finding) []reconcile.Condition {
	out := []reconcile.Condition{
		protocol.Condition(finding.ServerReady, protocol.Status(server.Reason == finding.PodReady), server.With(facts)),
		protocol.Condition(finding.UpgradeBlocked, protocol.Status(upgrade.Level() == finding.Problem), upgrade.With(facts)),
	}
	if data.None() {
		return out // The condition is unchanged.
	}
	return append(out, protocol.Condition(finding.DataIntact, intact(data.Reason), data.With(facts)))
}

func intact(reason finding.Reason) metav1.ConditionStatus {
	switch reason {
	case finding.Intact, finding.IndexRebuilt:
		return metav1.ConditionTrue
	case finding.IndexNotBuilt, finding.IndexLacksRoom, finding.IndexDamaged, finding.DatabaseDamaged,
		finding.DataMissing, finding.LogIncomplete, finding.ServerStalled, finding.VolumeOutdated,
		finding.VolumeNotWritable, finding.WritesRefused:
		return metav1.ConditionFalse
	}
	return metav1.ConditionUnknown
}

// previousConditions as they are in the status.
func (w world) previousConditions() []reconcile.Condition {
	var out []reconcile.Condition
	for _, kind := range []finding.ConditionType{finding.ServerReady, finding.UpgradeBlocked} {
		if c := w.Condition(kind); c.Type != "" {
			out = append(
				out,
				reconcile.Condition{Type: kind, Status: c.Status, Reason: finding.Reason(c.Reason), Message: c.Message},
			)
		}
	}
	return out
}

// upgradeFinding says which change of the spec is held back: of the image first, then of the Pod, then of the PVC.
func (d decision) upgradeFinding() finding.Finding {
	record, desired := d.versions.Record, d.versions.Desired
	found, metadata := desired.Finding, d.metadataFinding()
	switch rewritten := !d.edit.rewritten.None(); {
	case record.Newer():
		return finding.New(finding.VersionRecordNewer, nil)
	case d.volume.State == pvc.Lost, d.volume.State == pvc.Deleting:
		return d.volume.Obstacle()
	case d.target.refusedSpec.Attempts > 0 && !record.Unknown:
		return d.refusedFinding()
	case rewritten && !record.Unknown && found.Reason == finding.Downgrade && !d.outdated():
		return d.edit.rewritten // The webhook causes the downgrade: allowing it would change nothing.
	case record.Unknown, !desired.Allowed():
		switch volume := d.pod.firstReport(); {
		case d.edit.Seen != nil && record.IsOpen(d.edit.Seen.Incident(record.PVCUID)):
			found.Detail = d.edit.cause
		case record.Unknown && d.pod.refusedByAgent() && volume.LastProduct != "" && volume.LastProduct != record.Last:
			found.Detail = fmt.Sprintf(
				"The agent found that %s %s opened the volume last, not %s.",
				compatibility.Title(volume.LastProduct),
				volume.Versions[volume.LastProduct],
				record.Versions[record.Last].Title(),
			)
		}
		found.Detail = strings.TrimSpace(found.Detail + " " + record.Ignored)
		return found
	case !d.plan.blocked.None():
		return d.plan.blocked
	case rewritten:
		return d.edit.rewritten
	case !d.size.Held.None() && !d.storage().Resizes(): // Otherwise CapacityAvailable says it.
		return d.size.Held
	case !metadata.None():
		return metadata
	case found.Reason == finding.VersionAllowed:
		found = finding.New(finding.NotBlocked, nil)
	}
	if unneeded := desired.Verdict.Unneeded; len(unneeded) > 0 {
		found = found.With(finding.Facts{"unneeded": unneeded[0].Key})
	}
	return found
}
