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
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withGathered serves a state in which the Pods x and y have some labels and run on node a. Node b is empty.
func withGathered(t *testing.T, state, namespace, labels string) *fixture.Server {
	t.Helper()
	const (
		ready = `conditions: [{type: Ready, status: "True"}]`
		node  = `{apiVersion: v1, kind: Node, metadata: {name: %s}, status: {allocatable: {cpu: "2"}, ` + ready + `}}`
		pod   = `{apiVersion: v1, kind: Pod, metadata: {name: %q, namespace: %s, labels: {%s}}, status: {` + ready + `},
			spec: {nodeName: a, tolerations: [{key: ours}], containers: [{resources: {requests: {cpu: "1"}}}]}}`
	)
	objects := slices.DeleteFunc(fixture.Load(t, state), func(object *unstructured.Unstructured) bool {
		return object.GetKind() == "Node" || object.GetKind() == "Pod"
	})
	for _, text := range []string{
		fmt.Sprintf(node, "a"), fmt.Sprintf(node, "b"),
		fmt.Sprintf(pod, "x", namespace, labels), fmt.Sprintf(pod, "y", namespace, labels),
	} {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), object); err != nil {
			t.Fatal(err)
		}
		objects = append(objects, object)
	}
	server := fixture.Serve(t, objects...)
	server.Fault = (&world{}).fault
	return server
}

// spreadResults returns each result of the check Spread, with its command.
func spreadResults(t *testing.T, server *fixture.Server, args ...string) string {
	t.Helper()
	got := fixture.Run(t, server, "", append([]string{"check", "--write=false", "-o", "json"}, args...)...)
	var list v1.CheckList
	if err := json.Unmarshal([]byte(got.Out), &list); err != nil {
		t.Fatal(got)
	}
	for _, request := range beyond(t, "check", server.Requests()) {
		t.Errorf("check asks for %q, which the table of permissions does not name", request)
	}
	var results []string
	for _, check := range list.Items {
		if _, command, _ := strings.Cut(check.Message, ": kubectl delete"); check.Name == "Spread" {
			results = append(results, check.Result+command)
		}
	}
	return strings.Join(results, ", ")
}

const functionLabel = "pkg.crossplane.io/function: function-chroma"

func TestCheckFindsGatheredReplicas(t *testing.T) {
	const (
		gateway = chroma.LabelChroma + ": demo, app.kubernetes.io/component: gateway"
		vald    = "app.kubernetes.io/name: vald, app.kubernetes.io/instance: %s, app: "
	)
	for name, tc := range map[string]struct {
		state, labels string
		warns         bool
	}{
		"Gateway":        {"gateway", gateway, true},
		"Component":      {"distributed-ready", "app: query-service", true},
		"OtherWorkload":  {"distributed-ready", "app: shop", false},
		"ValdGateway":    {"vald-completed", vald + "vald-lb-gateway", true},
		"ValdDiscoverer": {"vald-completed", vald + "vald-discoverer", true},
		"ValdAgents":     {"vald-completed", vald + "vald-agent", false},
	} {
		t.Run(name, func(t *testing.T) {
			for _, object := range fixture.Load(t, tc.state) {
				if object.GetKind() == "ValdRelease" {
					tc.labels = fmt.Sprintf(tc.labels, object.GetName())
				}
			}
			namespace, want := fixture.Namespace(tc.state), ""
			if tc.warns {
				want = "warning pod -n " + namespace + " y"
			}
			server := withGathered(t, tc.state, namespace, tc.labels)
			if diff := cmp.Diff(want, spreadResults(t, server, fixture.Argument(tc.state), "-n", namespace)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestCheckMovesOnlyPodsThatCanMove(t *testing.T) {
	skip.Below(t, level.Merge)
	const warns = "warning pod -n crossplane-system y"
	taint := func(key string) func(*fixture.Server) {
		return withField("Node", "b", []any{map[string]any{"key": key, "effect": "NoSchedule"}}, "spec", "taints")
	}
	forbid := func(part string) func(*fixture.Server) {
		return func(s *fixture.Server) {
			others := s.Fault
			s.Fault = func(w http.ResponseWriter, r *http.Request) bool { return fixture.Forbid(part)(w, r) || others(w, r) }
		}
	}
	near := map[string]any{"requiredDuringSchedulingIgnoredDuringExecution": []any{map[string]any{"topologyKey": "a"}}}
	for name, tc := range map[string]struct {
		change func(*fixture.Server)
		want   string
	}{
		"Gathered":       {func(*fixture.Server) {}, warns},
		"Tolerated":      {taint("ours"), warns},
		"Tainted":        {taint("theirs"), ""},
		"Spread":         {withField("Pod", "x", "b", "spec", "nodeName"), ""},
		"OtherStops":     {withField("Pod", "x", "2026-01-01T00:00:00Z", "metadata", "deletionTimestamp"), ""},
		"OtherUnready":   {withField("Pod", "x", nil, "status"), ""},
		"Rollout":        {withField("Pod", "x", "new", "metadata", "labels", "pod-template-hash"), ""},
		"NodeSelector":   {withField("Pod", "y", "a", "spec", "nodeSelector", "pool"), ""},
		"PodAffinity":    {withField("Pod", "y", near, "spec", "affinity", "podAffinity"), ""},
		"Cordoned":       {withField("Node", "b", true, "spec", "unschedulable"), ""},
		"NodeUnready":    {withField("Node", "b", nil, "status", "conditions"), ""},
		"SmallNode":      {withField("Node", "b", "500m", "status", "allocatable", "cpu"), ""},
		"NodesForbidden": {forbid("/nodes"), "skipped"},
		"PodsForbidden":  {forbid("/crossplane-system/pods"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			server := withGathered(t, "ready", "crossplane-system", functionLabel)
			tc.change(server)
			got := []string{spreadResults(t, server), spreadResults(t, server, "demo", "-n", "default")}
			if diff := cmp.Diff([]string{tc.want, tc.want}, got); diff != "" {
				t.Errorf("without and with a name: -want, +got:\n%s", diff)
			}
		})
	}
}
