package lifecycle

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/health"
	"github.com/function-chroma/function-chroma/function/decider/vald/hold"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A heldChange waits for a permission with its id. The zero value holds nothing.
type heldChange struct {
	id    string
	risks []finding.Finding
}

func (h heldChange) exists() bool { return h.id != "" }

// changeOf leads from an installation to the wanted values. Accepted is the index in the status, and can be nil.
func changeOf(from installation, wanted values.Values, accepted *valdv1.Index) hold.Change {
	change := hold.Change{To: wanted, PVCs: from.pvcs}
	release := from.release()
	if release == nil || release.GetDeletionTimestamp() != nil || isUninstalling(release) || from.neverInstalled() {
		return change
	}
	change.From, change.To, change.StatefulSet = values.Of(release.Object), hold.Applied(release, wanted), from.statefulSet
	// Holding a manual edit of the dimension would delete the vectors at the next start.
	if index := change.From.Index(); accepted != nil && index != *accepted && index != change.To.Index() {
		change.From = change.From.WithIndex(*accepted)
	}
	noneReady := from.statefulSet != nil && from.statefulSet.Status.ReadyReplicas == 0
	change.AgentsDown = noneReady && len(from.pods) > 0 && !health.AnyRuns(from.pods, change.From.Agents())
	return change
}

// neverInstalled says whether the first installation has failed. Without any report, a Vald may run all the same.
func (i installation) neverInstalled() bool {
	return i.statefulSet == nil && len(i.pods) == 0 && !wasDeployed(i.resource) && reportOf(i.resource).reason == "InstallError"
}

// wasDeployed also holds after a failed upgrade.
func wasDeployed(resource *unstructured.Unstructured) bool {
	return protocol.ConditionOf(installed(resource), "Deployed").Status == metav1.ConditionTrue
}

// agentsToReplace returns the number of agents with volumes in a local Vald that has left the spec, and is deleted without a confirmation.
func (w world) agentsToReplace() (agents int64) {
	if w.Settings.Vald.DeliverObjects || w.vor.GetAnnotations()[valdv1.AnnotationSwitchImmediately] != chroma.AnnotationTrue {
		return 0
	}
	active := map[string]bool{}
	for _, entry := range w.vor.Spec.Infrastructure {
		for _, cluster := range entry.Clusters {
			active[cluster.Name] = entry.Active
		}
	}
	for _, resource := range w.observed {
		if v := values.Of(resource.Object); !active[deliveryOf(resource).Cluster] && wasDeployed(resource) && v.Volume().Exists() {
			agents = max(agents, v.Agents().Replicas)
		}
	}
	return agents
}

func (w world) isDisposable() bool {
	return w.vor.GetAnnotations()[valdv1.AnnotationDisposableData] == chroma.AnnotationTrue
}

// heldChange judges the change of a wish.
func (w world) heldChange(of wish) heldChange {
	risks := of.change.Risks()
	revision := fmt.Sprint(w.vor.GetUID(), "/", w.managedGeneration())
	if of.change.From != nil {
		revision = revisionOf(of.existing.resource)
	}
	return w.unlessAllowed(of.change, revision, risks)
}

// heldRemoval judges the deletion of an old Vald. A cluster that returns to the spec and leaves it again needs another permission.
func (w world) heldRemoval(resource *unstructured.Unstructured) heldChange {
	if !wasDeployed(resource) {
		return heldChange{}
	}
	change := hold.Change{From: values.Of(installation{resource: resource}.release().Object)}
	return w.unlessAllowed(change, revisionOf(resource)+"/"+w.switchID(resource), change.RemovalRisks())
}

// revisionOf names the state of a resource. Each applied change raises the generation, and so uses up its permission.
func revisionOf(resource *unstructured.Unstructured) string {
	return fmt.Sprint(resource.GetUID(), "/", values.Values(resource.Object).Number("metadata.generation", 0))
}

func (w world) unlessAllowed(change hold.Change, revision string, risks []finding.Finding) heldChange {
	if len(risks) == 0 || w.isDisposable() {
		return heldChange{}
	}
	id := change.ID(revision, risks)
	if slices.Contains(strings.Fields(strings.ReplaceAll(w.vor.GetAnnotations()[valdv1.AnnotationAllowChange], ",", " ")), id) {
		return heldChange{}
	}
	return heldChange{id: id, risks: risks}
}

// unchangedRelease returns the manifest that leaves the existing ValdRelease of a wish unchanged.
func unchangedRelease(of wish) map[string]any {
	manifest := previous.Trimmed(of.existing.release())
	if of.change.From != nil {
		manifest["spec"] = map[string]any(of.change.From)
	}
	return manifest
}

// A heldVald is a Vald with its held change.
type heldVald struct {
	heldChange

	delivery valdv1.Delivery
	// agents is the name of their workload.
	agents string
}

func heldOf(wishes []wish) (all []heldVald) {
	for _, wish := range wishes {
		if wish.held.exists() {
			all = append(all, heldVald{heldChange: wish.held, delivery: wish.delivery, agents: wish.values().Agents().Name})
		}
	}
	return all
}

// heldFinding describes all held changes. The permission covers all of them, so the message names each risk.
func heldFinding(all []heldVald) finding.Finding {
	var clusters, ids []string
	var risks []finding.Finding
	for _, held := range all {
		clusters, ids = append(clusters, held.delivery.Cluster), append(ids, held.id)
		for _, risk := range held.risks {
			if risk.Reason == finding.IndexSettingsChange || risk.Reason == finding.EdgeSizesKept {
				risk = risk.With(finding.Facts{"agents": held.agents})
			}
			if !slices.ContainsFunc(risks, func(other finding.Finding) bool { return other.Text() == risk.Text() }) {
				risks = append(risks, risk)
			}
		}
	}
	return finding.Join(risks).With(finding.Facts{"clusters": finding.Few(clusters), "ids": strings.Join(ids, ",")})
}

// upgradeBlocked reports held changes. The Vald Operator has no such condition, so it appears only if needed.
func (w world) upgradeBlocked(wishes []wish, removals []heldVald) []reconcile.Condition {
	if held := heldFinding(append(heldOf(wishes), removals...)); !held.None() {
		if w.wantsBackups() && !slices.ContainsFunc(wishes, changesDimension) {
			held = held.In(finding.BackupFits)
		}
		return w.optional(finding.UpgradeBlocked, metav1.ConditionTrue, held)
	}
	if _, before := w.before[finding.UpgradeBlocked]; !before {
		return nil
	}
	return w.optional(finding.UpgradeBlocked, metav1.ConditionFalse, finding.New(finding.NotBlocked, nil))
}

// replicaEvents warn while a higher indexReplica is applied.
func (w world) replicaEvents(wishes []wish) []reconcile.Event {
	for _, wish := range wishes {
		if found := wish.change.MissingReplicas(); !found.None() && !wish.held.exists() {
			found = found.With(finding.Facts{"name": w.vor.GetName(), "namespace": w.vor.GetNamespace()})
			return []reconcile.Event{{Warning: true, Reason: found.Reason, Message: found.Message()}}
		}
	}
	return nil
}

// changesDimension says whether no backup of a Vald could be restored after its change.
func changesDimension(of wish) bool {
	return of.change.From != nil && of.change.From.Index().Dimension != of.change.To.Index().Dimension
}
