package root_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestCheckFailsDuringNodeLost(t *testing.T) {
	lost := set("Chroma", "demo",
		`{status: {conditions: [{type: ServerReady, status: "False", reason: NodeLost, message: Node far is not ready.}]}}`)
	for _, state := range []string{"distributed-ready", "ready"} {
		server := fixture.Serve(t, fixture.Load(t, state)...)
		lost(server)
		server.Fault = (&world{}).fault
		got := fixture.Run(t, server, "", "check", "demo", "--write=false")
		if got.Code != exit.Unhealthy || !strings.Contains(got.Out, "NodeLost: Node far") {
			t.Errorf("%s: want a failure that names the Node, got:\n%s", state, got)
		}
	}
}

func TestCheckPrintsErrorOfRestoreOnce(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "restore-blocked")...)
	server.Fault = (&world{}).fault
	got := fixture.Run(t, server, "", "check", "demo", "-o", "json")
	if got.Code != exit.Unhealthy || strings.Count(got.Out, "wrong password") != 1 || !strings.Contains(got.Out, "RestoreFailed") {
		t.Errorf("want a failed server, and the error once, got:\n%s", got)
	}
}

func TestCheckAdvisesNoLogOnLostNode(t *testing.T) {
	skip.Below(t, level.Merge)
	const (
		marked  = `[{type: Ready, status: "False"}, {type: ContainersReady, status: "True"}]`
		unready = `[{type: Ready, status: "False", reason: ContainersNotReady}]`
	)
	for name, tc := range map[string]struct {
		pod, node string
		fault     fixture.Fault
		wantLog   bool
	}{
		"Lost":           {pod: marked, node: "Unknown"},
		"UnreadyBefore":  {pod: unready, node: "Unknown"},
		"UnreadableNode": {pod: marked, node: "Unknown", fault: fixture.Forbid("/nodes")},
		"HealthyNode":    {pod: unready, node: "True", wantLog: true},
	} {
		server := fixture.Serve(t, fixture.Load(t, "gateway")...)
		with(`{apiVersion: v1, kind: Node, metadata: {name: far}, `+
			`status: {conditions: [{type: Ready, status: "`+tc.node+`"}]}}`,
			`{apiVersion: v1, kind: Pod, metadata: {namespace: default, name: gateway-far, labels: `+
				`{chroma.chromadotnet.org/chroma: demo, app.kubernetes.io/component: gateway}}, `+
				`spec: {nodeName: far}, status: {conditions: `+tc.pod+`}}`)(server)
		server.Fault = tc.fault
		got := fixture.Run(t, server, "", "check", "demo", "--write=false", "-o", "json")
		hasLog := strings.Contains(got.Out, "kubectl logs -n default gateway-far")
		if hasLog != tc.wantLog || strings.Contains(got.Out, "describe node far") == tc.wantLog {
			t.Errorf("%s: want the advice to read the log: %t, got:\n%s", name, tc.wantLog, got)
		}
	}
}
