package root_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// A kubeletEvent happened first and last at these seconds.
type kubeletEvent struct {
	reason, message string
	first, last     int
	// uid of the Pod, unless it is the Pod of the test.
	uid string
}

func second(n int) string {
	return fixture.Now().Add(time.Duration(n-900) * time.Second).Format(time.RFC3339)
}

func addEvents(server *fixture.Server, pod string, events []kubeletEvent) {
	for i, e := range events {
		kind := map[bool]string{true: "Warning", false: "Normal"}[e.reason == "Unhealthy"]
		of := map[string]any{"kind": "Pod", "name": pod, "uid": "pod" + e.uid, "fieldPath": "spec.containers{a}"}
		server.Add(&unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "Event", "metadata": map[string]any{"name": strconv.Itoa(i), "namespace": "default"},
			"involvedObject": of, "type": kind, "reason": e.reason, "message": e.message,
			"firstTimestamp": second(e.first), "lastTimestamp": second(e.last),
		}})
	}
}

func TestHealthyStatusOmitsRoutineProbes(t *testing.T) {
	skip.Below(t, level.Merge)
	type events = []kubeletEvent
	failed := func(probe string, first, last int) kubeletEvent {
		return kubeletEvent{"Unhealthy", probe + " probe failed: connection refused", first, last, ""}
	}
	started := kubeletEvent{"Started", "Started container a", 0, 0, ""}
	restarted := kubeletEvent{"Started", "Started container a", 0, 70, ""}
	stopped := kubeletEvent{"Killing", "Stopping container a", 600, 600, ""}
	killed := kubeletEvent{"Killing", "Container a failed liveness probe, will be restarted", 600, 600, ""}
	predecessor := kubeletEvent{"Killing", "Stopping container a", -5, -5, "earlier"}
	cases := map[string]struct {
		events events
		listed bool
	}{
		"Starting":           {events{started, failed("Readiness", 1, 5)}, false},
		"SlowStart":          {events{started, failed("Startup", 1, 400)}, false},
		"Stopping":           {events{stopped, failed("Readiness", 600, 605)}, false},
		"StartingAndStop":    {events{started, stopped, failed("Readiness", 1, 605)}, false},
		"StartedYesterday":   {events{stopped, failed("Readiness", -86400, 605)}, false},
		"Running":            {events{started, failed("Readiness", 300, 300)}, true},
		"StartingAndRunning": {events{started, failed("Readiness", 1, 300)}, true},
		"FailedBeforeStop":   {events{started, stopped, failed("Readiness", 300, 605)}, true},
		"Restarted":          {events{restarted, failed("Liveness", 10, 60)}, true},
		"KilledByProbe":      {events{started, killed, failed("Liveness", 600, 600)}, true},
		"NeverStarted":       {events{started, killed, failed("Startup", 1, 600)}, true},
		"OtherPodStopped":    {events{predecessor, failed("Readiness", 300, 300)}, true},
	}
	check := func(t *testing.T, server *fixture.Server, command string, listed bool) {
		t.Helper()
		if got := fixture.Run(t, server, "", strings.Fields(command)...); strings.Contains(got.Out, "Unhealthy") != listed {
			t.Errorf("%s: want the failed probe listed: %t, got:\n%s", command, listed, got)
		}
	}
	serve := func(t *testing.T, state, pod string, events events) *fixture.Server {
		t.Helper()
		server := fixture.Serve(t, fixture.Load(t, state)...)
		addEvents(server, pod, events)
		return server
	}
	for state, pod := range map[string]string{
		"ready": "demo-1", "gateway": "demo-gateway-5d8f7c-abcde", "distributed-ready": "query-service-0",
	} {
		for name, tc := range cases {
			t.Run(state+"/"+name, func(t *testing.T) { check(t, serve(t, state, pod, tc.events), "status demo", tc.listed) })
		}
	}
	starting := cases["Starting"].events
	t.Run("Verbose", func(t *testing.T) { check(t, serve(t, "ready", "demo-1", starting), "status demo -v", true) })
	t.Run("NotReady", func(t *testing.T) { check(t, serve(t, "creating", "demo-1", starting), "status demo", true) })
	for readyAt, listed := range map[int]bool{3: true, 6: false} {
		t.Run("ReadyAt"+strconv.Itoa(readyAt), func(t *testing.T) {
			server := serve(t, "ready", "demo-1", starting)
			ready := map[string]any{"type": "Ready", "status": "True", "lastTransitionTime": second(readyAt)}
			setField("Pod", "demo-1", "pod", "metadata", "uid")(server)
			setField("Pod", "demo-1", []any{ready}, "status", "conditions")(server)
			check(t, server, "status demo", listed)
		})
	}
}

func TestStatusOmitsBackOffOfReport(t *testing.T) {
	for container, listed := range map[string]bool{"report": false, "chroma": true} {
		t.Run(container, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			with(fmt.Sprintf(`{apiVersion: v1, kind: Event, metadata: {name: a, namespace: default}, type: Warning, reason: BackOff, lastTimestamp: %q,
				involvedObject: {kind: Pod, name: demo-1, fieldPath: "spec.containers{%s}"}}`, second(700), container))(server)
			if got := fixture.Run(t, server, "", "status", "demo"); strings.Contains(got.Out, "BackOff") != listed {
				t.Errorf("want the warning listed: %t, got:\n%s", listed, got)
			}
		})
	}
}
