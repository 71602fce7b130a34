package lifecycle

import (
	"maps"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestCompletedMeansDeployed: the Vald Helm Operator has to report that it has deployed every ValdRelease.
func TestCompletedMeansDeployed(t *testing.T) {
	skip.Below(t, level.Merge)
	condition := func(kind, status, reason, message string) any {
		return map[string]any{"type": kind, "status": status, "reason": reason, "message": message}
	}
	installed := condition("Deployed", "True", "InstallSuccessful", "")
	cases := map[string]struct {
		reason  string
		reports []any
		after   time.Duration
		want    string
		message string
	}{
		"Deployed": {"It is complete.", []any{installed}, 0, "Completed=True/Succeeded", "VRS creation completed successfully."},
		"Initialized": {
			"The operator has only begun.", []any{condition("Initialized", "True", "", "")}, time.Hour, "Completed=Unknown/Progressing",
			"Waiting until the Vald Helm Operator has deployed: search-prod-green-a, ",
		},
		"Uninstalled": {
			"Vald is gone.", []any{condition("Deployed", "False", "UninstallSuccessful", "gone")}, 0, "Completed=False/Failed", "UninstallSuccessful: gone.",
		},
		"UpgradeFails": {"The last version is still deployed.",
			[]any{installed, condition("ReleaseFailed", "True", "UpgradeError", "no space")}, 0, "Completed=False/Failed",
			"failed: The Vald Helm Operator cannot deploy ValdRelease search-prod-green-a. UpgradeError: no space. " +
				"To change the spec: kubectl edit valdoperatorrelease my-vor -n search-prod"},
		"Irreconcilable": {
			"The operator cannot read its release.", []any{condition("Irreconcilable", "True", "ReconcileError", "no chart")},
			0, "Completed=False/Failed", "ReconcileError: no chart.",
		},
		"Silent": {"The operator reports within some seconds.", nil, silence, "Completed=Unknown/Progressing", "Waiting until"},
		"SilentForLong": {
			"There is probably none.", nil, silence + time.Second, "Completed=False/Failed",
			"failed: No Vald Helm Operator seems to run in the cluster of ValdRelease search-prod-green-a.",
		},
	}
	for name, tc := range cases {
		for _, objects := range []bool{false, true} {
			t.Run(name+map[bool]string{false: "Here", true: "InOtherClusters"}[objects], func(t *testing.T) {
				c := newCrossplane(object())
				c.Settings.Vald.DeliverObjects, c.clusters.reports = objects, tc.reports
				c.settle(t)
				c.provide(nil)
				c.Now = c.Now.Add(tc.after)
				answer := c.settle(t)
				if got := short(answer); got != provisioned+" WaitingCreateVrs=True/Succeeded "+tc.want || answer.Ready != strings.Contains(tc.want, "True") {
					t.Fatalf("\n%s\nwant %s, got %s", tc.reason, tc.want, got)
				}
				if got := answer.Conditions[2].Message; !strings.Contains(got, tc.message) {
					t.Errorf("\n%s\nwant %q, got %q", tc.reason, tc.message, got)
				}
				if got := c.status(t).Phase; (got == "Completed") != answer.Ready {
					t.Errorf("\n%s\ngot phase %s", tc.reason, got)
				}
			})
		}
	}
}

// TestFailedInstallationIsRetried: any write to a ValdRelease ends the growing delay of the Vald Helm Operator.
func TestFailedInstallationIsRetried(t *testing.T) {
	for reason, want := range map[string]bool{"InstallError": true, "UpgradeError": false} {
		c := oneCluster(false)
		c.clusters.reports = []any{map[string]any{"type": "ReleaseFailed", "status": "True", "reason": reason}}
		annotations := func() map[string]string {
			c.Now = c.Now.Add(time.Minute)
			c.run(t)
			return c.Objects[onlyRelease].GetAnnotations()
		}
		if before, after := annotations(), annotations(); maps.Equal(before, after) == want {
			t.Errorf("%s: want a change within a minute: %t, got %v and then %v", reason, want, before, after)
		}
	}
}

// TestInstallationIsRetriedAfterOldVald: until then, the namespace has no Vald.
func TestInstallationIsRetriedAfterOldVald(t *testing.T) {
	const successor = "ValdRelease/search-prod-next"
	c := oneCluster(false)
	c.run(t)
	c.clusters.reports = []any{map[string]any{"type": "ReleaseFailed", "status": "True", "reason": "InstallError"}}
	c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].Name = "next" })
	c.settle(t)
	before := c.Objects[successor].GetAnnotations()
	c.annotate(valdv1.AnnotationSwitchImmediately, "true")
	c.settle(t)
	if after := c.Objects[successor].GetAnnotations(); c.Objects[onlyRelease] != nil || maps.Equal(before, after) {
		t.Errorf("want only the new ValdRelease with another annotation, got %v with %v", c.Refs, after)
	}
}

// TestCompletedEndsWithDeletion of a ValdRelease, until Vald is deployed again.
func TestCompletedEndsWithDeletion(t *testing.T) {
	c := newCrossplane(object())
	c.settle(t)
	c.remove("ValdRelease/search-prod-green-a")
	if condition := ofPhases(c.pass(t))[2]; condition.Reason != finding.Progressing || condition.Message != "Waiting for VRS creation." {
		t.Errorf("want Progressing, got %s: %s", condition.Reason, condition.Message)
	}
	if answer := c.settle(t); short(answer) != atRest {
		t.Errorf("want %s, got %s", atRest, short(answer))
	}
}

// TestUninstallIsNoFailure: a user has deleted a ValdRelease, here or in another cluster.
func TestUninstallIsNoFailure(t *testing.T) {
	deleted := func(release map[string]any) {
		metadata := release["metadata"].(map[string]any)
		metadata["deletionTimestamp"], metadata["finalizers"] = "2026-01-01T00:00:00Z", []any{"helm.sdk.operatorframework.io/uninstall-release"}
		release["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Deployed", "status": "False", "reason": "UninstallSuccessful"}}}
	}
	cases := map[string]struct {
		reason  string
		objects bool
		delete  func(*crossplane)
		want    string
	}{
		"Here": {"The function creates it again later.", false, func(c *crossplane) {
			deleted(c.Objects["ValdRelease/search-prod-green-a"].Object)
		}, " WaitingCreateVrs=False/Failed Completed=Unknown/Progressing"},
		"InOtherCluster": {"provider-kubernetes creates it again later.", true, func(c *crossplane) {
			manifest, _, _ := unstructured.NestedFieldNoCopy(c.Objects["Object/search-prod-green-a.id-green-a"].Object, "status", "atProvider", "manifest")
			deleted(manifest.(map[string]any))
		}, " WaitingCreateVrs=True/Succeeded Completed=Unknown/Progressing"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCrossplane(object())
			c.Settings.Vald.DeliverObjects = tc.objects
			c.settle(t)
			c.provide(nil)
			c.settle(t)
			tc.delete(c)
			if got := short(c.pass(t)); got != provisioned+tc.want {
				t.Errorf("\n%s\nwant %s, got %s", tc.reason, provisioned+tc.want, got)
			}
			if got := c.status(t).Clusters[0]; got.Deployed != nil || got.Reason != "" {
				t.Errorf("\n%s\nwant no report about the deleted ValdRelease, got %v, %s", tc.reason, *got.Deployed, got.Reason)
			}
		})
	}
}

// TestProviderReadsReportEveryMinute until Vald is deployed. By itself, it reads the report every ten minutes.
func TestProviderReadsReportEveryMinute(t *testing.T) {
	c := newCrossplane(object())
	c.Settings.Vald.DeliverObjects, c.clusters.reports = true, nil
	c.settle(t)
	requests := map[string]bool{}
	request := func() string {
		return c.Objects["Object/search-prod-green-a.id-green-a"].GetAnnotations()["chroma.chromadotnet.org/reconcile-request"]
	}
	for range 12 {
		c.Now = c.Now.Add(10 * time.Second)
		c.pass(t)
		requests[request()] = true
	}
	if len(requests) != 3 {
		t.Errorf("want one request a minute, got %v", requests)
	}
	c.clusters.reports = newClusters().reports
	c.provide(nil)
	before := request()
	c.Now = c.Now.Add(time.Hour)
	if c.settle(t); request() != before {
		t.Errorf("want no request after the deployment, got %s", request())
	}
}
