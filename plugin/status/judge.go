package status

import (
	"slices"

	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// Statuses of a condition, and Crossplane's own condition and annotation.
const (
	statusTrue, statusFalse, statusUnknown = "True", "False", "Unknown"

	synced           = "Synced"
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

// failsOnDamage says whether a damaged database explains why the server does not answer.
func (s situation) failsOnDamage() bool {
	failures := []finding.Reason{
		finding.CrashLoopBackOff, finding.SegmentationFault, finding.Completed, finding.PodNotReady,
	}
	return s.condition(finding.DataIntact).Reason == string(finding.DatabaseDamaged) &&
		slices.Contains(failures, finding.Reason(s.condition(finding.ServerReady).Reason))
}

// isCutOff by the conditions of one reconciliation.
func isCutOff(conditions []v1.Condition) bool {
	if live.Find(conditions, string(finding.DataRestored)).Status == statusFalse {
		return false
	}
	return live.Find(conditions, string(finding.ServerReady)).Status == statusTrue && live.Find(conditions, "Ready").Status == statusFalse
}

// A rule applies when its condition has one of the statuses, and when its function says so. Both are optional.
type rule struct {
	condition finding.ConditionType
	statuses  []string
	when      func(situation) bool
	// reason to report. Default: that of the condition.
	reason finding.Reason
	// serves: users can work with the object all the same.
	serves bool
}

// rules in the order of what a user has to know first. The first rule that applies wins. While Crossplane does not
// reconcile an object, all of its conditions can be old.
func rules() []rule {
	machinery := func(why finding.Reason) func(situation) bool {
		return func(s situation) bool { return s.machinery == why }
	}
	isFalse, isTrue, isOpen := []string{statusFalse}, []string{statusTrue}, []string{statusFalse, statusUnknown}
	return []rule{
		{reason: finding.Deleting, when: func(s situation) bool { return s.deleting }},
		{reason: finding.Paused, when: func(s situation) bool { return s.paused }},
		{reason: finding.FunctionMissing, when: machinery(finding.FunctionMissing)},
		// The function can have a Pod on the same Node.
		{condition: finding.ServerReady, statuses: isFalse, when: func(s situation) bool {
			return s.condition(finding.ServerReady).Reason == string(finding.NodeLost)
		}},
		{reason: finding.FunctionDown, when: machinery(finding.FunctionDown)},
		{reason: finding.CompositionMissing, condition: synced, statuses: isFalse, when: machinery(finding.CompositionMissing)},
		{reason: finding.ObjectReplaced, when: func(s situation) bool { return s.replaced }},
		{reason: finding.NotSynced, condition: synced, statuses: isFalse},
		// A new Vald is not deployed, and a new server does not start, until the restore has found its backup.
		{condition: finding.DataRestored, statuses: isFalse, when: func(s situation) bool {
			reason := finding.Reason(s.condition(finding.DataRestored).Reason)
			hasOwnFix := s.condition(finding.ServerReady).Reason == string(finding.RestoreNeedsAgent)
			return reason == finding.RestoreBlocked && !hasOwnFix ||
				reason != finding.RestoreWaiting && s.condition(finding.WaitingClusterCreate).Type != ""
		}},
		// An unfinished phase is the cause of a Vald that does not serve.
		{condition: finding.WaitingClusterCreate, statuses: isOpen},
		{condition: finding.WaitingCreateVrs, statuses: isOpen},
		{condition: finding.ValdCompleted, statuses: isOpen},
		{condition: finding.DataIntact, statuses: isFalse, when: situation.failsOnDamage},
		{condition: finding.ServerReady, statuses: isFalse},
		{condition: finding.GatewayReady, statuses: isOpen, when: func(s situation) bool { return s.cutOff }},
		{condition: finding.ServerReady, statuses: isOpen, when: func(s situation) bool {
			return s.condition(finding.ServerReady).Reason == string(finding.ValdNotObserved) && s.condition("Ready").Status != statusTrue
		}},
		{reason: finding.NotReconciled, when: func(s situation) bool {
			return s.condition(finding.ServerReady).Type == "" && s.condition(finding.ValdCompleted).Type == ""
		}},
		// The server still serves. This is the last chance to copy the data.
		{condition: finding.UpgradeBlocked, statuses: isTrue, when: func(s situation) bool {
			return s.condition(finding.UpgradeBlocked).Reason == string(finding.PVCTerminating)
		}},
		{condition: finding.DataRestored, statuses: isFalse},
		{reason: finding.NotReconciled, when: func(s situation) bool { return s.behind }, serves: true},
		{reason: finding.DataVersionUnknown, when: func(s situation) bool { return s.incident }, serves: true},
		// Without the log, nothing is lost yet. The user may have chosen this.
		{condition: finding.DataIntact, statuses: isFalse, serves: true, when: func(s situation) bool {
			return s.condition(finding.DataIntact).Reason != string(finding.LogIncomplete)
		}},
		{condition: finding.UpgradeBlocked, statuses: isTrue, serves: true},
		// Vald answers without its index manager, and during an update.
		{condition: finding.ServerReady, statuses: []string{statusTrue, statusUnknown}, serves: true, when: func(s situation) bool {
			return s.condition(finding.ValdCompleted).Type != "" && !fine(s.condition(finding.ServerReady))
		}},
		{condition: finding.Indexing, statuses: isFalse, serves: true},
		{condition: finding.GatewayReady, statuses: isFalse, serves: true},
		{condition: finding.GarbageCollected, statuses: isFalse, serves: true},
		{condition: finding.SwitchPending, statuses: isTrue, serves: true},
		{condition: finding.FieldsIgnored, statuses: isTrue, serves: true},
		{condition: finding.RestartPending, statuses: isTrue, serves: true},
	}
}

// attention is what a user has to know first, as a condition without a type where no condition says it. Its reason is
// empty when there is nothing to know.
func (s situation) attention() (found v1.Condition, serves bool) {
	for _, rule := range rules() {
		condition := s.condition(rule.condition)
		if rule.condition != "" && !slices.Contains(rule.statuses, condition.Status) || rule.when != nil && !rule.when(s) {
			continue
		}
		if rule.reason != "" {
			return v1.Condition{Reason: string(rule.reason), Finding: finding.Finding{Reason: rule.reason, Detail: condition.Message}}, rule.serves
		}
		return condition, rule.serves
	}
	return v1.Condition{}, true
}
