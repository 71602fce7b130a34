package root_test

import (
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// wanting another image, as a user has just written it.
func wanting(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	for _, object := range objects {
		if object.GetKind() == "Chroma" {
			_ = unstructured.SetNestedField(object.Object, "docker.io/chromadb/chroma:1.5.10", "spec", "image")
			object.SetGeneration(object.GetGeneration() + 1)
		}
	}
	return objects
}

// recorded is a change that the function has seen. Its version record comes first, and the old server still runs.
func recorded(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	for _, object := range wanting(objects) {
		if object.GetKind() == "Chroma" {
			_ = unstructured.SetNestedField(object.Object, object.GetGeneration(), "status", "observedGeneration")
		}
	}
	return objects
}

// unwritten status: the Pod is ready, and no reconciliation has said so yet.
func unwritten(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	for _, object := range objects {
		if object.GetKind() != "Chroma" {
			continue
		}
		conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
		for _, condition := range conditions {
			if condition.(map[string]any)["type"] == "ServerReady" {
				condition.(map[string]any)["status"], condition.(map[string]any)["reason"] = "False", "PodStarting"
			}
		}
		_ = unstructured.SetNestedSlice(object.Object, conditions, "status", "conditions")
	}
	return objects
}

// unsaid: the conditions say that the server is ready, and the phase does not yet.
func unsaid(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	for _, object := range objects {
		phase := map[string]string{"Chroma": "Creating", "ValdOperatorRelease": "WaitingCreateVrs"}[object.GetKind()]
		if phase != "" {
			_ = unstructured.SetNestedField(object.Object, phase, "status", "phase")
		}
	}
	return objects
}

// justAllowed to go back, as a user has just said.
func justAllowed(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	for _, object := range objects {
		if object.GetKind() == "Chroma" {
			object.SetAnnotations(map[string]string{"chroma.chromadotnet.org/allow-downgrade": "true"})
		}
	}
	return objects
}

func TestWatchEndsWhenReady(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		reason string
		state  string
		change func([]*unstructured.Unstructured) []*unstructured.Unstructured
		args   []string
		code   exit.Code
		want   string
	}{
		"Ready":   {reason: "Nothing is left to do.", state: "ready", code: exit.Fine, want: "Ready"},
		"Claim":   {reason: "Nothing is left to do behind a claim either.", state: "claim-backed", code: exit.Fine, want: "Ready"},
		"Release": {reason: "A ValdOperatorRelease ends as a Chroma does.", state: "vald-completed", code: exit.Fine, want: "Completed"},
		"Blocked": {
			reason: "It serves, and what the spec asks for is held back: that is a refusal.", state: "blocked-downgrade", code: exit.Refused, want: "Downgrade",
		},
		"Refused": {
			reason: "A growth that the API server refuses is held back, also at a moment when it is tried again.",
			state:  "growth-refused", code: exit.Refused, want: "PVCRefused",
		},
		"Creating": {
			reason: "What does not happen in time is a timeout.",
			state:  "creating", args: []string{"--timeout", "2s"}, code: exit.TimedOut, want: "0s      Starting the server.",
		},
		"Changed": {
			reason: "A spec that the function has not seen is something to do.",
			state:  "ready", change: wanting, args: []string{"--timeout", "2s"}, code: exit.TimedOut, want: "0s      Waiting for the change to take effect.",
		},
		"Recorded": {
			reason: "The old server is ready, but it will be replaced.",
			state:  "ready", change: recorded, args: []string{"--timeout", "2s"}, code: exit.TimedOut, want: "timed out waiting for",
		},
		"Unwritten": {
			reason: "Who reads the status next has to find the same.",
			state:  "ready", change: unwritten, args: []string{"--timeout", "2s"}, code: exit.TimedOut, want: "timed out waiting for",
		},
		"Phase": {
			reason: "A status that says Ready and Creating at once confuses.",
			state:  "ready", change: unsaid, args: []string{"--timeout", "2s"}, code: exit.TimedOut, want: "timed out waiting for",
		},
		"Deploying": {
			reason: "The same holds for a ValdOperatorRelease.",
			state:  "vald-completed", change: unsaid, args: []string{"--timeout", "2s"}, code: exit.TimedOut, want: "timed out waiting for",
		},
		"Held": {reason: "A distributed Chroma ends so too.", state: "distributed-downgrade", code: exit.Refused, want: "kubectl chroma allow downgrade demo"},
		"Allowed": {
			reason: "What was allowed and not looked at since is something to do.", state: "distributed-downgrade", change: justAllowed,
			args: []string{"--timeout", "2s"}, code: exit.TimedOut, want: "The latest change has not taken effect yet.",
		},
		"Version": {
			reason: "So is another version that nobody has looked at.", state: "distributed-ready", change: wanting, args: []string{"--timeout", "2s"},
			code: exit.TimedOut, want: "The latest change has not taken effect yet. 52ce844 runs.",
		},
		"NotCopied": {
			reason: "A claim's spec that Crossplane has not copied to the composite yet is something to do, although the composite is ready.",
			state:  "claim-backed", change: wanting, args: []string{"--timeout", "2s"}, code: exit.TimedOut, want: "The latest change has not taken effect yet.",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			objects := fixture.Load(t, tc.state)
			if tc.change != nil {
				objects = tc.change(objects)
			}
			server := fixture.Serve(t, objects...)
			args := append([]string{"status", fixture.Argument(tc.state), "-n", "default", "--watch"}, tc.args...)
			if got := fixture.Run(t, server, "", args...); got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
		})
	}
}

func TestWatchInPipeWritesChanges(t *testing.T) {
	objects := fixture.Load(t, "updating")
	server := fixture.Serve(t, objects...)
	server.Fault = fixture.Once("/chromas/demo", 2, func(http.ResponseWriter, *http.Request) bool {
		server.Edit("Chroma", "demo", func(demo *unstructured.Unstructured) {
			demo.SetAnnotations(map[string]string{"crossplane.io/paused": "true"})
		})
		return false
	})
	got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--watch", "--timeout", "5s")
	lines := strings.Split(got.Err, "\n")
	if got.Code != exit.TimedOut || len(lines) < 3 {
		t.Fatalf("want lines and a timeout, got:\n%s", got)
	}
	for i, want := range []string{"the server.", "paused"} {
		if !strings.Contains(lines[i], want) {
			t.Errorf("want %q in line %d, got:\n%s", want, i, got)
		}
	}
	if strings.Count(got.Out, "Endpoint") != 1 {
		t.Errorf("the whole status comes once, at the end:\n%s", got)
	}
}

func TestWatchWhenItGoes(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "creating")...)
	server.Fault = fixture.Once("/chromas/demo", 1, func(http.ResponseWriter, *http.Request) bool {
		server.Edit("Chroma", "demo", nil)
		return false
	})
	if got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--watch"); got.Code != exit.Error || !strings.Contains(got.Err, `"demo" not found`) {
		t.Errorf("what is deleted meanwhile does not come to serve: %s", got)
	}
}

func TestWatchContinuesAfterFailedRead(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "updating")...)
	server.Fault = fixture.Once("/chromas/demo", 1, fixture.Break("/"))
	got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--watch", "--timeout", "3s")
	if got.Code != exit.TimedOut || !strings.Contains(got.Err, "trying again: ") || strings.Count(got.Err, "the server.\n") != 2 {
		t.Errorf("one failed read is told, and it goes on: %s", got)
	}
}

func TestWatchTakesNoFailedReadForReadiness(t *testing.T) {
	for _, part := range []string{"pods", "configmaps", "persistentvolumeclaims", "objects"} {
		t.Run(part, func(t *testing.T) {
			server := fixture.Serve(t, recorded(fixture.Load(t, "ready"))...)
			server.Fault = fixture.Break("/" + part + "/")
			got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--watch", "--timeout", "2s")
			if got.Code != exit.TimedOut || !strings.Contains(got.Err, "trying again: cannot read ") {
				t.Errorf("want the failed read and a timeout, got:\n%s", got)
			}
		})
	}
}

func TestWatchWithoutPermissionForPod(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	server.Fault = fixture.Forbid("/pods/")
	got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--watch", "--timeout", "2s")
	if got.Code != exit.Fine || !strings.Contains(got.Out, "The status says that the server is ready.") {
		t.Errorf("want the verdict of the status, got:\n%s", got)
	}
}

func TestWatchClaimWithoutComposite(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "claim-backed")...)
	server.Fault = fixture.Forbid("/xchromas")
	got := fixture.Run(t, server, "", "status", "demo", "-n", "default", "--watch", "--timeout", "10s")
	if got.Code != exit.Error || !strings.Contains(got.Err, `cannot get resource "xchromas"`) {
		t.Errorf("whether the spec has arrived is seen at the composite alone, so the missing right is named: %s", got)
	}
}
