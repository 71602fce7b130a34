package root_test

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/fixture"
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
		finding.Restoring:                "the simulator has no backups",
		finding.RestoreFailed:            "the simulator has no backups",
		finding.AccessNeedsSecrets:       "the simulator mounts every volume",
		finding.VolumeNotMounted:         "it takes the kubelet's events, which TestStatusOfUnmountedVolume adds",
		finding.IPv6Unsupported:          "the simulator's Pods have no addresses, so it is tested in function/distributed",
		finding.ClaimRequired:            "it is of an XChroma that has no claim, and status knows Chromas by their claim",
		finding.PostgresUnavailable:      "it takes a check that has passed, and is tested in function/distributed and with the real servers",
		finding.ObjectStorageUnavailable: "it takes a check that has passed, like PostgresUnavailable",
		finding.PostgresOutdated:         "it takes a Postgres that answers, like PostgresNewer",
		finding.BucketOutdated:           "it takes a Postgres that answers, like PostgresNewer",
		finding.PostgresNewer:            "it takes a Postgres that answers, and is tested where one runs: in function/distributed/checks",
	}
}

// TestEveryReasonHasAScenario finds reasons that users can meet and that no golden file shows.
func TestEveryReasonHasAScenario(t *testing.T) {
	skip.Slow(t)
	shown := []finding.ConditionType{
		finding.ServerReady, finding.UpgradeBlocked, finding.WaitingClusterCreate, finding.WaitingCreateVrs, finding.ValdCompleted,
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
