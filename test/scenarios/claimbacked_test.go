package scenarios

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// newClaimBacked is a cluster in which a Chroma is the claim of a cluster-scoped XChroma.
func newClaimBacked(t *testing.T) *world {
	t.Helper()
	return newWorld(t, claimBacked)
}

func TestConditionsOfClaim(t *testing.T) {
	w := newClaimBacked(t)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if got := w.running("demo"); got != image159 {
		t.Errorf("running: want %s, got %q", image159, got)
	}
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
	w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
	w.settle()
	if got := w.running("demo"); got != image158 {
		t.Errorf("an override on the claim counts: want %s, got %q", image158, got)
	}
}

func TestDeletedClaimKeepsPVC(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, propagation := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground} {
		for _, policy := range []chroma.PVCDeletionPolicy{chroma.PVCRetain, chroma.PVCDelete} {
			t.Run(string(propagation)+string(policy), func(t *testing.T) {
				w := newClaimBacked(t)
				w.apply(chromaOf("demo", image159, withPolicy(policy)))
				w.settle()
				w.deleteChroma("demo", propagation)
				if survived := w.pvc("demo") != nil; survived != (policy == chroma.PVCRetain) {
					t.Errorf("the PVC survived: %v", survived)
				}
				if w.pod("demo") != nil {
					t.Errorf("the Pod is still there")
				}
				if policy == chroma.PVCDelete {
					return
				}
				w.apply(chromaOf("demo", image158, nil))
				w.settle()
				w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
				if got := w.running("demo"); got != image159 {
					t.Errorf("the successor knows what has run: want %s, got %q", image159, got)
				}
			})
		}
	}
}

func TestNamesUpToSixtyCharactersWork(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, fresh := range map[string]func(*testing.T) *world{
		"Namespaced":  func(t *testing.T) *world { t.Helper(); return newWorld(t, nil) },
		"ClaimBacked": newClaimBacked,
	} {
		for _, length := range []int{55, 60, 61} {
			t.Run(name, func(t *testing.T) {
				long := strings.Repeat("a", length)
				w := fresh(t)
				w.apply(chromaOf(long, image159, nil))
				w.settle()
				if length > 60 {
					w.want(long, finding.ServerReady, metav1.ConditionFalse, finding.InvalidSpec)
					return
				}
				w.want(long, finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			})
		}
	}
}

func TestXChromaWithoutClaim(t *testing.T) {
	w := newClaimBacked(t)
	kind := kindXChroma
	w.apply(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": kind.GroupVersion().String(), "kind": kind.Kind, "metadata": map[string]any{"name": "demo"},
		"spec": map[string]any{"image": image159, "storage": map[string]any{"size": "10Gi"}},
	}})
	w.settle()
	if status, because, _ := simulator.Condition(w.Get(kind, "", "demo"), string(finding.ServerReady)); status != "False" ||
		because != string(finding.ClaimRequired) {
		t.Errorf("ServerReady: want False %s, got %s %s", finding.ClaimRequired, status, because)
	}
	for _, o := range w.Objects() {
		if o.GetNamespace() != "" && metav1.GetControllerOf(o) != nil {
			t.Errorf("%s %s was composed", o.GetKind(), o.GetName())
		}
	}
}
