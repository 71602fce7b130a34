package root_test

import (
	"encoding/json"
	"testing"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestStatusInfersNodeWithoutPermission(t *testing.T) {
	condition := func(kind, status, reason string) any {
		return map[string]any{"type": kind, "status": status, "reason": reason, "message": "Node node-1 is not ready."}
	}
	marked := []any{condition("Ready", "False", ""), condition("ContainersReady", "True", "")}
	gated := []any{condition("Ready", "False", "ReadinessGatesNotReady"), condition("ContainersReady", "True", "")}
	for name, tc := range map[string]struct {
		pod            []any
		reported, want string
	}{
		"NotYetReported": {marked, "PodReady", "NodeLost"},
		"UnreadyBefore":  {gated, "NodeLost", "NodeLost"},
		"DeletedNode":    {marked, "Evicted", "Evicted"},
		"HealthyNode":    {gated, "PodReady", "PodNotReady"},
	} {
		server := fixture.Serve(t, fixture.Load(t, "ready")...)
		server.Fault = fixture.Forbid("/nodes")
		withField("Pod", "demo-1", tc.pod, "status", "conditions")(server)
		withField("Chroma", "demo", []any{condition("ServerReady", "False", tc.reported)}, "status", "conditions")(server)
		var status v1.Status
		got := fixture.Run(t, server, "", "status", "demo", "-o", "json")
		if err := json.Unmarshal([]byte(got.Out), &status); err != nil || status.Attention != tc.want {
			t.Errorf("%s: want %s, got %q: %s %v", name, tc.want, status.Attention, status.Headline, err)
		}
	}
}
