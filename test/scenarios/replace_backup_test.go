package scenarios

import (
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The continuous backup saves a full backup of the old volume between the request and the deletion of the PVC.
func TestBackupOfOldVolumeEndsNoReplacement(t *testing.T) {
	skip.Below(t, level.Merge)
	r, jobs := newRunWithSavedData(t, true), 0
	r.Watch(func(c store.Change) {
		if c.Key.GVK.Kind == "Job" && c.Outcome == store.OutcomeCreated {
			jobs++
		}
	})
	pod := r.pod("demo").UID
	r.oracle.accepted[r.chroma("demo").Status.PVCUID], r.oracle.givenUp[pod] = true, true
	r.did(r.requestReplacement())
	r.Advance(5 * time.Second)
	r.setContinuousPod(announced(true, `{"backup":{"snapshot":"0badda7a","time":"NOW"}}`))
	r.Advance(time.Minute)
	if last := r.lastRestore(); last.Replacement != "Restoring" {
		t.Errorf("the old server still runs (%t), and the replacement in the phase %s is %s", r.pod("demo").UID == pod, last.Phase, last.Replacement)
	}
	r.SetStuck(kindPod, namespace, "steps", false)
	r.must(r.Delete(kindPod, namespace, "steps", "Background"))
	r.did(r.deletePVC(nil))
	r.Advance(5 * time.Minute)
	if last := r.lastRestore(); jobs == 0 {
		t.Errorf("no Job has backed up the restored data, and the status says %s and %s", last.Phase, last.Replacement)
	}
}

func TestLaterBackupOfNewVolumeEndsReplacement(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRunWithSavedData(t, true)
	r.SetStuck(store.Kind("batch/v1", "Job"), namespace, chroma.ReplacementBackupName("demo"), true)
	r.did(r.giveUpVolume())
	r.Advance(20 * time.Minute)
	r.wantRestore("Succeeded NotBackedUp PodReady Intact")
	r.setContinuousPod(announced(true, `{"backup":{"snapshot":"600dda7a","time":"NOW","replacement":"`+r.lastRestore().ID+`"}}`))
	r.wantRestore("Succeeded BackedUp PodReady Intact")
}
