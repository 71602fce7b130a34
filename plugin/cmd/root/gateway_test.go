package root_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withField of an object set to a value. Nil removes the field.
func withField(kind, name string, value any, path ...string) func(*fixture.Server) {
	return func(s *fixture.Server) {
		s.Edit(kind, name, func(u *unstructured.Unstructured) {
			if unstructured.RemoveNestedField(u.Object, path...); value != nil {
				_ = unstructured.SetNestedField(u.Object, value, path...)
			}
		})
	}
}

func gatewayPods(t *testing.T) (names []string) {
	t.Helper()
	for _, object := range fixture.Load(t, "gateway") {
		if object.GetKind() == "Pod" && object.GetName() != "demo-1" {
			names = append(names, object.GetName())
		}
	}
	if len(names) != 2 {
		t.Fatalf("want 2 Pods of the gateway, got %v", names)
	}
	slices.Sort(names)
	return names
}

func TestCommandsSayWhetherRequestsWait(t *testing.T) {
	skip.Below(t, level.Merge)
	const waits = "Requests wait in the gateway during the restart, for up to 60s."
	compact := []string{"compact", "demo", "--dry-run", "client"}
	large := func(s *fixture.Server) { s.Agent.VectorSize = 4 << 30 }
	cases := map[string]struct {
		change func(*fixture.Server)
		args   []string
		want   string
	}{
		"Compact":     {args: compact, want: waits},
		"Restart":     {args: []string{"restart", "demo", "--dry-run", "client"}, want: waits},
		"Repair":      {args: []string{"repair", "demo", "--dry-run", "client"}, want: waits},
		"Plan":        {args: []string{"upgrade", "plan", "demo", "--image", "1.5.10"}, want: waits},
		"Apply":       {args: []string{"upgrade", "apply", "demo", "--image", "1.5.10", "--check-registry=false", "--dry-run", "client"}, want: waits},
		"FleetPlan":   {args: []string{"upgrade", "plan", "--image", "1.5.10"}, want: "s wait"},
		"FleetApply":  {args: []string{"upgrade", "apply", "--all", "--image", "1.5.10", "--check-registry=false", "--dry-run", "client"}, want: "Pending - wait"},
		"LongCompact": {change: large, args: compact, want: "for up to 60s, and the restart takes longer, so some fail"},
		"LongRepair":  {change: large, args: []string{"repair", "demo", "--dry-run", "client"}, want: "so some fail"},
		"NewerSpec":   {change: withField("Chroma", "demo", "10m", "spec", "gateway", "holdTimeout"), args: compact, want: waits},
		"NoReadyPod": {
			change: withField("Deployment", "demo-gateway", nil, "status", "readyReplicas"), args: compact,
			want: "Requests fail, because no Pod of the gateway is ready",
		},
		"NotInUse": {
			change: withField("Service", "demo-rw", "server", "spec", "selector", "app.kubernetes.io/component"),
			args:   compact, want: "does not lead to the gateway yet",
		},
		"Removed": {change: withField("Chroma", "demo", nil, "spec", "gateway"), args: compact, want: "the gateway is being removed"},
		"Deleted": {change: func(s *fixture.Server) { s.Edit("Deployment", "demo-gateway", nil) }, args: compact, want: "is missing, or cannot be read"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "gateway")...)
			estimated(func(s *fixture.Server) { s.Agent.VectorSize = 1 << 20 })(server)
			if tc.change != nil {
				tc.change(server)
			}
			got := fixture.Run(t, server, "", append(slices.Clone(tc.args), "-n", "default")...)
			if got.Code != exit.Fine || !strings.Contains(strings.Join(strings.Fields(got.Out+got.Err), " "), tc.want) {
				t.Errorf("want %q, got:\n%s", tc.want, got)
			}
		})
	}
}

func TestPlanComparesDowntimeWithHoldTimeout(t *testing.T) {
	skip.Below(t, level.Merge)
	for state, want := range map[string]v1.ClientOutcome{"ready": v1.ClientsFail, "gateway": v1.ClientsWait, "gateway-impatient": v1.ClientsTimeOut} {
		got, plan := fixture.Run(t, fixture.Serve(t, fixture.Load(t, state)...), "", "upgrade", "plan", "demo",
			"--image", "1.5.10", "-n", "default", "-o", "json"), v1.UpgradePlan{}
		if err := json.Unmarshal([]byte(got.Out), &plan); err != nil || plan.Clients == nil || plan.Clients.Outcome != want {
			t.Errorf("%s: want %s, got:\n%s", state, want, got)
		}
	}
}

//nolint:dupword // Results repeat.
func TestCheckOfGateway(t *testing.T) {
	pods := gatewayPods(t)
	cases := map[string]struct {
		reason    string
		endpoints []string
		change    func(*fixture.Server)
		fault     fixture.Fault
		// want the results of the gateway, the endpoints, both Pods and the write.
		want string
	}{
		"Healthy":    {reason: "Everything works.", endpoints: pods, want: "passed passed passed passed passed"},
		"NoEndpoint": {reason: "The server works, but no client reaches it.", want: "passed failed passed passed passed"},
		"Bypassed":   {reason: "Some clients reach the server directly.", endpoints: append([]string{"demo-1"}, pods...), want: "passed failed passed passed passed"},
		"Holds":      {reason: "A Pod cannot reach the server.", endpoints: pods, fault: fixture.Hang(pods[0] + ":8000"), want: "passed passed failed passed passed"},
		"Forbidden":  {reason: "The user may not reach Pods.", endpoints: pods, fault: fixture.Forbid("/pods/http:"), want: "passed passed skipped skipped passed"},
		"Unlisted":   {reason: "The user may not list endpoints.", fault: fixture.Forbid("/endpointslices"), want: "passed skipped passed passed passed"},
		"Unready": {
			reason:    "A Pod gets no clients.",
			endpoints: pods[1:], change: withField("Pod", pods[0], nil, "status", "conditions"), want: "passed passed warning passed passed",
		},
		"NoServer": {
			reason:    "The gateway would hold each request.",
			endpoints: pods, change: withField("Pod", "demo-1", nil, "status", "conditions"), fault: fixture.Hang("/proxy/"),
			want: "passed passed skipped skipped skipped",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			endpoints := []any{map[string]any{"addresses": []any{"10.0.0.9"}, "conditions": map[string]any{"ready": false}}}
			for _, pod := range tc.endpoints {
				endpoints = append(endpoints, map[string]any{"targetRef": map[string]any{"name": pod}})
			}
			server, w := fixture.Serve(t, append(fixture.Load(t, "gateway"), &unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "endpoints": endpoints,
				"metadata": map[string]any{"name": "demo-rw-a", "namespace": "default", "labels": map[string]any{"kubernetes.io/service-name": "demo-rw"}},
			}})...), &world{}
			if tc.change != nil {
				tc.change(server)
			}
			server.Fault = func(response http.ResponseWriter, r *http.Request) bool {
				if strings.Contains(r.URL.Path, chroma.ServiceName("demo")+":") {
					t.Errorf("the server must be checked without the gateway: %s", r.URL.Path)
				}
				return tc.fault != nil && tc.fault(response, r) || w.fault(response, r)
			}
			got, list := fixture.Run(t, server, "", "check", "demo", "-n", "default", "-o", "json"), v1.CheckList{}
			if err := json.Unmarshal([]byte(got.Out), &list); err != nil {
				t.Fatal(got)
			}
			for _, request := range beyond(t, "check", server.Requests()) {
				t.Errorf("check asks for %q, which the table of permissions does not name", request)
			}
			var results []string
			for _, check := range list.Items {
				if strings.HasPrefix(check.Name, "Gateway") || check.Name == "Write" {
					results = append(results, check.Result)
				}
			}
			if diff := cmp.Diff(strings.Fields(tc.want), results); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s\n%s", tc.reason, diff, got)
			}
		})
	}
}

func TestReportHasGateway(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "gateway")...)
	server.Fault = shortLog
	files := reported(t, server)
	want := []string{
		"objects/deployment-demo-gateway.yaml", "objects/poddisruptionbudget-demo-gateway.yaml", "objects/service-demo-server.yaml", "logs/demo-1.chroma.log",
	}
	for _, pod := range gatewayPods(t) {
		want = append(want, fmt.Sprintf("objects/pod-%s.yaml", pod), fmt.Sprintf("logs/%s.log", pod))
	}
	for _, name := range want {
		if files[name] == "" {
			t.Errorf("the report lacks %s", name)
		}
	}
}

// TestStatusNeedsNoAgentImageForGateway: usually, only the function in the cluster knows the image.
func TestStatusNeedsNoAgentImageForGateway(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "gateway")...)
	withoutInput(server)
	if got := fixture.Run(t, server, "", "status", "demo", "-n", "default"); got.Code != exit.Fine || strings.Contains(got.Out, "GatewayReady") {
		t.Errorf("want a status without a problem, got:\n%s", got)
	}
}
