//go:build e2e && linux

package e2e

import (
	"testing"
)

// TestFleet upgrades the Chromas with a label. An image that does not exist stops the command at the first Chroma.
func TestFleet(t *testing.T) {
	overlap(t)
	s := newScene(t, 3)
	for name, tier := range map[string]string{"a": "test", "b": "test", "other": "production"} {
		object := manifest(name, "1.5.0", nil)
		object["metadata"] = map[string]any{"name": name, "labels": map[string]any{"tier": tier}}
		s.apply(object)
	}
	for _, name := range []string{"a", "b", "other"} {
		s.waitReady(name, "1.5.0")
		s.waitCondition(name, "ServerReady", "True", "PodReady")
	}
	s.write("b")
	apply := func(code int, version string) string {
		return s.chromaCommand(code, "upgrade", "apply", "-l", "tier=test", "--image", version, "--parallel",
			"2", "--check-registry=false", "--timeout", "2m", "--yes")
	}
	untouched := func(name string) {
		if got := s.chroma(name).Spec.Image; got != image("1.5.0") {
			s.Fatalf("%s has the image %s", name, got)
		}
	}

	for range 2 { // The second run does not pass the failure.
		s.says(apply(unhealthy, "1.5.7"), "ImagePullBackOff", "stopped at "+s.namespace+"/a")
		untouched("b")
	}

	s.chromaCommand(fine, "upgrade", "apply", "a", "--image", "1.5.9", "--check-registry=false", "--yes")
	s.waitReady("a", "1.5.9")
	s.says(apply(fine, "1.5.9"), s.namespace+"/b  Upgraded", "Current")
	if conditions, ready := s.settled("b", image("1.5.9")); !ready {
		s.Errorf("the command has ended before b is ready: %s", conditions)
	}
	s.verify("b")
	untouched("other")
}
