package scenarios

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestUpgradeOfFunctionLeavesRestartPending(t *testing.T) {
	w := newWorld(t, nil)
	w.settleWith(image159)
	first, got := w.pod("demo").UID, []string{w.condition("demo", finding.RestartPending)}
	w.apply(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "pkg.crossplane.io/v1", "kind": "FunctionRevision", "metadata": map[string]any{"name": functionRevision},
		"status": map[string]any{"resolvedImage": agentImage + "-next"},
	}})
	w.settle()
	got = append(got, w.condition("demo", finding.RestartPending))
	pod := w.pod("demo")
	if pod.UID != first {
		t.Error("want the same Pod after the upgrade")
	}
	w.must(w.Delete(cluster.Pod(), pod.Namespace, pod.Name, metav1.DeletePropagationBackground))
	w.settle()
	got = append(got, w.condition("demo", finding.RestartPending))
	if diff := cmp.Diff([]string{" ", "True AgentOutdated", "False AgentCurrent"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
