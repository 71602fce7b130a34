//go:build e2e && linux

package e2e

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/e2e/images"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestExample applies the smallest example.
func TestExample(t *testing.T) {
	s := newScene(t, 1)
	text, err := os.ReadFile(filepath.Join(s.root, "examples", "single-node.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	object := map[string]any{}
	if err := yaml.Unmarshal(text, &object); err != nil {
		t.Fatal(err)
	}
	object["metadata"].(map[string]any)["namespace"] = s.namespace
	began := time.Now()
	s.apply(object)
	s.logf("TestExample: kubectl apply took %.2f s", time.Since(began).Seconds())
	s.waitState("Pod created", time.Minute, func() (string, bool) { seen, _ := s.settled("demo", ""); return seen, s.pod("demo") != nil })
	created := time.Since(began)
	s.waitReady("demo", "1.5.9")
	s.logf("TestExample: from apply to Pod created %.2f s, to Ready %.2f s", created.Seconds(), time.Since(began).Seconds())
	outside := newScene(t, 0)
	outside.startCaller("stranger", "app=api")
	s.startCaller("neighbour", "app=api")
	s.write("demo")
	s.verify("demo")
	if got, want := s.chroma("demo").Status.Endpoint, chroma.Endpoint("demo", s.namespace); got != want {
		t.Errorf("status.endpoint: want %s, got %s", want, got)
	}

	t.Log("Only its own namespace reaches the server, and Prometheus reaches the metrics from anywhere")
	address := s.pod("demo").Status.PodIP
	s.wantPort("neighbour", address, "8000", "open")
	outside.wantPort("stranger", address, "8001", "open")
	outside.wantPort("stranger", address, "8000", "closed")
	s.kubectl("patch", "chroma", "demo", "--type=merge", "-p", "spec: {access: {allowFrom: "+chroma.AllowFromEveryone+"}}")
	outside.wantPort("stranger", address, "8000", "open")
}

// TestImageSize of the function's package, which is also its runtime image.
func TestImageSize(t *testing.T) {
	s := newScene(t, 0)
	if s.node == nil {
		skip.CannotRunf(t, "the test reads the registry of its own node")
	}
	size, err := images.Size(t.Context(), cluster.Registry+"/function-chroma:"+release, s.node.Transport())
	if err != nil {
		t.Fatal(err)
	}
	s.logf("TestImageSize: %.1f MB compressed", float64(size)/1e6)
	if size > 45e6 {
		t.Errorf("the function's image has %.1f MB, more than 45", float64(size)/1e6)
	}
}

// TestDataStays writes data once, and reads it after each kind of restart, change and upgrade.
func TestDataStays(t *testing.T) {
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.4.1", nil))
	s.waitReady("demo", "1.4.1")
	s.write("demo")
	s.verify("demo")

	// Each step says whether it replaces the Pod.
	steps := []struct {
		name     string
		version  string
		do       func()
		replaced bool
	}{
		{"Pod deleted", "1.4.1", func() { s.kubectl("delete", "pod", chroma.PodName("demo"), "--wait=false") }, true},
		{"configuration changed", "1.4.1", func() {
			s.apply(manifest("demo", "1.4.1", func(spec map[string]any) { spec["config"] = map[string]any{"maxPayloadSizeBytes": 1 << 20} }))
		}, true},
		{"upgraded", "1.5.9", func() {
			s.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["config"] = map[string]any{"maxPayloadSizeBytes": 1 << 20} }))
		}, true},
		{"Crossplane restarted", "1.5.9", func() { s.rollout(crossplaneNamespace, "crossplane") }, false},
		{"function killed", "1.5.9", s.killFunction, false},
	}
	for _, step := range steps {
		before := s.pod("demo").UID
		began := time.Now()
		step.do()
		if step.replaced {
			s.waitState(step.name+": old Pod gone", 2*time.Minute, func() (string, bool) {
				seen, _ := s.settled("demo", "")
				pod := s.pod("demo")
				return seen, pod == nil || pod.UID != before
			})
		}
		s.waitReady("demo", step.version)
		s.logf("TestDataStays: %s: %.2f s", step.name, time.Since(began).Seconds())
		s.verify("demo")
		if replaced := s.pod("demo").UID != before; replaced != step.replaced {
			t.Errorf("%s: Pod replaced: want %t, got %t", step.name, step.replaced, replaced)
		}
	}
	if got := s.chroma("demo").Status.DataVersion; got != "1.5.9" {
		t.Errorf("status.dataVersion: want 1.5.9, got %q", got)
	}
	if got := s.pvc("demo").Annotations[chroma.AnnotationDataVersion]; got != "1.5.9" {
		t.Errorf("the PVC's record: want 1.5.9, got %q", got)
	}
}

// TestNodeRestart cuts the power of the node.
func TestNodeRestart(t *testing.T) {
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "the test restarts the node, which it does only on its own node")
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	s.do("reboot")
	s.wait("a server that was started again", 3*time.Minute, func() (string, bool) {
		seen, ready := s.settled("demo", image("1.5.9"))
		pod := s.pod("demo")
		return seen, ready && pod != nil && len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].RestartCount > 0
	})
	s.verify("demo")
	// Crossplane waits a minute for its old lease. Until then, it writes no event, and would delay the next test.
	s.apply(manifest("demo", "1.4.1", nil))
	s.waitCondition("demo", "UpgradeBlocked", "True", "DowngradeChangesFormat")
	if events := s.kubectl("get", "events", "--field-selector=reason=CrashLoopBackOff", "-o", "jsonpath={..message}"); events != "" {
		t.Errorf("a reboot is no crash, got: %s", events)
	}
	s.says(s.kubectl("get", "pod", "demo-1", "-o", "jsonpath={.status.containerStatuses[0].lastState.terminated.reason}"), "Unknown")
}
