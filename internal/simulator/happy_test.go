package simulator_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

func TestHappyPath(t *testing.T) {
	f := &fake{}
	var reconciliations []*simulator.Reconciliation
	c := newFake(t, f, func(config *simulator.Config) {
		config.Reconciled = func(p *simulator.Reconciliation) { reconciliations = append(reconciliations, p) }
	})
	applied(t, c, server("demo", "docker.io/chromadb/chroma:1.5.9"))
	for _, p := range reconciliations {
		t.Logf("reconciliation at %s: %s %v", p.At.Format("04:05.000"), p.Outcome, p.Err)
		for _, w := range p.Writes {
			t.Logf("  %s %s %s %s %s %v %v", w.Verb, w.Outcome, w.Role(), w.Key, w.Subresource, w.Differences(), w.Err)
		}
	}
	pod := c.Get(kindPod(), simulator.Namespace, "demo-1")
	if status, _, _ := simulator.Condition(pod, "Ready"); status != "True" {
		t.Errorf("the Pod is not ready: %v", pod)
	}
	if diff := cmp.Diff("Bound", untyped.Text(c.Get(kindPVC(), simulator.Namespace, "demo-1"), "status", "phase")); diff != "" {
		t.Errorf("phase of the PVC: -want, +got:\n%s", diff)
	}
	volume := c.Volume(c.Get(kindPVC(), simulator.Namespace, "demo-1").GetUID())
	if volume == nil || len(volume.Running()) != 1 {
		t.Errorf("want one running server on the volume, got %v", volume)
	}
	xr := c.Get(kindServer(), simulator.Namespace, "demo")
	for _, kind := range []string{"Synced", "Ready", "ServerReady", "Responsive"} {
		if status, reason, message := simulator.Condition(xr, kind); status != "True" {
			t.Errorf("%s is %s %s %s", kind, status, reason, message)
		}
	}
}
