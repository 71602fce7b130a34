package status

import (
	"slices"

	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// Statuses of a condition, and Crossplane's annotation.
const (
	statusTrue, statusFalse, statusUnknown = "True", "False", "Unknown"

	annotationPaused = "crossplane.io/paused"
)

// A situation is what the table and the status of one object both know.
type situation struct {
	deleting, paused bool
	// machinery is CompositionMissing, FunctionMissing or FunctionDown, if any.
	machinery finding.Reason
	// replaced: Crossplane does not recognize a composed object. The table does not know.
	replaced bool
	// incident: the version of the data is unknown.
	incident bool
	// behind: Crossplane has not reconciled the latest change. The table does not know.
	behind bool
	// cutOff: the server is ready, but the Chroma is not, because its Service leads to a gateway without a ready Pod.
	cutOff     bool
	conditions []v1.Condition
}

func (s situation) condition(kind finding.ConditionType) v1.Condition {
	return live.Find(s.conditions, string(kind))
}

// causeOfCrash returns the condition that explains why the server does not answer, if one does: a damaged database, or a full volume.
func (s situation) causeOfCrash() v1.Condition {
	failures := []finding.Reason{
		finding.CrashLoopBackOff, finding.SegmentationFault, finding.Completed, finding.PodNotReady,
	}
	switch {
	case !slices.Contains(failures, finding.Reason(s.condition(finding.ServerReady).Reason)):
		return v1.Condition{}
	case s.has(finding.DataIntact, finding.DatabaseDamaged):
		return s.failed(finding.DataIntact)
	}
	return conditionIf(s.has(finding.CapacityAvailable, finding.VolumeFull), s.failed(finding.CapacityAvailable))
}

// isCutOff by the conditions of one reconciliation.
func isCutOff(conditions []v1.Condition) bool {
	if live.Find(conditions, string(finding.DataRestored)).Status == statusFalse {
		return false
	}
	return live.Find(conditions, string(finding.ServerReady)).Status == statusTrue && live.Find(conditions, string(finding.Ready)).Status == statusFalse
}

// failed returns the condition of a type if it has failed.
func (s situation) failed(kind finding.ConditionType) v1.Condition {
	condition := s.condition(kind)
	return conditionIf(kind.Fails(condition.Status, finding.Reason(condition.Reason)), condition)
}

func (s situation) has(kind finding.ConditionType, why finding.Reason) bool {
	return s.condition(kind).Reason == string(why)
}

func conditionIf(applies bool, condition v1.Condition) v1.Condition {
	if applies {
		return condition
	}
	return v1.Condition{}
}

// findingIf returns a finding of the plugin, as a condition without a type.
func findingIf(applies bool, why finding.Reason, detail string) v1.Condition {
	return conditionIf(applies, v1.Condition{Reason: string(why), Finding: finding.Finding{Reason: why, Detail: detail}})
}

// ofCrossplane come first: while Crossplane does not reconcile an object, all of its conditions can be old.
func (s situation) ofCrossplane() []v1.Condition {
	notSynced := s.failed(finding.Synced)
	return []v1.Condition{
		findingIf(s.deleting, finding.Deleting, ""),
		findingIf(s.paused, finding.Paused, ""),
		findingIf(s.machinery == finding.FunctionMissing, finding.FunctionMissing, ""),
		// The function can have a Pod on the same Node.
		conditionIf(s.has(finding.ServerReady, finding.NodeLost), s.failed(finding.ServerReady)),
		findingIf(s.machinery == finding.FunctionDown, finding.FunctionDown, ""),
		findingIf(notSynced.Type != "" && s.machinery == finding.CompositionMissing, finding.CompositionMissing, notSynced.Message),
		findingIf(s.replaced, finding.ObjectReplaced, ""),
		findingIf(notSynced.Type != "", finding.NotSynced, notSynced.Message),
	}
}

// outranking returns the exceptions to the order of the conditions: what matters more than a failure of this type.
func (s situation) outranking(kind finding.ConditionType) []v1.Condition {
	server, gateway := s.condition(finding.ServerReady), s.condition(finding.GatewayReady)
	isVald := s.condition(finding.ValdCompleted).Type != ""
	switch kind {
	case finding.WaitingClusterCreate: // A new Vald is not deployed, and a new server does not start, until the restore has found its backup.
		blocks := s.has(finding.DataRestored, finding.RestoreBlocked) && !s.has(finding.ServerReady, finding.RestoreNeedsAgent)
		delaysVald := !s.has(finding.DataRestored, finding.RestoreWaiting) && s.condition(kind).Type != ""
		return []v1.Condition{conditionIf(blocks || delaysVald, s.failed(finding.DataRestored))}
	case finding.ServerReady:
		return []v1.Condition{s.causeOfCrash()}
	case finding.DataRestored:
		return []v1.Condition{
			conditionIf(s.cutOff && gateway.Status != statusTrue, gateway),
			conditionIf(s.has(finding.ServerReady, finding.ValdNotObserved) && s.condition(finding.Ready).Status != statusTrue, server),
			findingIf(server.Type == "" && !isVald, finding.NotReconciled, ""),
			// The server still serves. This is the last chance to copy the data.
			conditionIf(s.has(finding.UpgradeBlocked, finding.PVCTerminating), s.failed(finding.UpgradeBlocked)),
		}
	case finding.DataIntact:
		return []v1.Condition{findingIf(s.behind, finding.NotReconciled, ""), findingIf(s.incident, finding.DataVersionUnknown, "")}
	case finding.Indexing: // Vald answers without its index manager, and during an update.
		return []v1.Condition{conditionIf(isVald && !fine(server), server)}
	default:
		return nil
	}
}

// attention is what a user has to know first, and whether the object serves all the same. Its reason is empty when
// there is nothing to know.
func (s situation) attention() (found v1.Condition, serves bool) {
	candidates := s.ofCrossplane()
	for _, known := range finding.Conditions() {
		failed := s.failed(known.Type)
		onlyWarns := known.EffectOf(finding.Reason(failed.Reason)) == finding.Warns
		candidates = append(append(candidates, s.outranking(known.Type)...), conditionIf(!onlyWarns, failed))
		if at := slices.IndexFunc(candidates, func(c v1.Condition) bool { return c.Status+c.Reason != "" }); at >= 0 {
			return candidates[at], known.Effect != finding.Stops
		}
	}
	return v1.Condition{}, true
}
