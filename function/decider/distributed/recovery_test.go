package distributed_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Nobody else deletes a Job that kubectl delete --cascade=orphan left, and its template cannot change.
func TestOrphanedJobIsAdoptedUnchanged(t *testing.T) {
	before := running(t, "52ce844")
	orphan := before.Resource(job)
	orphan.SetOwnerReferences(nil)

	c := newCluster(t, "52ce844")
	c.Put(orphan)
	for range 4 { // ServiceAccount, Roles, RoleBindings, Job.
		c.pass()
	}
	if !c.has(job) || url(c) != url(before) {
		t.Fatalf("the orphan is taken as it is, got %v", c.condition(finding.ServerReady))
	}
	for range 20 {
		if c.pass(); c.Last.Ready {
			return
		}
		c.settle()
	}
	t.Errorf("the system gets ready, got %v", c.condition(finding.ServerReady))
}

func TestUpdateWithForeignConfigMapKey(t *testing.T) {
	skip.Below(t, level.Merge)
	c := running(t, "93652ec")
	c.spec()["version"] = "52ce844"
	for range 20 {
		for role, object := range c.Resources() {
			if strings.HasPrefix(role, "configmap-") {
				_ = unstructured.SetNestedField(object.Object, "of another user", "data", "notes")
			}
		}
		c.pass()
		c.settle()
	}
	if got := c.status().Version; got != "52ce844" {
		t.Errorf("the update goes through, got version %q, %v", got, c.condition(finding.ServerReady))
	}
}

// The fn-consumers of 93652ec are no members. Restarting the sysdb would not list them.
func TestVersionWithoutMemberList(t *testing.T) {
	c := running(t, "93652ec")
	c.spec()["version"] = "52ce844"
	c.held[workloadRole(chart.LogService)] = true
	for range 4 {
		c.pass()
		c.settle()
		_ = unstructured.SetNestedSlice(c.Objects["MemberList/fn-consumer-memberlist"].Object, []any{}, "spec", "members")
	}
	for range 5 {
		c.after(time.Minute)
	}
	if got := c.condition(finding.Repaired); got.Reason != finding.NothingRepaired {
		t.Errorf("nothing is repaired, got %+v", got)
	}
}

func TestWorkQueueStuckAfterRestart(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.WorkQueue)
	c.unready(role, workQueuePod)
	_ = unstructured.SetNestedField(c.Resource(role).Object, "after", "status", "updateRevision")
	labels := c.Objects[workQueuePod].GetLabels()
	labels["controller-revision-hash"] = "before"
	c.Objects[workQueuePod].SetLabels(labels)
	c.pass()
	if got := c.condition(finding.ServerReady); got.Reason == finding.RolloutStuck {
		t.Errorf("the repair comes by itself, got %+v", got)
	}
	at := c.Now.Add(time.Minute).Format(time.RFC3339)
	c.XR.Object["status"].(map[string]any)["repairs"] = map[string]any{chart.WorkQueue: map[string]any{
		"unreadySince": c.Now.Format(time.RFC3339), "restarted": at, "reason": string(finding.WorkQueueRestarted),
	}}
	annotations := c.Resource(role).GetAnnotations()
	annotations[v1alpha1.Group+"/restarted-at"] = at
	c.Resource(role).SetAnnotations(annotations)
	c.pass()
	if got := c.condition(finding.ServerReady); got.Reason != finding.RolloutStuck ||
		!strings.Contains(got.Message, "kubectl delete pod work-queue-service-0 -n vectors") {
		t.Errorf("it names the Pod and the command, got %+v", got)
	}
}

func TestRefusedSpecIsReconciledEachMinute(t *testing.T) {
	c := newCluster(t, "52ce844")
	c.checks = distributed.Checks{}
	c.spec()["version"] = "fffffff"
	c.pass()
	if got := c.Last.TTL; got != time.Minute {
		t.Errorf("a refused spec waits for a user, got %s, %+v", got, c.condition(finding.ServerReady))
	}
}

func TestXChromaWithoutClaim(t *testing.T) {
	c := newCluster(t, "52ce844")
	c.XR.Object["kind"] = v1alpha1.KindXChroma
	for range 3 {
		c.pass()
	}
	if got := c.condition(finding.ServerReady); got.Reason != finding.ClaimRequired || len(c.Resources()) > 0 {
		t.Errorf("nothing is composed, got %v, %+v", roles(c), got)
	}
}

func TestDeletedAccountIsCreatedAgain(t *testing.T) {
	c := running(t, "52ce844")
	delete(c.Objects, c.Refs["serviceaccount-sysdb-serviceaccount"])
	before := len(c.Resources())
	c.pass()
	if len(c.Resources()) != before+1 || !c.Last.Ready {
		t.Errorf("the account is made again beside %d objects, got %d, %+v", before, len(c.Resources()), c.condition(finding.ServerReady))
	}
}

func TestEventsOfClaimBackedXR(t *testing.T) {
	c := running(t, "52ce844")
	c.spec()["frontend"] = map[string]any{"nodeSelector": map[string]any{"pool": "a"}}
	c.SetSynced("False", "Unsynced resources: deployment-rust-frontend-service")
	c.XR.Object["kind"] = v1alpha1.KindXChroma
	request := c.Request(c.Last.Requirements)
	request.ClaimBacked = true
	request.XR.SetNamespace("") // It is cluster-scoped.
	answer, err := distributed.Decide(request, c.checks)
	if err != nil {
		t.Fatal(err)
	}
	c.Last = answer
	if got := c.condition(finding.UpgradeBlocked); !strings.Contains(got.Message, "kubectl events --for=xchroma.chroma.chromadotnet.org/demo -n default") {
		t.Errorf("the command finds them, got %+v", got)
	}
}

func TestInvalidWriteWaitsForRetry(t *testing.T) {
	c := running(t, "52ce844")
	c.SetSynced("False", "Unsynced resources: role-lease-watcher, role-pod-watcher, and service-sysdb")
	c.pass()
	var got []string
	for _, retry := range c.status().Retries {
		got = append(got, retry.Role)
	}
	if diff := cmp.Diff([]string{"role-lease-watcher", "role-pod-watcher", "service-sysdb"}, got); diff != "" {
		t.Errorf("each waits for its next try: -want, +got:\n%s", diff)
	}
}
