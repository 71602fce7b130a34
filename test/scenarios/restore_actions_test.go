package scenarios

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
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

const refilledVolume = "PVC lost, and a new one filled from a backup"

// refillVolume loses the PVC, and asks for a restore into the same Chroma.
func (r *run) refillVolume(c *choice) bool {
	if !r.hasAgent() {
		return false
	}
	lost := r.pvc("demo").GetUID()
	r.SetImageFault(agentImage, simulator.ImageFault{})
	r.BackUp(lost, "demo")
	r.oracle.backup = r.oracle.historyOf(lost).copyDataOnly()
	if !r.beginAnew(c) {
		return true
	}
	r.oracle.accepted[string(lost)] = true
	request := fmt.Sprintf(`{"id":%q,"of":"demo","snapshot":"latest","repositorySecret":"demo-backup","lostPVC":%q}`,
		untyped.Text(r.Get(kindChroma, namespace, "demo"), "status", "nextRestoreID"), lost)
	r.setAgent("Enabled")
	_ = r.Annotate(kindChroma, namespace, "demo", chroma.AnnotationRestore, request) // Otherwise the PVC stays lost.
	opened := func() bool { return r.pvc("demo") != nil && len(r.Volume(r.pvc("demo").GetUID()).Running()) > 0 }
	if r.await("the server runs", 600, opened) && !r.Volume(r.pvc("demo").GetUID()).Restored {
		r.oracle.violatef(ruleBackupFirst, "the new volume lacks the backup")
	}
	return true
}

// checkRestoreHolds is rule 17, for the writes of Crossplane while a Pod fills an empty volume.
func (o *oracle) checkRestoreHolds(c store.Change) {
	if c.After == nil || c.Actor != simulator.ActorCrossplane || !restoring(o.w.pod("demo")) {
		return
	}
	composed := o.composedPods[o.w.pod("demo").GetUID()]
	if composed == nil || !composed.needsBackup || o.seen.isStale(kindPod) || o.seen.isStale(kindPVC) {
		return
	}
	if volume := o.w.Volume(composed.pvc); volume != nil && (volume.Filled || len(volume.Openings) > 0) {
		return
	}
	isReady := func(of *unstructured.Unstructured) bool {
		status, _, _ := simulator.Condition(of, "Ready")
		return status == string(metav1.ConditionTrue)
	}
	if isReady(c.After) && !isReady(c.Before) {
		o.violatef(ruleRestoreHolds, "%s became Ready during its restore", c.Key.GVK.Kind)
	}
	if c.Key.GVK == kindDeployment && c.Verb == store.VerbApply && untyped.At[int64](c.After, "spec", "replicas") > 0 {
		o.violatef(ruleRestoreHolds, "the continuous backup runs during the restore")
	}
	if c.Key.GVK.Kind == "CronJob" && c.Verb == store.VerbApply && !untyped.At[bool](c.After, "spec", "suspend") {
		o.violatef(ruleRestoreHolds, "the CronJob can back up during the restore")
	}
}

func refillWithBackups(r *run) {
	r.create(image159)
	r.did(r.switchBackup(nil))
	r.Advance(3 * time.Minute)
	r.did(r.refillVolume(&choice{rand.New(rand.NewPCG(1, 1))}))
	r.Advance(3 * time.Minute)
}
