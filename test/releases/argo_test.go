package releases_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/argo"
)

// The PVC keeps its labels, because the backup tools of users can select by them.
func TestArgoCDSparesPVCAfterUpgrade(t *testing.T) {
	forEachStored(t, func(t *testing.T, objects stored) {
		r := objects.restore(t, "single")
		pvc := func() *unstructured.Unstructured { return r.get("v1", "PersistentVolumeClaim", "single-1") }
		before := pvc().DeepCopy()
		before.SetOwnerReferences(nil) // As with the policy Retain.
		r.edit(func(xr *unstructured.Unstructured) {
			untyped.At[map[string]any](xr, "spec")["pvcDeletionPolicy"] = "Retain"
		})
		got := []argo.Fate{argo.FateOf(before, "single"), argo.FateOf(pvc(), "single")}
		if err := r.Delete(r.key.GVK, r.key.Namespace, r.key.Name, metav1.DeletePropagationBackground); err != nil {
			t.Fatal(err)
		}
		r.settle()
		want := []argo.Fate{{}, {}, {}}
		if isEarly(t) {
			want[0] = argo.Fate{Pruned: true, Deleted: true, OutOfSync: true}
		}
		if diff := cmp.Diff(want, append(got, argo.FateOf(pvc(), "single"))); diff != "" {
			t.Errorf("before the upgrade, after it, and without the Chroma: -want, +got:\n%s", diff)
		}
		if diff := cmp.Diff(before.GetLabels(), pvc().GetLabels()); diff != "" {
			t.Errorf("labels: -want, +got:\n%s", diff)
		}
	})
}
