package root_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

func TestListAndShow(t *testing.T) {
	for _, state := range []string{"incident", "ready"} {
		server := fixture.Serve(t, fixture.Load(t, state)...)
		golden.Compare(t, "incident/"+state+".list.txt", fixture.Run(t, server, "", "incident", "list", "-A").String())
		golden.Compare(t, "incident/"+state+".show.txt", fixture.Run(t, server, "", "incident", "show", "demo", "-n", "default").String())
		golden.Compare(t, "incident/"+state+".show.json", fixture.Run(t, server, "", "incident", "show", "demo", "-n", "default", "-o", "json").Out)
	}
}

func TestShowHasRunningImageAndStart(t *testing.T) {
	const digest, started = "docker.io/chromadb/chroma@sha256:4a5c", "2026-01-01T00:30:00Z"
	objects := fixture.Load(t, "incident")
	for _, object := range objects {
		if object.GetKind() != "Pod" {
			continue
		}
		// The Pod is old. Its image was set manually, and its container made again.
		states, _, _ := unstructured.NestedSlice(object.Object, "status", "containerStatuses")
		state := states[0].(map[string]any)
		state["imageID"] = digest
		_ = unstructured.SetNestedField(state, started, "state", "running", "startedAt")
		_ = unstructured.SetNestedSlice(object.Object, states, "status", "containerStatuses")
	}
	server := fixture.Serve(t, objects...)
	for name, format := range map[string]string{"Text": "", "JSON": "json", "YAML": "yaml"} {
		got := fixture.Run(t, server, "", "incident", "show", "demo", "-n", "default", "-o", format)
		for _, want := range []string{digest, started, "kubectl logs -n default demo-1", "kubectl chroma incident declare -n default demo --version VERSION"} {
			if !strings.Contains(got.Out, want) {
				t.Errorf("%s: want %q, got:\n%s", name, want, got)
			}
		}
	}
}

func TestShowHasVersionRecordOfVolume(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "incident")...)
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		volume := map[string]any{
			"state": "Intact", "versions": map[string]any{"chroma": "1.5.9", "vecturadb": "1.0.0-preview.3"}, "lastProduct": "chroma", "lastVersion": "1.5.8",
		}
		_ = unstructured.SetNestedField(u.Object, volume, "status", "volume")
	})
	for format, want := range map[string]string{
		"":     "On volume    chroma 1.5.9, vecturadb 1.0.0-preview.3, last chroma 1.5.8\n",
		"yaml": "  volumeLast: chroma 1.5.8\n  volumeVersions:\n    chroma: 1.5.9\n    vecturadb: 1.0.0-preview.3\n",
	} {
		if got := fixture.Run(t, server, "", "incident", "show", "demo", "-n", "default", "-o", format); !strings.Contains(got.Out, want) {
			t.Errorf("want %q, got:\n%s", want, got)
		}
	}
}

func TestDeclare(t *testing.T) {
	args := func(more ...string) []string { return append([]string{"incident", "declare", "demo"}, more...) }
	cases := map[string]fixture.Change{
		"Declared": {
			Reason: "The annotation has the version and the code of the incident.", State: "incident", Args: args("--version", "1.5.9", "--yes"),
			Writes: 1,
		},
		"TooLow":      {Reason: "A version below the recorded version is refused.", State: "incident", Args: args("--version", "1.5.8", "--yes"), Code: exit.Refused},
		"NoVersion":   {Reason: "A version is needed.", State: "incident", Args: args(), Code: exit.Usage},
		"NotAVersion": {Reason: "A tag without a version is refused.", State: "incident", Args: args("--version", "latest", "--yes"), Code: exit.Refused},
		"NoIncident":  {Reason: "Without an incident there is nothing to declare.", State: "ready", Args: args("--version", "1.5.9", "--yes"), Code: exit.Refused},
		"Notes": {
			Reason: "The command prints what it could not read before it asks.",
			State:  "incident", Args: args("--version", "1.5.9", "--yes"), Fault: fixture.Forbid("/compositionrevisions/"), Writes: 1,
		},
		"NotAsked":    {Reason: "Without a terminal, --yes is required.", State: "incident", Args: args("--version", "1.5.9"), Code: exit.Usage},
		"Client":      {Reason: "A client-side dry run prints the change.", State: "incident", Args: args("--version", "1.5.9", "--dry-run", "client")},
		"Server":      {Reason: "The API server checks a server-side dry run.", State: "incident", Args: args("--version", "1.5.9", "--dry-run", "server")},
		"Distributed": {Reason: "A distributed Chroma has no incidents.", State: "distributed-ready", Args: args("--version", "1.5.9", "--yes"), Code: exit.Refused},
		"Claim": {
			Reason: "The XChroma has the incident. The annotation is on the claim.", State: "claim-backed", Args: args("--version", "1.5.9", "--yes"), Writes: 1,
			Before: func(s *fixture.Server) {
				s.Edit("XChroma", "demo-6a5fb", func(u *unstructured.Unstructured) {
					_ = unstructured.SetNestedField(u.Object, true, "status", "dataVersionUnknown")
					_ = unstructured.SetNestedField(u.Object, "fjdqnr2b-4", "status", "dataVersionUnknownIncident")
				})
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}
