package scenarios

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/plugin/simulator"
)

const restoredBackup = "new Chroma restored from a backup"

// restoreBackup of the data into a new Chroma of the name. A restore that is interrupted starts again.
func (r *run) restoreBackup(c *choice) bool {
	pod := r.pod("demo")
	if pod == nil || !started(pod) || !r.hasAgent() || r.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground) != nil {
		return false
	}
	r.BackUp(r.pvc("demo").GetUID(), "demo")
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

// restored takes in that the agent has filled a volume from a backup, which the Pods on it were composed for.
func (o *oracle) restored(uid types.UID, volume *simulator.Volume) *truth {
	t := shown(volume)
	t.backup, t.settled = t.Versions, o.truthOf(uid).settled // A user may declare an image before the volume has its data.
	// No image was ready on this PVC yet. If the Pod is deleted at once, the function never learns the version of the backup.
	t.latest = compatibility.Version{}
	o.truths[uid] = t
	for _, composed := range o.composed {
		if composed.pvc == uid {
			composed.data = copied(t.Data)
		}
	}
	return t
}

// restoredVersions count as run when a reconciliation has seen the ready server.
func (o *oracle) restoredVersions(uid types.UID, t *truth) {
	pvc, of := o.seen.read().pvc, o.seen.chroma
	if pvc == nil || pvc.GetUID() != uid || !slices.ContainsFunc(of.Status.Conditions, func(c metav1.Condition) bool {
		return c.Type == string(finding.ServerReady) && c.Status == metav1.ConditionTrue
	}) {
		return
	}
	for product, version := range t.backup {
		if highest, ok := t.ours[product]; !ok || version.NewerThan(highest) {
			t.ours[product] = version
		}
	}
	t.backup = nil
	o.recorded()
}
