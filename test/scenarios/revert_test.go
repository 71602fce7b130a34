package scenarios

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const revertedVolume = "volume reverted, or data rebuilt"

// backUpWithReceipt does what the agent does for a complete backup, which can give up a newer one.
func (r *run) backUpWithReceipt(newest receipt.Receipt) receipt.Receipt {
	volume := r.demoVolume()
	volume.Receipt = volume.Receipt.Next(newest, newest)
	given := volume.Receipt.With(strconv.Itoa(volume.Writes))
	r.Advance(2 * time.Second)                                                     // The time of a backup has whole seconds.
	_ = r.Delete(kindPod, namespace, "backup", metav1.DeletePropagationBackground) // The first backup finds none.
	r.Advance(time.Minute)
	r.SetStuck(kindPod, namespace, "backup", true)
	r.endBackup(corev1.PodSucceeded, fmt.Sprintf(`{"snapshot":"%08d","time":%q,"receipt":%q}`,
		given.Number, r.Now().UTC().Format(time.RFC3339), given))
	r.Advance(11 * time.Minute) // No event tells of this Pod.
	r.SetStuck(kindPod, namespace, "backup", false)
	_ = r.Delete(kindPod, namespace, "backup", metav1.DeletePropagationBackground)
	return given
}

// restartOn a volume that changes while no server runs, and say whether the next one serves.
func (r *run) restartOn(change func(*faults.Volume)) bool {
	old := r.pod("demo")
	if old == nil || !r.deletePod(nil) {
		return false
	}
	change(r.demoVolume())
	return r.await("the next server is ready", 500, func() bool { return r.isSettled() && r.pod("demo").UID != old.UID })
}

// revertVolume to a snapshot from before a backup. Without writes between them, nothing is lost. Or clients only rebuild
// their data, and the volume stays.
func (r *run) revertVolume(c *choice) bool {
	if !r.settleWithBackups(c) {
		return true
	}
	r.spec.Spec.Backup.RestoreIfNew = new(false) // The next Chroma of the sequence begins without the backup.
	r.applySpec()
	name := fmt.Sprint("volume", r.Now().UnixNano())
	if !r.restartOn(func(v *faults.Volume) { v.Receipt = receipt.Receipt{Volume: name} }) {
		return true
	}
	snapshot, writes, goesBack := *r.demoVolume(), c.between(0, 2), c.between(0, 3) > 0
	r.demoVolume().Writes += writes
	saved := r.backUpWithReceipt(receipt.Receipt{})
	r.oracle.lostWrites = goesBack && writes > 0
	defer func() { r.oracle.lostWrites = false }()
	for i := range c.between(1, 2) { // A second restart hides nothing.
		r.CrashCrossplane(c.between(0, 5), c.coin())
		if !r.restartOn(func(v *faults.Volume) {
			if goesBack && i == 0 {
				v.Receipt, v.Writes = snapshot.Receipt, snapshot.Writes
			}
		}) {
			break
		}
		r.CrashCrossplane(0, false)
		r.Advance(time.Minute)
		if r.oracle.lostWrites && r.because(finding.DataIntact) != finding.VolumeOutdated {
			r.oracle.violatef(ruleLostWrites, "the volume has lost writes, and DataIntact is %s", r.because(finding.DataIntact))
		}
	}
	r.CrashCrossplane(0, false)
	r.backUpWithReceipt(saved) // The user keeps the old data.
	if r.because(finding.DataIntact) == finding.VolumeOutdated {
		r.oracle.violatef(ruleLostWrites, "the alarm outlasts the user's choice")
	}
	return true
}

// checkNoFalseAlarm is a half of rule 19.
func (o *oracle) checkNoFalseAlarm(c store.Change) {
	if c.After == nil || c.Key.Name != "demo" || o.lostWrites {
		return
	}
	for _, condition := range decode[chroma.Chroma](o.w.t, c.After).Status.Conditions {
		if condition.Reason == string(finding.VolumeOutdated) {
			o.violatef(ruleLostWrites, "the volume has lost no writes, but: %s", condition.Message)
		}
	}
}

func TestStepsShowOutdatedVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRunWithSavedData(t, true)
	r.restartOn(func(v *faults.Volume) { v.Receipt = receipt.Receipt{Volume: "V", Number: 3} })
	r.oracle.lostWrites = true
	r.setContinuousPod(announced(false, `{"ahead":{"snapshot":"57e957e9","time":"NOW","receipt":"V/9/earlier//other"}}`))
	r.want("demo", finding.DataIntact, metav1.ConditionFalse, finding.VolumeOutdated)
	r.SetStuck(kindPod, namespace, "steps", false)
	r.must(r.Delete(kindPod, namespace, "steps", metav1.DeletePropagationBackground))
	r.did(r.giveUpVolume())
	r.wantRestore("Succeeded BackedUp PodReady Intact")
}

func TestEmptiedFolderOfRootAdvisesReplacement(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRunWithSavedData(t, true)
	r.emptyVolume()
	r.demoVolume().Unwritable = chroma.VolumeOfOtherUser
	r.Advance(3 * time.Minute)
	r.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.VolumeNotWritable)
	r.did(r.giveUpVolume())
	r.wantRestore("Succeeded BackedUp PodReady Intact")
}

// kubectl replace removes all that Crossplane has added to the spec, like the list of the composed resources.
func TestReplacedManifestStopsNothing(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	server := w.pod("demo").UID
	w.Watch(func(c store.Change) {
		if c.Key.GVK != kindChroma || c.After == nil {
			return
		}
		if phase := untyped.Text(c.After, "status", "phase"); phase != string(chroma.PhaseReady) {
			t.Errorf("the phase is %s", phase)
		}
	})
	w.must(w.Edit(kindChroma, namespace, "demo", simulator.ManagerEdit, func(u *unstructured.Unstructured) {
		unstructured.RemoveNestedField(u.Object, "spec", "crossplane")
	}))
	w.Advance(3 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if w.pod("demo").UID != server {
		t.Error("the server has restarted")
	}
}
