package scenarios

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
)

const restoredBackup = "new Chroma restored from a backup"

// restoreBackup of the data into a new Chroma of the name. A restore that is interrupted starts again.
func (r *run) restoreBackup(c *choice) bool {
	pod := r.pod("demo")
	if pod == nil || !started(pod) || !r.hasAgent() || r.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground) != nil {
		return false
	}
	r.BackUp(r.pvc("demo").GetUID(), "demo")
	r.oracle.backup = r.oracle.historyOf(r.pvc("demo").GetUID()).copyDataOnly()
	r.deletePVC(c)
	if !r.await("the Chroma and its PVC are gone", 200, func() bool { return !r.exists() && r.pvc("demo") == nil }) {
		return true // Its PVC stays, with the data.
	}
	of := &chroma.Chroma{}
	restored(of)
	r.spec.Spec.Storage.Source = of.Spec.Storage.Source
	r.createXR(c)
	if c != nil && c.coin() && r.await("the restore runs", 200, func() bool { return restoring(r.pod("demo")) }) {
		r.deletePod(c)
	}
	return true
}

func restoring(pod *corev1.Pod) bool {
	return pod != nil && slices.ContainsFunc(pod.Status.InitContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.Name == objects.Restore && s.State.Running != nil
	})
}
