package distributed

import (
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// facts fill the placeholders that all findings share.
func (s system) facts() finding.Facts {
	return finding.Facts{"kind": v1alpha1.Kind, "name": s.Name, "namespace": s.Namespace}
}

// conditions of the Chroma.
func (s system) conditions(server, blocked, repaired finding.Finding) []reconcile.Condition {
	common := s.facts()
	var out []reconcile.Condition
	add := func(kind finding.ConditionType, status metav1.ConditionStatus, found finding.Finding) {
		out = append(out, protocol.Condition(kind, status, found.With(common)))
	}
	add(finding.ServerReady, protocol.Status(server.Reason == finding.ComponentsReady), server)
	add(finding.UpgradeBlocked, protocol.Status(blocked.Level() != finding.Good), blocked)
	add(finding.Repaired, protocol.Status(repaired.Reason != finding.NothingRepaired), repaired)
	if s.chroma.Spec.Distributed != nil {
		add(finding.PostgresReady, s.postgres.status(), s.postgres.check)
		add(finding.ObjectStorageReady, s.bucket.status(), s.bucket.check)
	}
	if s.refused.None() {
		migrated, members, reset := s.migratedFinding(), s.membersFinding(), finding.New(finding.ResetDisabled, nil)
		if s.values.AllowReset {
			reset.Reason = finding.ResetEnabled
		}
		add(finding.Migrated, protocol.Status(migrated.Reason == finding.MigrationComplete), migrated)
		add(finding.MembersReady, protocol.Status(members.Reason == finding.MembersListed), members)
		add(finding.ResetAllowed, protocol.Status(s.values.AllowReset), reset)
		restart := s.restartFinding()
		pending := restart.Reason == finding.SettingsOutdated
		if pending || s.writes.Condition(finding.RestartPending).Type != "" {
			add(finding.RestartPending, protocol.Status(pending), restart)
		}
	}
	if s.version.Commit != "" {
		compared := finding.New(finding.Compared, finding.Facts{"version": s.version.Commit, "chart": s.version.Chart})
		add(finding.ChartVerified, metav1.ConditionTrue, compared)
	}
	if ignored := ignoredFields(s.chroma.Spec); len(ignored) > 0 {
		add(finding.FieldsIgnored, metav1.ConditionTrue, finding.New(finding.SingleNodeFields, finding.Facts{"fields": strings.Join(ignored, ", ")}))
	} else if s.writes.Condition(finding.FieldsIgnored).Type != "" { // Crossplane never removes a condition.
		add(finding.FieldsIgnored, metav1.ConditionFalse, finding.New(finding.FieldsKnown, nil))
	}
	return out
}

// repairedFinding says what the function restarted last, and when.
func repairedFinding(repairs map[string]repair) finding.Finding {
	found := finding.New(finding.NothingRepaired, nil)
	var latest time.Time
	for _, component := range slices.Sorted(maps.Keys(repairs)) {
		known := repairs[component]
		if known.Restarted != nil && known.Restarted.After(latest) {
			latest = known.Restarted.Time
			found = finding.New(finding.Reason(known.Reason), finding.Facts{"time": latest.UTC().Format(time.RFC3339)})
		}
	}
	return found
}
