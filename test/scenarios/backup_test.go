package scenarios

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// fromBackup returns an object as a backup tool creates it again: with another UID, without owners and status.
func fromBackup(object *unstructured.Unstructured) *unstructured.Unstructured {
	restored := object.DeepCopy()
	for _, field := range []string{"uid", "ownerReferences", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "finalizers"} {
		unstructured.RemoveNestedField(restored.Object, "metadata", field)
	}
	delete(restored.Object, "status")
	return restored
}

// TestRestoredPVCStartsServer with the version record of the backup, and without a question.
func TestRestoredPVCStartsServer(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		reason  string
		restore func(*world, *unstructured.Unstructured)
	}{
		"NewChroma": {"A copied manifest, or a backup of the PVC alone.", func(w *world, pvc *unstructured.Unstructured) {
			w.deleteChroma("demo", metav1.DeletePropagationBackground)
			w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
			w.settle()
			w.apply(fromBackup(pvc), chromaOf("demo", image159, nil))
		}},
		"SameChroma": {"The PVC was lost, and its record says that this is a copy of it.", func(w *world, pvc *unstructured.Unstructured) {
			w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
			w.losePod()
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCLost)
			w.apply(fromBackup(pvc))
		}},
		"Namespace": {"Velero restores all objects. The Objects still name the lost PVC.", func(w *world, pvc *unstructured.Unstructured) {
			objects := w.Objects()
			for i, object := range objects {
				if object.GetNamespace() == namespace {
					objects[i] = fromBackup(object)
				}
			}
			w.Restore(objects)
			w.CloneVolume(pvc.GetUID(), w.pvc("demo").GetUID())
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			lost := w.pvc("demo").GetUID()
			w.changes = nil
			tc.restore(w, w.Get(kindPVC, namespace, "demo-1"))
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
			if got := w.running("demo"); got != image159 || w.pvc("demo").GetUID() == lost {
				t.Errorf("\n%s\nwant %s on the restored PVC, got %q", tc.reason, image159, got)
			}
			for _, c := range w.changes {
				if c.Key.GVK == kindPVC && c.Outcome == store.OutcomeUpdated && c.After.GetAnnotations()[chroma.AnnotationDataVersion] != "1.5.9" {
					t.Errorf("\n%s\n%s overwrote the version record: %v", tc.reason, c.Actor, c.After.GetAnnotations())
				}
			}
			w.apply(chromaOf("demo", image158, nil))
			w.settle()
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
		})
	}
}
