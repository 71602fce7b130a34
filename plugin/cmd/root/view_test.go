package root_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func clusterClient(t *testing.T, server *fixture.Server) *cluster.Client {
	t.Helper()
	out, err := cluster.New(&rest.Config{Host: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func gather(t *testing.T, server *fixture.Server, namespace string) *live.View {
	t.Helper()
	v, err := live.Gather(t.Context(), clusterClient(t, server), cluster.Chroma(), namespace, "demo", fixture.Now())
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestForbiddenObjectIsNotAbsent(t *testing.T) {
	cases := map[string]struct {
		reason, state string
		fault         fixture.Fault
		pvc, pod      bool
	}{
		"All":       {reason: "The view has all existing objects.", state: "ready"},
		"Lost":      {reason: "What is absent is no error.", state: "pvc-lost"},
		"PVC":       {reason: "A PVC that may not be read is not absent.", state: "ready", fault: fixture.Forbid("/persistentvolumeclaims"), pvc: true},
		"Pod":       {reason: "Nor is a Pod.", state: "ready", fault: fixture.Forbid("/pods"), pod: true},
		"PodBroken": {reason: "Nor is one that the server cannot find out about.", state: "ready", fault: fixture.Break("/pods/demo-1"), pod: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			server.Fault = tc.fault
			v := gather(t, server, "default")
			if (v.PVCError != nil) != tc.pvc || (v.PodError != nil) != tc.pod {
				t.Errorf("\n%s\nclaim: %v\nPod: %v", tc.reason, v.PVCError, v.PodError)
			}
			if v.PVCError != nil && v.PVC != nil || v.PodError != nil && v.Pod != nil {
				t.Errorf("\n%s\nan object and an error: %v %v", tc.reason, v.PVC, v.Pod)
			}
		})
	}
}

// TestOnlyClusterSaysThatRestoreLacksAgent: the plugin never knows the image of the function, which is the default image of the agent.
func TestOnlyClusterSaysThatRestoreLacksAgent(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "restore-without-agent")...)
	v := gather(t, server, "default")
	answer, err := v.Ask(t.Context(), clusterClient(t, server), nil)
	if err != nil {
		t.Fatal(err)
	}
	got := []string{live.ConditionOf(v.XR, "ServerReady").Reason, answer.Condition("ServerReady").Reason}
	if diff := cmp.Diff([]string{"RestoreNeedsAgent", ""}, got); diff != "" {
		t.Errorf("the reasons of the cluster and of the plugin: -want, +got:\n%s", diff)
	}
}

// TestFailedReadIsNotRepeated: each time could take as long as a server that hangs.
func TestFailedReadIsNotRepeated(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	server.Fault = fixture.Forbid("/persistentvolumeclaims")
	gather(t, server, "default")
	asked := slices.DeleteFunc(server.Requests(), func(r string) bool { return !strings.HasSuffix(r, "/persistentvolumeclaims/demo-1") })
	if len(asked) != 1 {
		t.Errorf("want one request, got %v", asked)
	}
}

// move what is in namespace default to another one. Events about what is in none stay.
func move(objects []*unstructured.Unstructured, to string) []*unstructured.Unstructured {
	var walk func(any)
	walk = func(value any) {
		switch of := value.(type) {
		case map[string]any:
			if of["namespace"] == "default" {
				of["namespace"] = to
			}
			for _, below := range of {
				walk(below)
			}
		case []any:
			for _, below := range of {
				walk(below)
			}
		}
	}
	for _, object := range objects {
		of, _, _ := unstructured.NestedString(object.Object, "involvedObject", "kind")
		if of != "XChroma" {
			walk(object.Object)
		}
	}
	return objects
}

func TestEventsOfCompositeInOtherNamespace(t *testing.T) {
	server := fixture.Serve(t, move(fixture.Load(t, "claim-backed"), "team")...)
	kinds := func(events []v1.Event) []string {
		var out []string
		for _, event := range events {
			kind, _, _ := strings.Cut(event.Object, " ")
			out = append(out, kind)
		}
		slices.Sort(out)
		return slices.Compact(out)
	}
	v := gather(t, server, "team")
	want := []string{"Chroma", "Object", "XChroma"}
	if diff := cmp.Diff(want, kinds(v.Events)); diff != "" {
		t.Errorf("the view's events: -want, +got:\n%s\n%v", diff, v.Notes)
	}
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		return fixture.Forbid("/namespaces/default/events")(w, r)
	}
	v = gather(t, server, "team")
	if len(v.Events) == 0 || !slices.ContainsFunc(v.Notes, func(note string) bool { return strings.Contains(note, `cannot list resource "events"`) }) {
		t.Errorf("want the other events, and a note about the missing permission: %v %v", v.Events, v.Notes)
	}
}

func TestEventsOfAPredecessor(t *testing.T) {
	event := func(kind, name, uid, at string) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "Event", "metadata": map[string]any{"namespace": "default", "name": kind + uid},
			"reason": uid, "type": "Normal", "lastTimestamp": at,
			"involvedObject": map[string]any{"kind": kind, "name": name, "namespace": "default", "uid": uid},
		}}
	}
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	var own string
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) { own = string(u.GetUID()) })
	for _, one := range []*unstructured.Unstructured{
		event("Chroma", "demo", own, "2026-01-01T00:30:00Z"), event("Chroma", "demo", "before", "2026-01-01T00:30:00Z"),
		event("Pod", "demo-1", "earlier-pod", "2026-01-01T00:30:00Z"), event("Pod", "demo-1", "pod-of-predecessor", "2025-12-31T00:00:00Z"),
		event("Pod", "demo-1", "UnexpectedJob", "2026-01-01T00:30:00Z"),
	} {
		server.Add(one)
	}
	got := map[string]bool{}
	for _, event := range gather(t, server, "default").Events {
		got[event.Reason] = true
	}
	if !got[own] || !got["earlier-pod"] || got["before"] || got["pod-of-predecessor"] || got["UnexpectedJob"] {
		t.Errorf("want the events of this Chroma and its Pods alone, got %v", got)
	}
}

func TestPodsOfWorkloads(t *testing.T) {
	server := fixture.Serve(t, slices.DeleteFunc(fixture.Load(t, "distributed-ready"), func(o *unstructured.Unstructured) bool { return o.GetKind() == "Pod" })...)
	for name, label := range map[string]string{"query-service-0": "query-service", "rust-frontend-service-0": "rust-frontend-service", "shop-0": "shop"} {
		pod := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Pod"}}
		pod.SetNamespace("default")
		pod.SetName(name)
		pod.SetLabels(map[string]string{"app": label})
		server.Add(pod)
	}
	var got []string
	v := gather(t, server, "default")
	for _, object := range v.Objects() {
		for _, below := range v.Below(object) {
			if below.GetKind() == "Pod" {
				got = append(got, below.GetName())
			}
		}
	}
	slices.Sort(got)
	if diff := cmp.Diff([]string{"query-service-0", "rust-frontend-service-0"}, got); diff != "" {
		t.Errorf("Other Pods of the namespace have the label app too. -want, +got:\n%s", diff)
	}
}

func TestEventsOfReplicaSetsAndPods(t *testing.T) {
	cases := map[string]struct {
		reason, kind, name string
		want               bool
	}{
		"StatefulSetsPod": {reason: "Why a Pod is not ready is told of it alone.", kind: "Pod", name: "query-service-1", want: true},
		"DeploymentsPod":  {reason: "So it is of a Deployment's.", kind: "Pod", name: "sysdb-5b878f6854-hdrkj", want: true},
		"JobsPod":         {reason: "And of the migration's.", kind: "Pod", name: "sysdb-migration-52ce844-t7njs", want: true},
		"ReplicaSet":      {reason: "That a quota refuses a Deployment's Pods is told of its ReplicaSet.", kind: "ReplicaSet", name: "sysdb-5b878f6854", want: true},
		"Stranger":        {reason: "Others have Pods whose names begin the same.", kind: "Pod", name: "query-service-cache-0"},
		"OtherKind":       {reason: "Not all that has such a name is made of a workload.", kind: "Shop", name: "query-service-1"},
		"Workload":        {reason: "A Pod has more than the name of its workload.", kind: "Pod", name: "query-service"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "distributed-ready")...)
			server.Add(&unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "v1", "kind": "Event", "metadata": map[string]any{"namespace": "default", "name": "one"}, "reason": "Probed", "type": "Warning",
				"lastTimestamp": "2026-01-01T00:30:00Z", "involvedObject": map[string]any{"kind": tc.kind, "name": tc.name, "namespace": "default", "uid": "some"},
			}})
			got := slices.ContainsFunc(gather(t, server, "default").Events, func(event v1.Event) bool { return event.Reason == "Probed" })
			if got != tc.want {
				t.Errorf("\n%s\nwant the event of %s %s told %t, got %t", tc.reason, tc.kind, tc.name, tc.want, got)
			}
		})
	}
}
