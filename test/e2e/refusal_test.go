//go:build e2e && linux

package e2e

import (
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// TestRefusals makes each kind of refused change. The running server continues.
func TestRefusals(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	before := s.pod("demo").UID

	cases := []struct {
		name, image, reason string
		product             string
	}{
		{"older version", image("1.5.0"), "Downgrade", ""},
		{"older format", image("1.4.1"), "DowngradeChangesFormat", ""},
		{"foreign repository", "docker.io/library/nginx:1.27.0", "ImageNotAllowed", ""},
		{"product contradicts", image("1.5.9"), "ProductMismatch", "vecturadb"},
	}
	for _, tc := range cases {
		s.apply(manifest("demo", "1.5.9", func(spec map[string]any) {
			spec["image"] = tc.image
			if tc.product != "" {
				spec["product"] = tc.product
			}
		}))
		message := s.waitCondition("demo", "UpgradeBlocked", "True", tc.reason)
		s.logf("TestRefusals: %s: %s", tc.name, message)
		if pod := s.pod("demo"); pod == nil || pod.UID != before || pod.DeletionTimestamp != nil {
			t.Fatalf("%s: the running server was replaced", tc.name)
		}
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitCondition("demo", "UpgradeBlocked", "False", "NotBlocked")
	s.verify("demo")

	// The API server would refuse a Pod with a missing PriorityClass, after the old Pod is deleted.
	classed := func(class string) map[string]any {
		return manifest("demo", "1.5.9", func(spec map[string]any) { spec["priorityClassName"] = class })
	}
	s.apply(classed("no-such-class"))
	s.says(s.waitCondition("demo", "UpgradeBlocked", "True", "InvalidSpec"), `no PriorityClass "no-such-class"`)
	if pod := s.pod("demo"); pod == nil || pod.UID != before || pod.DeletionTimestamp != nil {
		t.Fatal("priority class: the running server was replaced")
	}
	s.apply(classed("system-cluster-critical"))
	s.waitState("a Pod of the class", patience, func() (string, bool) {
		pod := s.pod("demo")
		return "", pod != nil && pod.Spec.PriorityClassName == "system-cluster-critical"
	})
	s.waitReady("demo", "1.5.9")
	s.verify("demo")

	// The API server refuses these changes, so the function never sees them.
	for _, bad := range []string{repository + ":latest", repository + ":0.6.3", repository + ":v1.5.9"} {
		if err := s.tryApply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["image"] = bad })); err == nil {
			t.Errorf("the API server accepts the image %s", bad)
		}
	}
}

// TestQuota refuses the Pod until the quota is raised.
func TestQuota(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	quota := map[string]any{
		"apiVersion": "v1", "kind": "ResourceQuota", "metadata": map[string]any{"name": "none"},
		"spec": map[string]any{"hard": map[string]any{"pods": "0"}},
	}
	s.apply(quota)
	s.waitState("quota counted", 30*time.Second, func() (string, bool) {
		seen := s.kubectl("get", "resourcequota", "none", "-o", "jsonpath={.status.hard.pods}")
		return seen, seen == "0"
	})
	s.apply(manifest("demo", "1.5.9", nil))
	message := s.waitCondition("demo", "ServerReady", "False", "PodRefused")
	if !strings.Contains(message, "exceeded quota") {
		t.Errorf("want the message of the API server, got %q", message)
	}
	s.kubectl("delete", "resourcequota", "none")
	s.waitReady("demo", "1.5.9")
}

// TestManualImage changes the image of the Pod manually, and restores it.
func TestManualImage(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.0", nil))
	s.waitReady("demo", "1.5.0")
	s.write("demo")
	before := s.pod("demo").UID
	set := func(version string, restarts int32) {
		t.Helper()
		s.kubectl("set", "image", "pod/"+chroma.PodName("demo"), "chroma="+image(version))
		s.wait(version+" runs", patience, func() (string, bool) {
			pod := s.pod("demo")
			return "", pod != nil && podReady(pod) && pod.Status.ContainerStatuses[0].RestartCount == restarts
		})
	}
	set("1.5.9", 1)
	// The record now has the newer version, so the function refuses 1.5.0.
	s.waitCondition("demo", "UpgradeBlocked", "True", "Downgrade")
	s.wait("record of 1.5.9", patience, func() (string, bool) {
		got := s.pvc("demo").Annotations[chroma.AnnotationDataVersion]
		return got, got == "1.5.9"
	})
	// Another version could have run between the two changes. The server continues, and the user declares the version.
	set("1.5.0", 2)
	s.waitCondition("demo", "UpgradeBlocked", "True", "DataVersionUnknown")
	s.verify("demo")
	if s.pod("demo").UID != before {
		t.Error("the running server was replaced")
	}
	s.chromaCommand(fine, "incident", "declare", "demo", "--version", "1.5.9", "--yes")
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.verify("demo")
}
