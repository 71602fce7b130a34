package distributed_test

import (
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Crossplane ends such a reconciliation before it writes the status.
func TestRefusedWriteWaitsForItsRetry(t *testing.T) {
	skip.Below(t, level.Merge)
	c := newCluster(t, "52ce844")
	role := workloadRole(chart.SysDB)
	for range 4 { // ServiceAccount, Roles, RoleBindings, Job.
		c.pass()
	}
	c.settle()
	refuse := func() {
		delete(c.Objects, c.Refs[role])
		c.SetSynced("False",
			`cannot compose resources: cannot apply composed resource "deployment-sysdb": deployments.apps "sysdb" is forbidden: exceeded quota: few`)
	}
	refuse()
	c.pass()
	if c.has(role) {
		t.Fatal("what was refused is left out")
	}
	got := c.condition(finding.ServerReady)
	if got.Reason != finding.WriteRefused || !strings.Contains(got.Message, `Deployment sysdb: deployments.apps "sysdb" is forbidden: exceeded quota: few`) {
		t.Errorf("it is reported with the words of the API, got %+v", got)
	}
	waits := []time.Duration{10 * time.Second, 20 * time.Second, 40 * time.Second, time.Minute, time.Minute}
	for i, wait := range waits {
		c.after(wait - time.Second)
		if c.has(role) {
			t.Fatalf("try %d comes after %s", i, wait)
		}
		c.after(time.Second)
		if !c.has(role) {
			t.Fatalf("try %d does not come after %d s: %+v", i, wait, c.status().Retries)
		}
		refuse()
		c.pass()
		if c.has(role) {
			t.Fatalf("try %d was refused as well", i)
		}
	}
	c.spec()["sysdb"] = map[string]any{"resources": map[string]any{"limits": map[string]any{"memory": "256Mi"}}}
	c.pass()
	if !c.has(role) {
		t.Errorf("other content is tried at once")
	}
	c.after(time.Minute)
	if retries := c.status().Retries; len(retries) > 0 {
		t.Errorf("what was written is refused no more, got %+v", retries)
	}
}

func TestInvalidWriteKeepsObject(t *testing.T) {
	c := running(t, "52ce844")
	c.spec()["frontend"] = map[string]any{"nodeSelector": map[string]any{"pool": "a"}}
	c.SetSynced("False", "Unsynced resources: deployment-rust-frontend-service, other")
	before := generationsOf(c)
	c.pass()
	if before["deployment-rust-frontend-service"] != generationsOf(c)["deployment-rust-frontend-service"] || len(c.Resources()) != objectsOfNewest {
		t.Errorf("the observed objects stay until the next try")
	}
	if got := c.condition(finding.UpgradeBlocked); got.Reason != finding.WriteRefused ||
		!strings.Contains(got.Message, "kubectl events --for=chroma.chroma.chromadotnet.org/demo -n vectors") {
		t.Errorf("it is reported, with the place of the API's words, got %+v", got)
	}
}

func TestRefusedAccountInTakenNamespace(t *testing.T) {
	c := newCluster(t, "52ce844")
	c.pass()
	account := c.add("v1", "ServiceAccount", "sysdb-serviceaccount", nil)
	account.SetOwnerReferences(ownedBy("Chroma", "other", "2"))
	c.SetSynced("False", "Unsynced resources: serviceaccount-sysdb-serviceaccount")
	for _, wait := range []time.Duration{time.Second, 20 * time.Second, time.Hour} {
		c.after(wait)
		if got := c.condition(finding.ServerReady); got.Reason != finding.DistributedNamespaceTaken {
			t.Errorf("after %s: ServerReady: got %+v", wait, got)
		}
		if got := c.condition(finding.UpgradeBlocked); got.Reason != finding.NotBlocked {
			t.Errorf("after %s nothing is written that could be refused, got %+v", wait, got)
		}
		if c.Last.TTL != 10*time.Second {
			t.Errorf("after %s the next reconciliation comes in %s", wait, c.Last.TTL)
		}
	}
	if retries := c.status().Retries; len(retries) > 0 {
		t.Errorf("nothing is tried again, got %+v", retries)
	}
}

func TestRefusedWriteOfLaterTier(t *testing.T) {
	c := running(t, "52ce844")
	c.spec()["queryService"] = map[string]any{"replicas": 3}
	c.SetSynced("False", `cannot compose resources: cannot apply composed resource "statefulset-query-service": exceeded quota: few`)
	c.pass()
	if got := c.condition(finding.UpgradeBlocked); got.Reason != finding.WriteRefused {
		t.Fatalf("its tier is reached, got %+v", got)
	}
	c.unready(workloadRole(chart.LogService), "Pod/rust-log-service-0")
	for _, wait := range []time.Duration{time.Second, time.Hour} {
		c.after(wait)
		for _, kind := range []finding.ConditionType{finding.ServerReady, finding.UpgradeBlocked} {
			if got := c.condition(kind); got.Reason == finding.WriteRefused {
				t.Errorf("after %s it waits for the log: got %+v", wait, got)
			}
		}
		if c.Last.TTL != 3*time.Second {
			t.Errorf("after %s the next reconciliation comes in %s", wait, c.Last.TTL)
		}
	}
	if retries := c.status().Retries; len(retries) > 0 {
		t.Errorf("nothing is tried again, got %+v", retries)
	}
}
