package root_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestStatusOfUnmountedVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	const (
		replace = "kubectl chroma restore latest --into demo -n default --replace"
		events  = "kubectl events -n default --for=pod/demo-1"
		noPath  = `MountVolume.NewMounter initialization failed for volume "pvc-1" : path "/disk" does not exist`
	)
	for name, tc := range map[string]struct{ state, reason, message, first string }{
		"LostDisk":       {"backup", "FailedMount", noPath, replace},
		"WithoutBackups": {"ready", "FailedMount", noPath, events},
		"Network":        {"backup", "FailedCreatePodSandBox", "Failed to create pod sandbox", events},
		"UnknownCause":   {"backup", "Scheduled", "", replace},
	} {
		objects := fixture.Load(t, tc.state)
		for _, object := range objects {
			if object.GetKind() == "Pod" && object.GetName() == "demo-1" {
				object.SetUID("pod")
				object.Object["status"] = map[string]any{"phase": "Pending", "conditions": []any{
					map[string]any{"type": "PodReadyToStartContainers", "status": "False", "lastTransitionTime": second(0)},
				}}
			}
		}
		server := fixture.Serve(t, objects...)
		addEvents(server, "demo-1", []kubeletEvent{{reason: tc.reason, message: tc.message}})
		got := fixture.Run(t, server, "", "status", "demo")
		words := strings.Join(strings.Fields(got.Out), " ")
		before, command, _ := strings.Cut(words, "kubectl")
		if !strings.Contains(words, "VolumeNotMounted") || !strings.Contains(before, tc.message) ||
			!strings.HasPrefix("kubectl"+command, tc.first) || tc.first != replace && strings.Contains(words, "--replace") {
			t.Errorf("%s: want %q, and then %s, got:\n%s", name, tc.message, tc.first, got)
		}
	}
}
