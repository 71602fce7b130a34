package distributed_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestServerReadyExplainsPod(t *testing.T) {
	skip.Below(t, level.Merge)
	ended := func(code int64, because, message string) map[string]any {
		return map[string]any{"containerStatuses": []any{map[string]any{"name": "query-service", "lastState": map[string]any{
			"terminated": map[string]any{"exitCode": code, "reason": because, "message": message},
		}}}}
	}
	waiting := func(because string) map[string]any {
		return map[string]any{"containerStatuses": []any{map[string]any{
			"name": "query-service", "image": "docker.io/chromadb/query-service:52ce844", "state": map[string]any{"waiting": map[string]any{"reason": because}},
		}}}
	}
	cases := map[string]struct {
		reason string
		status map[string]any
		want   finding.Reason
		fact   string
		detail string
	}{
		"Starting": {reason: "nobody has to help", status: map[string]any{}, want: finding.ComponentsStarting},
		"Unschedulable": {reason: "the scheduler's message", status: map[string]any{"conditions": []any{
			map[string]any{"type": "PodScheduled", "status": "False", "message": "0/3 nodes are available."},
		}}, want: finding.Unschedulable, fact: "query-service-0", detail: "0/3 nodes are available."},
		"IPv6": {reason: "no setting helps", status: map[string]any{"podIP": "fd00::10"}, want: finding.IPv6Unsupported, detail: "Pod query-service-0"},
		"Pull": {
			reason: "the image cannot be pulled", status: waiting("ImagePullBackOff"), want: finding.ImagePullBackOff, fact: "docker.io/chromadb/query-service:52ce844",
		},
		"Config": {
			reason: "a Secret is missing, perhaps",
			status: waiting("CreateContainerConfigError"), want: finding.ContainerError, fact: "query-service-0", detail: "CreateContainerConfigError",
		},
		"OutOfMemory": {reason: "its limit is too low", status: ended(137, "OOMKilled", ""), want: finding.OOMKilled, fact: "query-service-0"},
		"PullForInit": {
			reason: "the init container has the same image", want: finding.ImagePullBackOff,
			status: map[string]any{"initContainerStatuses": waiting("ImagePullBackOff")["containerStatuses"]},
		},
		"NoAVX512": {
			reason: "exit code 132 is SIGILL", status: ended(132, "Error", ""), want: finding.IllegalInstruction, fact: "query-service-0", detail: "AVX-512",
		},
		"Completed": {
			reason: "Chroma's services exit 0 when their configuration is not valid",
			status: ended(0, "Completed", ""), want: finding.Completed, fact: "query-service-0",
		},
		"Crash": {reason: "what the container said last", status: ended(1, "Error", "no bucket"), want: finding.CrashLoopBackOff, fact: "1", detail: "no bucket"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := running(t, "52ce844")
			c.unready(workloadRole(chart.QueryService), "Pod/query-service-0")
			c.Objects["Pod/query-service-0"].Object["status"] = tc.status
			c.pass()
			got := c.condition(finding.ServerReady)
			known := tc.fact == "" || slices.Contains(slices.Collect(maps.Values(got.Finding.Facts)), tc.fact)
			if got.Reason != tc.want || !known || !strings.Contains(got.Message, tc.detail) {
				t.Errorf("\n%s\nServerReady: want %s with %q and %q, got %+v", tc.reason, tc.want, tc.fact, tc.detail, got)
			}
		})
	}
}

// A message that changes starts another reconciliation.
func TestStuckRolloutHasConstantMessage(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.LogService)
	c.unready(role, "Pod/rust-log-service-0")
	pod := c.Objects["Pod/rust-log-service-0"]
	labels := pod.GetLabels()
	labels["controller-revision-hash"] = "before"
	pod.SetLabels(labels)
	_ = unstructured.SetNestedField(c.Resource(role).Object, "after", "status", "updateRevision")
	say := func(words string, restarts int64) string {
		_ = unstructured.SetNestedSlice(pod.Object, []any{map[string]any{
			"name": "rust-log-service", "restartCount": restarts, "lastState": map[string]any{"terminated": map[string]any{"exitCode": int64(1), "message": words}},
		}}, "status", "containerStatuses")
		c.pass()
		return c.condition(finding.ServerReady).Message
	}
	first := say("12:00:01 try 1 of 10", 1)
	if second := say("12:00:07 try 2 of 10", 2); second != first || !strings.Contains(first, "rust-log-service-0") {
		t.Errorf("the message is constant:\n%s\n%s", first, second)
	}
}

func TestRestartWaitsForPodOnLostNode(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.WorkQueue)
	c.unready(role, workQueuePod)
	c.pass()
	c.after(180 * time.Second)
	if c.replicas(role) != 0 {
		t.Fatal("the work queue is restarted")
	}
	pod := c.Objects[workQueuePod]
	_ = unstructured.SetNestedField(pod.Object, "node-7", "spec", "nodeName")
	deleted := metav1.NewTime(c.Now.Add(30 * time.Second))
	pod.SetDeletionTimestamp(&deleted)
	c.after(40 * time.Second)
	if got := c.condition(finding.ServerReady); got.Reason != finding.ComponentsStarting || !strings.Contains(got.Message, "when its old Pod is gone") {
		t.Errorf("within its grace period it is waited for, got %+v", got)
	}
	if c.after(20 * time.Second); c.condition(finding.ServerReady).Reason != finding.ComponentsStarting {
		t.Errorf("a Pod that stays does not show a lost Node, got %+v", c.condition(finding.ServerReady))
	}
	c.add("v1", "Node", "node-7", map[string]any{}).SetNamespace("")
	c.pass()
	got := c.condition(finding.ServerReady)
	if got.Reason != finding.NodeLost || got.Finding.Facts["node"] != "node-7" {
		t.Errorf("then a user is asked for help, got %+v", got)
	}
	if c.after(time.Hour); c.condition(finding.ServerReady).Message != got.Message || c.replicas(role) != 0 {
		t.Errorf("the message is constant, and no other Pod is asked for, got %+v", c.condition(finding.ServerReady))
	}
}

func TestRefusedPodsAreReported(t *testing.T) {
	c := running(t, "52ce844")
	set, deployment := workloadRole(chart.QueryService), workloadRole(chart.Frontend)
	gone := func(role, app string) {
		for name, other := range c.Objects {
			if other.GetKind() == "Pod" && other.GetLabels()["app"] == app {
				delete(c.Objects, name)
			}
		}
		c.Resource(role).Object["status"] = map[string]any{"observedGeneration": c.Resource(role).GetGeneration()}
		c.pass()
	}
	gone(set, "query-service")
	if got := c.condition(finding.ServerReady); !strings.HasSuffix(got.Message, "It has no Pod yet.") ||
		!fixes(got, "kubectl describe statefulset/query-service -n vectors") {
		t.Errorf("a StatefulSet, got %+v", got)
	}
	c.rollOut(c.Resource(set))
	gone(deployment, "rust-frontend-service")
	if got := c.condition(finding.ServerReady); !strings.HasSuffix(got.Message, "It has no Pod yet.") ||
		!fixes(got, "kubectl describe deployment/rust-frontend-service -n vectors") {
		t.Errorf("a Deployment, got %+v", got)
	}
	c.Resource(deployment).Object["status"].(map[string]any)["conditions"] = []any{map[string]any{
		"type": "ReplicaFailure", "status": "True", "reason": "FailedCreate", "message": "pods is forbidden: exceeded quota: few",
	}}
	c.pass()
	if got := c.condition(finding.ServerReady); !strings.Contains(got.Message, "pods is forbidden: exceeded quota: few") {
		t.Errorf("it has the words of the API, got %+v", got)
	}
	c.rollOut(c.Resource(deployment))
	c.spec()["postgres"].(map[string]any)["database"] = "other"
	c.allowDataChange()
	c.held[job] = true
	for range 3 {
		c.pass()
	}
	if got := c.condition(finding.ServerReady); !strings.HasSuffix(got.Message, "It has no Pod yet.") ||
		!fixes(got, "kubectl describe job/sysdb-migration-52ce844 -n vectors") {
		t.Errorf("a Job, got %+v", got)
	}
}

func TestStartingPodIsNotStuck(t *testing.T) {
	c := running(t, "52ce844")
	role := workloadRole(chart.LogService)
	c.unready(role, "Pod/rust-log-service-0")
	pod := c.Objects["Pod/rust-log-service-0"]
	pod.SetLabels(map[string]string{"app": "rust-log-service", "controller-revision-hash": "before"})
	_ = unstructured.SetNestedField(c.Resource(role).Object, "after", "status", "updateRevision")
	for name, since := range map[string]func(){
		"Starting": func() { pod.SetCreationTimestamp(metav1.NewTime(c.Now)); pod.Object["status"] = map[string]any{} },
		"NotReady": func() {
			pod.SetCreationTimestamp(metav1.NewTime(c.Now.Add(-time.Hour)))
			pod.Object["status"] = map[string]any{
				"conditions": []any{map[string]any{"type": "Ready", "status": "False", "lastTransitionTime": c.Now.Format(time.RFC3339)}},
			}
		},
	} {
		since()
		c.after(179 * time.Second)
		if got := c.condition(finding.ServerReady); got.Reason != finding.ComponentsStarting {
			t.Errorf("%s: it may get ready, got %+v", name, got)
		}
		c.after(time.Second)
		if got := c.condition(finding.ServerReady); got.Reason != finding.RolloutStuck {
			t.Errorf("%s: it does not get ready, got %+v", name, got)
		}
	}
}

// The sysdb logs its flags, the password included.
func TestLastLogLinesAreRedacted(t *testing.T) {
	c := running(t, "52ce844")
	c.unready(workloadRole(chart.SysDB), "Pod/sysdb-0")
	c.Objects["Pod/sysdb-0"].Object["status"] = map[string]any{"containerStatuses": []any{map[string]any{"name": "sysdb", "lastState": map[string]any{
		"terminated": map[string]any{"exitCode": int64(1), "reason": "Error", "message": "--username=chroma --password=s3cret s3://AKIA:a/b+c@bucket"},
	}}}}
	c.pass()
	got := c.condition(finding.ServerReady)
	if got.Reason != finding.CrashLoopBackOff || !strings.Contains(got.Message, "--username=chroma --password=*** s3://***:***@bucket") {
		t.Errorf("got %+v", got)
	}
	c.secret("pg", map[string]string{"username": "chroma"})
	c.pass()
	if got := c.condition(finding.ServerReady); strings.Contains(got.Message, "--username") || strings.Contains(got.Message, "s3cret") {
		t.Errorf("without the Secret nobody knows what is one of its values, got %+v", got)
	}
}
