package root_test

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// unseen are the reasons of the main conditions that no scenario shows, each with the explanation.
func unseen() map[finding.Reason]string {
	return map[finding.Reason]string{
		finding.VersionAllowed:           "it is a verdict on versions; the condition says NotBlocked then",
		finding.UntestedUpgradeAllowed:   "it lasts only until the version record has the version; upgrade check shows it",
		finding.Observing:                "the function returns it only in the first call of a reconciliation, and Crossplane ignores that response",
		finding.ConfigPending:            "it lasts for one reconciliation, which reports another reason to wait",
		finding.PodFailed:                "it lasts for one reconciliation, like Evicted, and the simulator has no other failure",
		finding.Restoring:                "the simulator restores at once",
		finding.RestoreRunning:           "the simulator restores at once, and plugin/status tests the progress",
		finding.RestoreIncomplete:        "it takes a restore through the API, which restore_into_test.go shows",
		finding.RestoreRefused:           "it takes a restore through the API, and is tested in test/scenarios/backups",
		finding.RestoreCancelled:         "it takes a restore through the API, like RestoreRefused",
		finding.LossAccepted:             "it takes a command, which TestAdviceAcceptsEmptiedVolume runs",
		finding.KeptData:                 "it is good news like StartedEmpty, and is tested in test/scenarios",
		finding.BackupOverdue:            "it takes more than the hour of a scenario, and is tested in function/decider/singlenode",
		finding.BackupInvalid:            "the API server refuses such a spec, so it is tested in function/composition",
		finding.BackupNeedsLocalVald:     "it takes a Vald with backups, which vald_backup_lint_test.go shows",
		finding.BackupCannotReachVald:    "it takes a Vald with backups, like BackupNeedsLocalVald",
		finding.AccessNeedsSecrets:       "the simulator mounts every volume",
		finding.VolumeNotMounted:         "it takes the kubelet's events, which TestStatusOfUnmountedVolume adds",
		finding.IPv6Unsupported:          "the simulator's Pods have no addresses, so it is tested in function/decider/distributed",
		finding.ClaimRequired:            "it is of an XChroma that has no claim, and status knows Chromas by their claim",
		finding.PostgresUnavailable:      "it takes a check that has passed, and is tested in function/decider/distributed and with the real servers",
		finding.ObjectStorageUnavailable: "it takes a check that has passed, like PostgresUnavailable",
		finding.PostgresOutdated:         "it takes a Postgres that answers, like PostgresNewer",
		finding.BucketOutdated:           "it takes a Postgres that answers, like PostgresNewer",
		finding.PostgresNewer:            "it takes a Postgres that answers, and is tested where one runs: in function/decider/distributed/checks",
	}
}

// TestEveryReasonHasAScenario finds reasons that users can meet and that no golden file shows.
func TestEveryReasonHasAScenario(t *testing.T) {
	skip.Below(t, level.Merge)
	shown := []finding.ConditionType{
		finding.ServerReady, finding.UpgradeBlocked, finding.WaitingClusterCreate, finding.WaitingCreateVrs, finding.ValdCompleted,
		finding.BackupReady, finding.DataRestored, finding.DataIntact, finding.CapacityAvailable,
	}
	seen := map[finding.Reason]string{}
	for _, name := range fixture.Names() {
		for _, object := range fixture.Load(t, name) {
			conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
			for _, one := range conditions {
				condition, _ := one.(map[string]any)
				kind, _ := condition["type"].(string)
				because, _ := condition["reason"].(string)
				if slices.Contains(shown, finding.ConditionType(kind)) {
					seen[finding.Reason(because)] = name
				}
			}
		}
	}
	why := unseen()
	for _, entry := range finding.Table() {
		if !slices.ContainsFunc(entry.Conditions, func(c finding.ConditionType) bool { return slices.Contains(shown, c) }) {
			continue
		}
		where, found := seen[entry.Reason]
		excuse, excused := why[entry.Reason]
		switch {
		case found && excused:
			t.Errorf("%s is in %s, although it is said that it cannot be shown: %s", entry.Reason, where, excuse)
		case !found && !excused:
			t.Errorf("no scenario shows %s: add a scenario, or say in unseen why there can be none", entry.Reason)
		}
		delete(why, entry.Reason)
	}
	for of := range why {
		t.Errorf("%s is excused, and is no reason of the table", of)
	}
}
