package root_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestStatusOfEveryState(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, name := range fixture.Names() {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, name)...)
			got := fixture.Run(t, server, "", "status", fixture.Argument(name), "-n", fixture.Namespace(name))
			golden.Compare(t, "status/"+name+".txt", got.String())
			if lines := strings.Count(got.Out, "\n"); got.Code == exit.Fine && !strings.Contains(got.Out, "\nNext step") && lines > 25 {
				t.Errorf("a healthy status has %d lines, more than 25", lines)
			}
			most := 14
			if server.Has("Deployment", "demo-gateway") {
				most += 3 // Its Deployment, PodDisruptionBudget and Service.
			}
			for _, policy := range []string{"demo-access", "access-default-blue", "access-default-green"} {
				if server.Has("NetworkPolicy", policy) {
					most++
				}
			}
			if name == "backup-without-account" {
				most++ // The ServiceAccount that the spec names.
			}
			switch name {
			case "volume-growing", "volume-at-ceiling", "volume-cannot-grow", "volume-over-quota",
				"volume-full", "volume-full-at-max", "volume-full-fixed", "volume-full-shared":
				most += 3 // The StorageClass, the LimitRanges and the ResourceQuotas, on which the next size and the advice depend.
			case "vald-switch":
				most++ // The second ValdRelease.
			case "volume-read-only", "volume-of-root":
				most++ // The Node of a server that is not ready, beside the objects of its backups.
			case "proxy-down":
				most += 3 // The LimitRanges, ResourceQuotas and the Node that must allow the next Pod.
			case "proxy-failed":
				most += 6 // The same, and the Secrets with the tokens.
			case "memory-growing", "memory-cannot-grow":
				most += 3 // The LimitRanges, ResourceQuotas and Nodes that must allow the larger Pod.
			}
			// Each agent of a Vald is asked once, and all at the same time.
			requests := slices.DeleteFunc(server.Requests(), func(request string) bool {
				return strings.HasSuffix(request, "/portforward")
			})
			if len(requests) > most {
				t.Errorf("status of this Chroma takes at most %d requests, and took %d:\n%s", most, len(requests), strings.Join(requests, "\n"))
			}
		})
	}
}

func TestTableOfEveryState(t *testing.T) {
	skip.Below(t, level.Merge)
	var tables strings.Builder
	for _, name := range fixture.Names() {
		fmt.Fprintf(&tables, "=== %s\n%s\n", name, fixture.Run(t, fixture.Serve(t, fixture.Load(t, name)...), "", "status", "-A"))
	}
	golden.Compare(t, "status/tables.txt", tables.String())
}

func TestStatusWithEverything(t *testing.T) {
	for _, name := range []string{"function-unknown", "distributed-ready", "pod-refused", "gateway", "restored", "vald-saved", "volume-emptied"} {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, name)...)
			golden.Compare(t, "status/verbose/"+name+".txt", fixture.Run(t, server, "", "status", "demo", "-n", "default", "--verbose").String())
		})
	}
}

func TestStatusForPrograms(t *testing.T) {
	for _, format := range []string{"json", "yaml"} {
		t.Run(format, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "blocked-downgrade")...)
			golden.Compare(t, "status/formats/one."+format, fixture.Run(t, server, "", "status", "demo", "-n", "default", "-o", format).Out)
			golden.Compare(t, "status/formats/table."+format, fixture.Run(t, server, "", "status", "-A", "-o", format).Out)
		})
	}
}

func TestJSONHasRetries(t *testing.T) {
	got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, "pod-refused")...), "", "status", "demo", "-n", "default", "-o", "json")
	var status v1.Status
	if err := json.Unmarshal([]byte(got.Out), &status); err != nil {
		t.Fatalf("%v:\n%s", err, got)
	}
	if len(status.Retries) != 1 || status.Retries[0].Role != "pod" || status.Retries[0].Attempts == 0 {
		t.Errorf("want one retry of the Pod, got %v", status.Retries)
	}
}

func TestStatusWithoutServerSideTable(t *testing.T) {
	cases := map[string]struct {
		reason string
		fault  fixture.Fault
		args   []string
		code   exit.Code
		want   string
	}{
		"Absent": {
			reason: "A Chroma that is not there is an error.",
			args:   []string{"status", "nobody"}, code: exit.Error, want: `chromas.chroma.chromadotnet.org "nobody" not found`,
		},
		"Forbidden": {
			reason: "The missing permission is named with verb and resource.",
			fault:  fixture.Forbid("/chromas"), args: []string{"status", "demo"}, code: exit.Error, want: `cannot get resource "chromas"`,
		},
		"ForbiddenTable": {
			reason: "The missing permission is named with verb and resource.",
			fault:  fixture.Forbid("/chromas"), args: []string{"status"}, code: exit.Error, want: `cannot list resource "chromas"`,
		},
		"Broken": {
			reason: "An internal error of the server is told in its words.",
			fault:  fixture.Break("/chromas"), args: []string{"status", "demo"}, code: exit.Error, want: "etcd has no leader",
		},
		"Cut": {
			reason: "A connection that is cut is an error.",
			fault:  fixture.Cut("/chromas"), args: []string{"status", "demo"}, code: exit.Error, want: "cannot read Chroma demo",
		},
		"Hangs": {
			reason: "The API server does not answer in time.",
			fault:  fixture.Hang("/chromas"), args: []string{"status", "demo", "--request-timeout", "200ms"}, code: exit.TimedOut, want: "no answer within 200ms",
		},
		"NoPods": {
			reason: "What cannot be read is a line in an otherwise complete status.",
			fault:  fixture.Forbid("/pods"), args: []string{"status", "demo"}, code: exit.Fine, want: `cannot get resource "pods"`,
		},
		"EventsHang": {
			reason: "A part that hangs is cut, and is a line.",
			fault:  fixture.Hang("/events"), args: []string{"status", "demo", "--request-timeout", "200ms"}, code: exit.Fine, want: "cannot list Event",
		},
		"Format": {
			reason: "An unknown format is a usage error.",
			args:   []string{"status", "demo", "-o", "toml"}, code: exit.Usage, want: "must be json or yaml or wide or name",
		},
		"NoReleases": {
			reason: "That Vald cannot be read is a note under the table.",
			fault:  fixture.Forbid("/valdoperatorreleases"), args: []string{"status"}, code: exit.Fine, want: `Note: cannot list ValdOperatorRelease`,
		},
		"NoFunctions": {
			reason: "So is what works on the objects.",
			fault:  fixture.Forbid("/functions"), args: []string{"status"}, code: exit.Fine, want: `cannot get resource "functions"`,
		},
		"Watch": {
			reason: "Only one object is waited for.", args: []string{"status", "-w", "--timeout", "1m"}, code: exit.Usage, want: "--timeout is for --watch with a name",
		},
		"Kind": {reason: "Another kind is a usage error.", args: []string{"status", "pod/x"}, code: exit.Usage, want: "vor/NAME"},
		"Release": {
			reason: "A ValdOperatorRelease is found by its short name.", args: []string{"status", "vor/nobody"}, code: exit.Error, want: "ValdOperatorRelease nobody",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", append(tc.args, "-n", "default")...)
			if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
			if got.Took > time.Second {
				t.Errorf("\n%s\ntook %s", tc.reason, got.Took)
			}
		})
	}
}

func TestValdReleaseWithNameOfAbsentChroma(t *testing.T) {
	const hint = "kubectl chroma status vor/demo -n default"
	cases := map[string]struct {
		reason string
		fault  fixture.Fault
		args   []string
		hinted bool
	}{
		"There":     {reason: "The release that has the name is probably meant.", args: []string{"demo"}, hinted: true},
		"Watch":     {reason: "So it is by who waits for it.", args: []string{"demo", "--watch"}, hinted: true},
		"Nobody":    {reason: "Where no release has the name, there is none to look at.", args: []string{"nobody"}},
		"Forbidden": {reason: "Who may not read releases did not ask for one.", fault: fixture.Forbid("/valdoperatorreleases"), args: []string{"demo"}},
		"Unread":    {reason: "A Chroma that cannot be read is not absent.", fault: fixture.Forbid("/chromas"), args: []string{"demo"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "vald-completed")...)
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", append([]string{"status", "-n", "default"}, tc.args...)...)
			if got.Code != exit.Error || strings.Contains(got.Err, hint) != tc.hinted || !strings.Contains(got.Err, "cannot read Chroma "+tc.args[0]) {
				t.Errorf("\n%s\nwant exit code %d and a hint: %t, got:\n%s", tc.reason, exit.Error, tc.hinted, got)
			}
			if strings.Contains(got.Err, "cannot get resource \"valdoperatorreleases\"") {
				t.Errorf("\n%s\na right that nobody asked for is told:\n%s", tc.reason, got)
			}
		})
	}
}

func TestNameInAllNamespaces(t *testing.T) {
	cases := map[string]struct {
		reason string
		// copies of the Chroma in other namespaces.
		copies []string
		name   string
		code   exit.Code
		want   string
	}{
		"One": {reason: "The only object with the name is shown.", name: "demo", code: exit.Fine, want: "Chroma default/demo  Ready"},
		"Many": {
			reason: "With several, the user has to choose.", copies: []string{"apps"}, name: "demo", code: exit.Error, want: "kubectl chroma status demo -n apps",
		},
		"None": {reason: "The error says that all namespaces were searched.", name: "nobody", code: exit.Error, want: "no namespace has a Chroma nobody"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			objects := fixture.Load(t, "ready")
			for _, namespace := range tc.copies {
				other := objects[slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == "Chroma" })].DeepCopy()
				other.SetNamespace(namespace)
				objects = append(objects, other)
			}
			got := fixture.Run(t, fixture.Serve(t, objects...), "", "status", tc.name, "-A", "-n", "elsewhere")
			if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
		})
	}
}

func TestForbiddenObjectIsNotDeleted(t *testing.T) {
	cases := map[string]struct {
		reason string
		state  string
		fault  fixture.Fault
		code   exit.Code
		// want is in the output, and never is not.
		want, never []string
	}{
		"NoPVCs": {
			reason: "A PVC that may not be read can be there.", state: "ready", fault: fixture.Forbid("/persistentvolumeclaims"), code: exit.Fine,
			want: []string{"PVC          demo-1  cannot be read", `cannot get resource "persistentvolumeclaims"`}, never: []string{"does not exist", "PVCLost"},
		},
		"PVCHangs": {
			reason: "Nor does a read that hangs say that it is gone.", state: "ready", fault: fixture.Hang("/persistentvolumeclaims"), code: exit.Fine,
			want: []string{"PVC          demo-1  cannot be read"}, never: []string{"does not exist", "PVCLost"},
		},
		"PVCBreaks": {
			reason: "What the cluster has said stands.", state: "pvc-lost", fault: fixture.Break("/persistentvolumeclaims"), code: exit.Unhealthy,
			want: []string{"PVC          demo-1  cannot be read", "PVCLost"}, never: []string{"demo-1  does not exist"},
		},
		"NoPods": {
			reason: "A Pod that may not be read can run.", state: "ready", fault: fixture.Forbid("/pods"), code: exit.Fine,
			want: []string{"Pod          demo-1  cannot be read"}, never: []string{"does not exist", "after the next reconciliation"},
		},
		"PodHangs": {
			reason: "Nor does a read that hangs say that there is none.", state: "ready", fault: fixture.Hang("/pods"), code: exit.Fine,
			want: []string{"Pod          demo-1  cannot be read"}, never: []string{"does not exist", "after the next reconciliation"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--request-timeout", "300ms")
			if got.Code != tc.code {
				t.Errorf("\n%s\nwant exit code %d, got:\n%s", tc.reason, tc.code, got)
			}
			for _, want := range tc.want {
				if !strings.Contains(got.Out, want) {
					t.Errorf("\n%s\nwant %q, got:\n%s", tc.reason, want, got)
				}
			}
			for _, never := range tc.never {
				if strings.Contains(got.Out, never) {
					t.Errorf("\n%s\nwant no %q, got:\n%s", tc.reason, never, got)
				}
			}
		})
	}
}

func TestMissingCompositionIsReported(t *testing.T) {
	objects := slices.DeleteFunc(fixture.Load(t, "ready"), func(o *unstructured.Unstructured) bool { return strings.HasPrefix(o.GetKind(), "Composition") })
	server := fixture.Serve(t, objects...)
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{
			"type": "Synced", "status": "False", "reason": "ReconcileError", "message": "cannot fetch Composition: not found",
		}}, "status", "conditions")
	})
	got := fixture.Run(t, server, "", "status", "demo", "-n", "default")
	for _, want := range []string{"Crossplane has no Composition for Chroma demo: cannot fetch Composition: not found", "kubectl chroma install --registry"} {
		if got.Code != exit.Unhealthy || !strings.Contains(got.Out, want) {
			t.Errorf("the status lacks the cause: want %q, got:\n%s", want, got)
		}
	}
}

func TestVersionRecordAheadOfServer(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedStringSlice(u.Object, []string{"chroma"}, "status", "dataAhead")
	})
	const want = "Chroma 1.5.9 is recorded, but was not ready yet"
	if got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--verbose"); !strings.Contains(got.Out, want) {
		t.Errorf("want %q, got:\n%s", want, got)
	}
}

func TestTableOfThousandsIsPaged(t *testing.T) {
	skip.Below(t, level.Merge)
	var objects []*unstructured.Unstructured
	for _, object := range fixture.Load(t, "ready") {
		if object.GetKind() != "Chroma" {
			objects = append(objects, object)
			continue
		}
		for i := range 1200 {
			one := object.DeepCopy()
			one.SetName(fmt.Sprintf("demo-%04d", i))
			objects = append(objects, one)
		}
	}
	server := fixture.Serve(t, objects...)
	got := fixture.Run(t, server, "", "status", "-A")
	if lines := strings.Count(got.Out, "\n"); got.Code != exit.Fine || lines != 1201 {
		t.Errorf("want a header and 1200 lines, got %d and exit code %d", lines, got.Code)
	}
	if requests := server.Requests(); len(requests) != 6 {
		t.Errorf("want three pages, one request for Vald, and one each for the Composition and the Function: %v", requests)
	}
}

func TestMalformedObjectsAreLines(t *testing.T) {
	strange := []*unstructured.Unstructured{
		{Object: map[string]any{"apiVersion": "chroma.chromadotnet.org/v1alpha1", "kind": "Chroma", "metadata": map[string]any{"name": "new", "namespace": "a"}}},
		{Object: map[string]any{"apiVersion": "chroma.chromadotnet.org/v1alpha1", "kind": "Chroma", "metadata": map[string]any{"name": "odd", "namespace": "a"},
			"status": map[string]any{"phase": "Hibernating", "conditions": []any{"what", map[string]any{"type": int64(1)}}, "dataVersion": int64(2)}}},
		{Object: map[string]any{"apiVersion": "chroma.chromadotnet.org/v1alpha1", "kind": "Chroma", "metadata": map[string]any{"name": "old", "namespace": "a"},
			"status": map[string]any{"phase": "Ready", "image": "chromadb/chroma:1.5.9", "dataVersion": "1.5.9"}}},
	}
	server := fixture.Serve(t, strange...)
	golden.Compare(t, "status/strange.table.txt", fixture.Run(t, server, "", "status", "-A").String())
}

// TestMissingSecret: this user cannot read Secrets, so only the function in the cluster knows that one is missing.
func TestMissingSecret(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	server.Fault = fixture.Forbid("/secrets/")
	const message = `The spec is invalid. spec.access.tokensSecret: no Secret "demo-tokens" exists.`
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedField(u.Object, "demo-tokens", "spec", "access", "tokensSecret", "name")
		for condition := range untyped.Items(u, "status", "conditions") {
			if condition["type"] == string(finding.UpgradeBlocked) {
				condition["status"], condition["reason"], condition["message"] = "True", string(finding.InvalidSpec), message
			}
		}
	})
	got := fixture.Run(t, server, "", "status", "demo", "-n", "default")
	if !strings.Contains(strings.Join(strings.Fields(got.Out), " "), message) ||
		strings.Contains(got.Out, "stopping") || strings.Contains(got.String(), "cannot") {
		t.Errorf("want the message of the function, got:\n%s", got)
	}
}

func TestHealthyStatusOmitsEarlierWarnings(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	for reason, at := range map[string]string{"Earlier": "2025-01-01T00:00:00Z", "Later": "2026-01-01T00:59:00Z"} {
		server.Add(&unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "Event", "metadata": map[string]any{"name": reason, "namespace": "default"},
			"involvedObject": map[string]any{"kind": "Pod", "name": "demo-1"}, "type": "Warning", "reason": reason, "lastTimestamp": at,
		}})
	}
	for flags, earlier := range map[string]bool{"": false, "--verbose": true} {
		got := fixture.Run(t, server, "", strings.Fields("status demo "+flags)...)
		if !strings.Contains(got.Out, "Later") || strings.Contains(got.Out, "Earlier") != earlier {
			t.Errorf("status %s: want the later warning, and the earlier one: %t, got:\n%s", flags, earlier, got)
		}
	}
}

func TestMissingTokensSuggestTokenCreate(t *testing.T) {
	for field, value := range map[string]any{"resources": map[string]any{"limits": map[string]any{"memory": "7Gi"}}, "gateway": map[string]any{}} {
		server := fixture.Serve(t, slices.DeleteFunc(fixture.Load(t, "tokens"), func(u *unstructured.Unstructured) bool { return u.GetKind() == "Secret" })...)
		setField("Chroma", "demo", value, "spec", field)(server)
		// The cluster gets the conditions that the function has decided.
		decision := decoded[map[string]any](t, fixture.Run(t, server, "", "status", "demo", "-o", "json"))["decision"]
		setField("Chroma", "demo", decision, "status", "conditions")(server)
		for _, command := range []string{"status", "explain"} {
			got := fixture.Run(t, server, "", command, "demo")
			if !strings.Contains(got.Out, "kubectl chroma token create demo CLIENT -n default") || strings.Contains(got.Out, "kubectl edit") {
				t.Errorf("%s with a new spec.%s: want only token create, got:\n%s", command, field, got)
			}
		}
	}
}
