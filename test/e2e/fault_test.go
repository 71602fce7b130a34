//go:build e2e && linux

package e2e

import (
	"os"
	"strconv"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// rounds of the faults: one, or as many as E2E_ROUNDS says.
func rounds(t *testing.T) int {
	text := os.Getenv("E2E_ROUNDS")
	if text == "" {
		return 1
	}
	count, err := strconv.Atoi(text)
	if err != nil {
		t.Fatalf("cannot read E2E_ROUNDS: %v", err)
	}
	return count
}

// TestFaults kills each component of the cluster during an upgrade. The upgrade must succeed without data loss. The version record must
// never be older than the running version.
func TestFaults(t *testing.T) {
	if world.node == nil {
		skip.CannotRunf(t, "the test kills components, which it does only on its own node")
	}
	faults := []struct {
		name string
		do   func(*scene)
	}{
		{"function", func(s *scene) { s.killPods(functionPods) }},
		{"Crossplane", func(s *scene) { s.killPods("app=crossplane") }},
		{"provider", func(s *scene) { s.killPods(providerPods) }},
		{"API server", func(s *scene) { s.do("kill", "kube-apiserver") }},
		{"etcd", func(s *scene) { s.do("kill", "etcd") }},
		{"kubelet", func(s *scene) { s.do("kill", "kubelet") }},
	}
	// Times after the change: before the function raises the record, while the old Pod stops, and while the new Pod starts.
	delays := []time.Duration{0, 100 * time.Millisecond, 700 * time.Millisecond, 2500 * time.Millisecond}
	for round := range rounds(t) {
		for i, fault := range faults {
			t.Run(fault.name, func(t *testing.T) {
				s := newScene(t, 1)
				s.apply(manifest("demo", "1.4.1", nil))
				s.waitReady("demo", "1.4.1")
				s.write("demo")
				pvc := s.pvc("demo").UID

				delay := delays[(round+i)%len(delays)]
				began := time.Now()
				s.apply(manifest("demo", "1.5.9", nil))
				time.Sleep(delay)
				fault.do(s)
				s.waitUpgraded()
				s.verify("demo")
				s.logf("TestFaults: %s killed %s into the upgrade, which took %.1f s", fault.name, delay, time.Since(began).Seconds())
				if got := s.pvc("demo"); got.UID != pvc || got.Annotations[chroma.AnnotationDataVersion] != "1.5.9" {
					t.Errorf("the PVC has UID %s and record %q, want %s and 1.5.9", got.UID, got.Annotations[chroma.AnnotationDataVersion], pvc)
				}
			})
		}
	}
}

// waitUpgraded and check meanwhile that the record is never older than the Pod's version.
func (s *scene) waitUpgraded() {
	s.Helper()
	s.wait("the upgrade", 4*time.Minute, func() (string, bool) {
		// Read the Pod first: the version in the record can only rise between the two reads.
		pod := s.pod("demo")
		pvc := s.pvc("demo")
		if pod != nil && pvc != nil && pod.Spec.Containers[0].Image == image("1.5.9") && pvc.Annotations[chroma.AnnotationDataVersion] != "1.5.9" {
			s.Errorf("a Pod with 1.5.9 exists, but the record has %q", pvc.Annotations[chroma.AnnotationDataVersion])
		}
		return s.settled("demo", image("1.5.9"))
	})
}

// killPods without a grace period.
func (s *scene) killPods(selector string) {
	s.Helper()
	if _, err := s.run(s.Context(), nil, "kubectl", "-n", crossplaneNamespace, "delete", "pod", "-l", selector, "--force", "--grace-period=0"); err != nil {
		s.Fatal(err)
	}
}

// do a command on the node.
func (s *scene) do(command ...string) {
	s.Helper()
	if err := s.node.Do(s.Context(), command...); err != nil {
		s.Fatal(err)
	}
}
