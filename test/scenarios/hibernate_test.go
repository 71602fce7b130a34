package scenarios

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestHibernationKeepsTheData(t *testing.T) {
	w := newWorld(t, nil)
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	before := w.pvc("demo").GetUID()
	w.apply(chromaOf("demo", image158, func(c *chroma.Chroma) { c.Spec.Hibernate = true }))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.Hibernated)
	if of := w.chroma("demo"); w.pod("demo") != nil || of.Status.Phase != chroma.PhaseHibernated || of.Status.DataVersion != "1.5.8" {
		t.Errorf("want no Pod, and the version record, got %+v", of.Status)
	}
	if w.Get(corev1.SchemeGroupVersion.WithKind("Service"), namespace, "demo-rw") == nil {
		t.Error("the Service is gone")
	}
	// An older image is refused while no server runs, too.
	w.apply(chromaOf("demo", image141, func(c *chroma.Chroma) { c.Spec.Hibernate = true }))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DowngradeChangesFormat)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	if got := w.running("demo"); got != image159 || w.pvc("demo").GetUID() != before {
		t.Errorf("awake again: want %s on the same PVC, got %q", image159, got)
	}
}
