//go:build e2e && linux

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Labels of the Pods of the system's parts.
const (
	crossplanePods = "app=crossplane"
	functionPods   = "app.kubernetes.io/name=function-chroma"
	providerPods   = "pkg.crossplane.io/provider"
)

// TestDeletionWhileDown deletes Chromas while the function or the provider is down. Kubernetes keeps or deletes each PVC as the policy says.
func TestDeletionWhileDown(t *testing.T) {
	for name, selector := range map[string]string{"function": functionPods, "provider": providerPods} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, 2)
			if s.node == nil {
				skip.CannotRunf(t, "the test stops components, which it does only on its own node")
			}
			s.apply(manifest("kept", "1.5.9", nil))
			s.apply(manifest("gone", "1.5.9", policy(chroma.PVCDelete)))
			for _, name := range []string{"kept", "gone"} {
				s.waitReady(name, "1.5.9")
			}
			s.waitEffective("kept", chroma.PVCRetain)
			s.waitEffective("gone", chroma.PVCDelete)
			kept := s.pvc("kept").UID

			up := s.takeDown(selector)
			s.kubectl("delete", "chroma", "kept", "--wait=false")
			s.kubectl("delete", "chroma", "gone", "--wait=false")
			// Crossplane waits up to two minutes for the function in a reconciliation that began before the deletion.
			s.wait("both Chromas and one PVC deleted", 2*time.Minute+patience, func() (string, bool) {
				seen := s.kubectl("get", "chromas,pvc", "-o", "name")
				return seen, strings.TrimSpace(seen) == "persistentvolumeclaim/"+chroma.PVCName("kept")
			})
			up()
			s.waitGone("kept")
			s.waitGone("gone")
			time.Sleep(3 * time.Second)
			if pvc := s.pvc("kept"); pvc == nil || pvc.UID != kept || pvc.DeletionTimestamp != nil {
				t.Errorf("the retained PVC is lost: %+v", pvc)
			}
		})
	}
}

// TestRetainWhileDown sets Retain while the function is down. The API server refuses the deletion, because Kubernetes would still delete the
// PVC.
func TestRetainWhileDown(t *testing.T) {
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "the test stops components, which it does only on its own node")
	}
	s.apply(manifest("demo", "1.5.9", policy(chroma.PVCDelete)))
	s.waitReady("demo", "1.5.9")
	s.waitEffective("demo", chroma.PVCDelete)
	pvc := s.pvc("demo").UID

	up := s.takeDown(functionPods)
	s.kubectl("patch", "chroma", "demo", "--type=merge", "-p", `{"spec":{"pvcDeletionPolicy":"Retain"}}`)
	output, err := s.tryKubectl("delete", "chroma", "demo", "--wait=false")
	if err == nil {
		t.Fatal("the deletion was allowed, and would delete the PVC despite Retain")
	}
	s.logf("TestRetainWhileDown: %s", output)
	up()
	s.waitEffective("demo", chroma.PVCRetain)
	s.kubectl("delete", "chroma", "demo", "--wait=false")
	s.waitGone("demo")
	if got := s.pvc("demo"); got == nil || got.UID != pvc || got.DeletionTimestamp != nil {
		t.Error("the PVC is lost")
	}
}

// takeDown deletes Pods. The node accepts no new Pods until the test calls the returned function.
func (s *scene) takeDown(selector string) (up func()) {
	s.Helper()
	ctx := contextOf(s.T)
	if _, err := s.run(ctx, nil, "kubectl", "cordon", cluster.NodeName); err != nil {
		s.Fatal(err)
	}
	down := true
	up = func() {
		if !down {
			return
		}
		down = false
		if _, err := s.run(contextOf(s.T), nil, "kubectl", "uncordon", cluster.NodeName); err != nil {
			s.Fatal(err)
		}
		s.waitPods(selector, true)
	}
	s.Cleanup(up)
	s.killPods(selector)
	s.waitPods(selector, false)
	return up
}

// waitPods until all selected Pods are ready, or until none is ready.
func (s *scene) waitPods(selector string, ready bool) {
	s.Helper()
	what := selector + " down"
	if ready {
		what = selector + " ready"
	}
	ctx := contextOf(s.T)
	err := s.until(ctx, what, time.Minute, func(context.Context) (string, bool) {
		output, err := s.run(ctx, nil, "kubectl", "-n", crossplaneNamespace, "get", "pod", "-l", selector,
			"-o", `jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}`)
		if err != nil {
			return err.Error(), false
		}
		if ready {
			return output, output != "" && strings.Count(output, " True\n") == strings.Count(output, "\n")
		}
		return output, !strings.Contains(output, " True\n")
	})
	if err != nil {
		s.retryOrFail(err)
	}
}
