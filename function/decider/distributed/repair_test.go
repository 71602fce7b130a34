package distributed_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/wire"
)

const workQueuePod = "Pod/work-queue-service-0"

func (c *cluster) replicas(role string) int {
	value, _, _ := unstructured.NestedFieldNoCopy(c.Resource(role).Object, "spec", "replicas")
	return int(value.(float64))
}

// unready makes a workload and its Pod not ready.
func (c *cluster) unready(role, pod string) {
	_ = unstructured.SetNestedField(c.Resource(role).Object, float64(0), "status", "readyReplicas")
	_ = unstructured.SetNestedField(c.Resource(role).Object, float64(0), "status", "availableReplicas")
	_ = unstructured.SetNestedSlice(c.Objects[pod].Object, []any{map[string]any{"type": "Ready", "status": "False"}}, "status", "conditions")
}

func (c *cluster) after(d time.Duration) {
	c.Now = c.Now.Add(d)
	c.pass()
}

func TestWorkQueueRestartsOncePerIncident(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.WorkQueue)
	c.unready(role, workQueuePod)
	c.pass()
	c.after(179 * time.Second)
	if c.replicas(role) != 1 || c.condition(finding.Repaired).Status != metav1.ConditionFalse {
		t.Fatalf("nothing is repaired before 180 s")
	}
	if c.Last.TTL != time.Second {
		t.Errorf("the next reconciliation comes when the time is up, got %s", c.Last.TTL)
	}
	c.after(time.Second)
	if c.replicas(role) != 0 {
		t.Fatalf("the work queue is restarted by replicas 0: a template change does not replace a Pod that never got ready")
	}
	want := c.condition(finding.Repaired)
	if want.Status != metav1.ConditionTrue || want.Reason != finding.WorkQueueRestarted ||
		!strings.Contains(want.Message, "restarted the work queue at 2026-11-01T12:03:00Z") {
		t.Errorf("the restart is told with its time, got %+v", want)
	}

	c.after(5 * time.Second)
	if c.replicas(role) != 0 {
		t.Fatalf("its Pod is still there")
	}
	c.Resource(role).Object["status"] = map[string]any{"observedGeneration": c.Resource(role).GetGeneration(), "replicas": 0}
	c.after(time.Second)
	if c.replicas(role) != 0 {
		t.Fatalf("the StatefulSet says that its Pod is gone, and the Pod is still there")
	}
	delete(c.Objects, workQueuePod)
	c.after(time.Second)
	if c.replicas(role) != 1 {
		t.Fatalf("with its Pod gone the work queue gets another")
	}

	// The new Pod does not get ready either.
	c.rollOut(c.Resource(role))
	c.unready(role, workQueuePod)
	c.after(time.Second)
	c.after(time.Hour)
	c.after(time.Hour)
	if c.replicas(role) != 1 {
		t.Errorf("once per incident")
	}
	if diff := cmp.Diff(want, c.condition(finding.Repaired)); diff != "" {
		t.Errorf("the condition is constant: -want, +got:\n%s", diff)
	}

	// It heals, and falls ill again.
	c.rollOut(c.Resource(role))
	c.after(time.Second)
	if !c.Last.Ready || c.status().Repairs[chart.WorkQueue].UnreadySince != nil {
		t.Fatalf("the incident is over: %+v, %+v", c.status().Repairs, c.condition(finding.ServerReady))
	}
	c.unready(role, workQueuePod)
	c.after(time.Second)
	c.after(180 * time.Second)
	if c.replicas(role) != 0 {
		t.Errorf("another incident has its own restart")
	}
}

func TestWorkQueueRestartsOnlyWithStorage(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.WorkQueue)
	c.unready(role, workQueuePod)
	c.checks.ObjectStorage = finding.Finding{Reason: finding.Unreachable}
	c.pass()
	c.after(time.Hour)
	if c.replicas(role) != 1 {
		t.Fatal("without storage a restart would not help")
	}
	c.checks.ObjectStorage = finding.Finding{Reason: finding.CheckPassed}
	c.after(time.Second)
	c.after(179 * time.Second)
	if c.replicas(role) != 1 {
		t.Fatal("180 s since the storage was there")
	}
	c.after(time.Second)
	if c.replicas(role) != 0 {
		t.Fatal("the storage has been there for 180 s")
	}
}

func TestSysdbRestartsOncePerIncident(t *testing.T) {
	skip.Below(t, level.Merge)
	c := running(t, "52ce844")
	role := workloadRole(chart.SysDB)
	generation := c.Resource(role).GetGeneration()
	list := c.Objects["MemberList/fn-consumer-memberlist"]
	lose := func() {
		_ = unstructured.SetNestedSlice(list.Object, []any{map[string]any{"member_id": "fn-consumer-of-before"}}, "spec", "members")
	}
	lose()
	c.pass()
	if !c.Last.Ready || c.Last.TTL != 30*time.Second {
		t.Errorf("all is ready, and looked at every 30 s, got ready %t and %s", c.Last.Ready, c.Last.TTL)
	}
	c.after(155 * time.Second)
	if c.Last.TTL != 25*time.Second {
		t.Errorf("the next reconciliation comes when the time is up, got %s", c.Last.TTL)
	}
	c.after(24 * time.Second)
	if c.Resource(role).GetGeneration() != generation {
		t.Fatal("nothing is repaired before 180 s")
	}
	c.after(time.Second)
	annotations, _, _ := unstructured.NestedStringMap(c.Resource(role).Object, "spec", "template", "metadata", "annotations")
	if at := annotations["chroma.chromadotnet.org/restarted-at"]; at != "2026-11-01T12:03:00Z" {
		t.Fatalf("the sysdb, a Deployment, is restarted by an annotation of its template, got %q", at)
	}
	if got := c.condition(finding.Repaired); got.Reason != finding.SysdbLeaderLost || !strings.Contains(got.Message, "2026-11-01T12:03:00Z") {
		t.Errorf("Repaired: got %+v", got)
	}
	generation = c.Resource(role).GetGeneration()
	c.rollOut(c.Resource(role))
	lose() // It does not help.
	for range 5 {
		c.after(time.Hour)
	}
	if c.Resource(role).GetGeneration() != generation {
		t.Error("once per incident, and the annotation stays")
	}
	c.listMembers()
	c.after(time.Second)
	lose()
	c.after(time.Second)
	c.after(180 * time.Second)
	if c.Resource(role).GetGeneration() == generation {
		t.Error("another incident has its own restart")
	}
}

func TestSysdbRestartsOnlyWhenReady(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.SysDB)
	_ = unstructured.SetNestedSlice(c.Objects["MemberList/query-service-memberlist"].Object, []any{}, "spec", "members")
	c.pass()
	c.after(100 * time.Second)
	c.unready(role, "Pod/sysdb-0")
	c.after(time.Second)
	c.rollOut(c.Resource(role))
	_ = unstructured.SetNestedSlice(c.Objects["MemberList/query-service-memberlist"].Object, []any{}, "spec", "members")
	generation := c.Resource(role).GetGeneration()
	c.after(time.Second)
	c.after(100 * time.Second)
	if c.Resource(role).GetGeneration() != generation {
		t.Error("the sysdb has to be ready as long as the list lacks Pods")
	}
}

func TestRestartContinuesAfterLostStatus(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.WorkQueue)
	c.unready(role, workQueuePod)
	c.pass()
	status := c.XR.Object["status"]
	c.after(180 * time.Second)
	c.XR.Object["status"] = status
	for i := range 3 {
		c.after(10 * time.Second)
		if c.replicas(role) != 0 || !strings.Contains(c.condition(finding.Repaired).Message, "12:03:00Z") {
			t.Fatalf("pass %d goes on with the restart that the object shows, got %d replicas, %+v", i, c.replicas(role), c.condition(finding.Repaired))
		}
	}
}

func TestStuckRolloutNamesPodAndCommand(t *testing.T) {
	for _, name := range []string{chart.LogService, chart.QueryService, chart.CompactionService, chart.GarbageCollector} {
		t.Run(name, func(t *testing.T) {
			c := running(t, "52ce844")
			role := workloadRole(name)
			set := c.Resource(role)
			pod := fmt.Sprintf("%s-0", set.GetName())
			c.unready(role, "Pod/"+pod)
			labels := c.Objects["Pod/"+pod].GetLabels()
			labels["controller-revision-hash"] = "before"
			c.Objects["Pod/"+pod].SetLabels(labels)
			_ = unstructured.SetNestedField(set.Object, "after", "status", "updateRevision")
			c.pass()
			got := c.condition(finding.ServerReady)
			if got.Reason != finding.RolloutStuck || !strings.HasSuffix(got.Message, "kubectl delete pod "+pod+" -n vectors") {
				t.Errorf("it names the Pod and the command, got %+v", got)
			}
		})
	}
}

func TestExitCode132IsExplained(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.QueryService)
	c.unready(role, "Pod/query-service-0")
	_ = unstructured.SetNestedSlice(c.Objects["Pod/query-service-0"].Object, []any{map[string]any{
		"name": "query-service", "lastState": map[string]any{"terminated": map[string]any{"exitCode": int64(132)}},
	}}, "status", "containerStatuses")
	c.pass()
	if got := c.condition(finding.ServerReady); got.Reason != finding.IllegalInstruction || !strings.Contains(got.Message, "AVX-512") {
		t.Errorf("exit code 132 is explained, got %+v", got)
	}
}

// A Pod of a StatefulSet comes back with the same name and another address.
func TestStaleAddressInMemberList(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.SysDB)
	listed := func(address string) {
		_ = unstructured.SetNestedField(c.Objects["Pod/query-service-0"].Object, "10.0.0.7", "status", "podIP")
		list := c.Objects["MemberList/query-service-memberlist"]
		_ = unstructured.SetNestedSlice(list.Object, []any{
			map[string]any{"member_id": "query-service-0", "member_ip": address}, map[string]any{"member_id": "query-service-1"},
		}, "spec", "members")
	}
	generation := c.Resource(role).GetGeneration()
	listed("10.0.0.7")
	c.pass()
	c.after(180 * time.Second)
	if c.Resource(role).GetGeneration() != generation {
		t.Fatal("a list with the Pod's address lacks nothing")
	}
	listed("10.0.0.6")
	c.pass()
	c.after(180 * time.Second)
	if c.Resource(role).GetGeneration() == generation {
		t.Errorf("nobody reaches the Pod by an address of before: the sysdb is restarted, got %+v", c.condition(finding.Repaired))
	}
}

// forbidden pass: an admission policy refuses any change of a role with 403, and Crossplane ends such a reconciliation before the
// status is written. True: the reconciliation was such a one.
func (c *cluster) forbidden(role string) bool {
	before, status := c.Resource(role), wire.Object(c.XR.Object["status"])
	c.pass()
	if c.Resource(role).GetGeneration() == before.GetGeneration() {
		return false
	}
	c.Objects[c.Refs[role]], c.XR.Object["status"] = before, status
	conditions := slices.DeleteFunc(status["conditions"].([]any), func(of any) bool { return of.(map[string]any)["type"] == "Synced" })
	status["conditions"] = conditions
	c.SetSynced("False", fmt.Sprintf(`cannot compose resources: cannot apply composed resource %q: the policy forbids it`, role))
	return true
}

// Meanwhile at least each second reconciliation writes the status.
func TestRefusedRestartIsTriedAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		component string
		fail      func(*cluster)
		repaired  func(*cluster) bool
	}{
		chart.WorkQueue: {
			component: chart.WorkQueue,
			fail:      func(c *cluster) { c.unready(workloadRole(chart.WorkQueue), workQueuePod) },
			repaired:  func(c *cluster) bool { return c.replicas(workloadRole(chart.WorkQueue)) == 0 },
		},
		chart.SysDB: {
			component: chart.SysDB,
			fail: func(c *cluster) {
				_ = unstructured.SetNestedSlice(c.Objects["MemberList/fn-consumer-memberlist"].Object, []any{}, "spec", "members")
			},
			repaired: func(c *cluster) bool {
				annotations, _, _ := unstructured.NestedStringMap(c.Resource(workloadRole(chart.SysDB)).Object, "spec", "template", "metadata", "annotations")
				return annotations[chart.AnnotationRestartedAt] != ""
			},
		},
	}
	for name, tc := range cases {
		for spec, version := range map[string]string{"": "52ce844", "of a spec that is refused": "0123456"} {
			t.Run(name+" "+spec, func(t *testing.T) {
				c := running(t, "52ce844")
				role := workloadRole(tc.component)
				c.spec()["version"] = version
				tc.fail(c)
				c.pass()
				c.Now = c.Now.Add(180 * time.Second)
				lost, last := 0, -2
				for i := range 30 {
					if c.forbidden(role) {
						if lost++; last == i-1 {
							t.Fatal("the status is not written")
						}
						last = i
					} else if got := c.condition(finding.Repaired); got.Reason != finding.NothingRepaired {
						t.Fatalf("nothing was repaired, got %+v", got)
					} else if got := c.condition(finding.UpgradeBlocked); spec == "" && got.Reason != finding.WriteRefused {
						t.Fatalf("it is told that the API refuses it, got %+v", got)
					}
					c.Now = c.Now.Add(5 * time.Second)
				}
				if lost == 0 || lost > 15 {
					t.Errorf("of 30 reconciliations %d end before the status is written", lost)
				}
				for range 30 {
					c.after(5 * time.Second)
				}
				if !tc.repaired(c) || c.condition(finding.Repaired).Reason == finding.NothingRepaired {
					t.Errorf("once it is allowed the repair comes, got %+v", c.condition(finding.Repaired))
				}
			})
		}
	}
}

func TestMemberListOfOtherVersion(t *testing.T) {
	for name, version := range map[string]string{"Held": "0123456", "WaitingForAJob": "52ce844"} {
		t.Run(name, func(t *testing.T) {
			c := running(t, "93652ec")
			if version == "52ce844" {
				c.spec()["postgres"].(map[string]any)["database"] = "other" // It is not checked.
				c.checks.Postgres = finding.Finding{Reason: finding.Timeout}
			}
			c.spec()["version"] = version
			for range 2 {
				c.unlist("query-service-memberlist")
				c.after(time.Hour)
				if got := c.condition(finding.Repaired); got.Reason != finding.NothingRepaired {
					t.Fatalf("a list that lacks Pods for a moment, got %+v", got)
				}
				c.listMembers()
				c.after(time.Second)
				if got := c.status().Repairs[chart.SysDB]; got.UnreadySince != nil {
					t.Fatalf("the incident is over, got %+v", got)
				}
			}
		})
	}
}

func TestFailedRestartNamesPodAndCommand(t *testing.T) {
	skip.Below(t, level.Merge)
	c := running(t, "52ce844")
	role := workloadRole(chart.WorkQueue)
	restart := func() {
		t.Helper()
		c.unready(role, workQueuePod)
		c.after(time.Second)
		if c.after(180 * time.Second); c.replicas(role) != 0 {
			t.Fatal("it is restarted")
		}
		delete(c.Objects, workQueuePod)
		c.Resource(role).Object["status"] = map[string]any{"observedGeneration": c.Resource(role).GetGeneration(), "replicas": 0}
		c.after(time.Second)
		c.rollOut(c.Resource(role))
		c.unready(role, workQueuePod)
	}
	restart()
	c.checks.ObjectStorage = finding.Finding{Reason: finding.Unreachable}
	c.after(time.Second)
	c.checks.ObjectStorage = finding.Finding{Reason: finding.CheckPassed}
	restart()

	c.after(100 * time.Second)
	if got := c.condition(finding.ServerReady); got.Reason != finding.ComponentsStarting {
		t.Errorf("it loads, got %+v", got)
	}
	c.after(80 * time.Second)
	if got := c.condition(finding.ServerReady); got.Reason != finding.RolloutStuck ||
		!strings.HasSuffix(got.Message, "kubectl delete pod work-queue-service-0 -n vectors") {
		t.Errorf("it names the Pod and the command, got %+v", got)
	}
}

func TestFrontendsRestartAfterLostSysDB(t *testing.T) {
	for _, replaced := range []bool{false, true} {
		c := running(t, "52ce844")
		c.spec()["frontend"] = map[string]any{"replicas": float64(3)}
		c.converge()
		sysdb, frontend := workloadRole(chart.SysDB), workloadRole(chart.Frontend)
		want := []int{int(c.Resource(frontend).GetGeneration()), 3}
		c.loseSysDB()
		c.after(10 * time.Minute)
		c.rollOut(c.Resource(sysdb))
		created := c.Now.Add(-time.Hour)
		if replaced {
			created = c.Now
			want[0]++
		}
		c.Objects["Pod/sysdb-0"].SetCreationTimestamp(metav1.NewTime(created))
		if c.pass().Ready == replaced {
			t.Errorf("a new sysdb: %t, got %+v", replaced, c.condition(finding.ServerReady))
		}
		c.after(time.Minute)
		c.settle()
		if diff := cmp.Diff(want, []int{int(c.Resource(frontend).GetGeneration()), c.replicas(frontend)}); diff != "" {
			t.Errorf("a new sysdb: %t, generation and replicas of the frontends: -want, +got:\n%s", replaced, diff)
		}
	}
}

// loseSysDB marks its Pod as Kubernetes does on a lost Node.
func (c *cluster) loseSysDB() {
	c.unready(workloadRole(chart.SysDB), "Pod/sysdb-0")
	_ = unstructured.SetNestedSlice(c.Objects["Pod/sysdb-0"].Object, []any{
		map[string]any{"type": "Ready", "status": "False", "lastTransitionTime": c.Now.Format(time.RFC3339)},
		map[string]any{"type": "ContainersReady", "status": "True"},
	}, "status", "conditions")
}

func TestCompactorsRestartWhenTheyCanStartAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	for away, restarts := range map[time.Duration]int{time.Minute: 1, 20 * time.Minute: 0} {
		c := running(t, "52ce844")
		c.spec()["compactionService"] = map[string]any{"replicas": float64(3)}
		c.pass()
		c.settle()
		sysdb, compactors := workloadRole(chart.SysDB), workloadRole(chart.CompactionService)
		before := c.Resource(compactors).GetGeneration()
		since := func() int { return int(c.Resource(compactors).GetGeneration() - before) }
		c.loseSysDB()
		c.unready(compactors, "Pod/compaction-service-0")
		c.after(time.Minute)
		c.rollOut(c.Resource(sysdb))
		c.Objects["Pod/sysdb-0"].SetCreationTimestamp(metav1.NewTime(c.Now))
		c.pass()
		c.after(away)
		got := []int{since()}
		c.rollOut(c.Resource(compactors))
		for range 2 {
			c.after(time.Minute)
			c.settle()
		}
		if diff := cmp.Diff([]int{0, restarts, 3}, append(got, since(), c.replicas(compactors))); diff != "" {
			t.Errorf("after %s: restarts without and with the Node, and replicas: -want, +got:\n%s", away, diff)
		}
	}
}
