package scenarios

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withSavedData has a server with continuous backups, and a backup of its data.
func withSavedData(restoreOnCreate bool) func(*run) {
	return func(r *run) {
		r.switchBackup(nil)
		if !restoreOnCreate {
			r.spec.Spec.Backup.RestoreIfNew = new(false)
		}
		r.create(image159)
		r.saveData()
	}
}

func newRunWithSavedData(t *testing.T, restoreOnCreate bool) *run {
	t.Helper()
	r := newRun(t, 7, realFunction)
	t.Cleanup(func() {
		r.check(t)
		if t.Failed() {
			t.Log(r.story())
		}
	})
	withSavedData(restoreOnCreate)(r)
	return r
}

// wantRestore expects the phase, the replacement, and the reasons of ServerReady and DataIntact.
func (r *run) wantRestore(want string) {
	r.t.Helper()
	r.Advance(3 * time.Minute)
	last := r.lastRestore()
	got := fmt.Sprintln(last.Phase, last.Replacement, r.because(finding.ServerReady), r.because(finding.DataIntact))
	if diff := cmp.Diff(strings.Fields(want), strings.Fields(got)); diff != "" {
		r.t.Fatalf("-want, +got:\n%s", diff)
	}
	if last.Phase == chroma.RestoreSucceeded && !r.Volume(r.pvc("demo").UID).Restored {
		r.t.Error("the volume lacks the backup")
	}
}

func (r *run) isClosed() bool {
	return untyped.Text(r.Get(kindService, namespace, "demo-rw"), "spec", "selector", chroma.LabelClosed) != ""
}

func TestReplaceInEachState(t *testing.T) {
	const replaced = "Succeeded BackedUp PodReady Intact"
	for name, tc := range map[string]struct {
		before func(*run)
		want   string
	}{
		"Ready":          {func(*run) {}, replaced},
		"Hibernated":     {func(r *run) { r.switchHibernation(nil) }, "Succeeded BackedUp Hibernated Intact"},
		"Emptied":        {(*run).emptyVolume, replaced},
		"WithoutPVC":     {func(r *run) { r.beginAnew(nil) }, replaced},
		"Replaced":       {func(r *run) { r.giveUpVolume() }, replaced},
		"Stuck":          {func(r *run) { r.CrashPod(namespace, "demo-1", 1, false) }, replaced},
		"WithoutBackups": {func(r *run) { r.spec.Spec.Backup = nil; r.applySpec() }, "Succeeded NotBackedUp PodReady Intact"},
		"BeforeUpgrade":  {func(r *run) { r.ask(preview3); r.Advance(3 * time.Minute); r.ask(image159) }, replaced},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "Ready" {
				skip.Below(t, level.Merge)
			}
			r := newRunWithSavedData(t, false)
			tc.before(r)
			r.Advance(3 * time.Minute)
			old, service := r.chroma("demo").Status.PVCUID, r.Get(kindService, namespace, "demo-rw").GetUID()
			var backups []string
			r.Watch(func(c store.Change) {
				if c.Key.GVK.Kind == "Job" && c.Outcome == store.OutcomeCreated {
					command, _ := arguments.Parse[arguments.Backup](decode[batchv1.Job](t, c.After).Spec.Template.Spec.Containers[0].Args)
					backups = append(backups, command.Replacement)
					if r.isClosed() != r.spec.Spec.Hibernate {
						t.Errorf("during the backup, the Service is closed: %t", r.isClosed())
					}
				}
				if steps := r.continuous(); steps != nil && *steps.Spec.Replicas == 0 && len(r.Volumes()[old].Running()) > 0 {
					t.Error("the continuous backup has stopped before the server")
				}
			})
			r.did(r.giveUpVolume())
			r.wantRestore(tc.want)
			r.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
			if string(r.pvc("demo").UID) == old || r.Get(kindService, namespace, "demo-rw").GetUID() != service || r.isClosed() {
				t.Error("want another PVC behind the same, open Service")
			}
			if want := []string{r.lastRestore().ID}; r.spec.Spec.Backup != nil && !cmp.Equal(want, backups) {
				t.Errorf("want one backup of the replacement %s, got %q", want, backups)
			}
		})
	}
}

func TestReplaceStopsNothingWhilePVCStays(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRunWithSavedData(t, false)
	pod := r.pod("demo").UID
	r.did(r.requestReplacement())
	r.wantRestore("Filling Restoring PodReady Intact")
	r.wantContinuous("1 True ContinuousCurrent")
	r.Advance(15 * time.Minute)
	r.wantRestore("Refused PodReady Intact")

	r.did(r.requestReplacement() && r.request(`"cancel":true`) && r.deletePVC(nil))
	r.wantRestore("Cancelled PodReady Intact")
	if r.pod("demo").UID != pod {
		t.Error("the server has restarted")
	}
}

func TestReplacementWithoutItsBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRunWithSavedData(t, true)
	setJobStuck := func(is bool) {
		r.SetStuck(store.Kind("batch/v1", "Job"), namespace, chroma.ReplacementBackupName("demo"), is)
	}
	setJobStuck(true)
	r.did(r.giveUpVolume())
	r.wantRestore("Succeeded BackingUp PodReady Intact")
	r.wantContinuous("0 Unknown ContinuousPaused")
	r.Advance(15 * time.Minute)
	r.wantRestore("Succeeded NotBackedUp PodReady Intact")
	r.wantContinuous("1 True ContinuousCurrent", "--replacement="+r.lastRestore().ID)

	chosen := r.lastRestore().Request
	setJobStuck(false)
	r.emptyVolume()
	r.wantRestore("Succeeded BackedUp PodReady Intact")
	if diff := cmp.Diff(chosen, r.lastRestore().Request); diff != "" {
		t.Errorf("the restore of the emptied volume: -want, +got:\n%s", diff)
	}
}

func TestEmptiedVolumeIsRestoredEachTime(t *testing.T) {
	r := newRunWithSavedData(t, true)
	pvc, restores := r.pvc("demo").UID, sets.New[string]()
	for _, event := range []func(){func() {}, func() {}, func() { r.deletePod(nil) }, func() { r.did(r.startOver(&choice{rand.New(rand.NewPCG(1, 1))})) }} {
		r.emptyVolume()
		event()
		r.wantRestore("Succeeded PodReady Intact")
		restores.Insert(r.pod("demo").Annotations[chroma.AnnotationRestoreID])
		if !level.Includes(level.Merge) {
			return
		}
	}
	if len(restores) != 4 || restores.Has(chroma.RestoreOnCreate) || r.pvc("demo").UID != pvc {
		t.Errorf("want four restores with IDs of their own on the same PVC, got %v", restores)
	}
}

func TestEmptiedVolumeWaitsForUser(t *testing.T) {
	skip.Below(t, level.Merge)
	const waits = "Filling DataMissing DataMissing" //nolint:dupword // Two conditions have this reason.
	for name, tc := range map[string]struct {
		event func(*run)
		want  string
	}{
		"Restart": {func(r *run) { r.deletePod(nil) }, waits},
		"BrokenAgent": {func(r *run) {
			r.SetImageFault(agentImage, simulator.ImageFault{Pull: true})
			r.deletePod(nil)
		}, "Filling RestoreNeedsAgent DataMissing"},
		"Restore":         {func(r *run) { r.request(latestBackup) }, "Succeeded BackedUp PodReady Intact"},
		"RestoreOnCreate": {func(r *run) { r.spec.Spec.Backup.RestoreIfNew = new(true); r.applySpec() }, "Succeeded PodReady Intact"},
		"FieldIsRemoved":  {func(r *run) { r.spec.Spec.Backup.RestoreIfNew = nil; r.applySpec() }, waits}, // So it is after an upgrade.
		"NoMoreBackups":   {func(r *run) { r.spec.Spec.Backup = nil; r.applySpec(); r.deletePod(nil) }, waits},
		"DataReturns":     {func(r *run) { r.Volume(r.pvc("demo").UID).Filled = true }, "KeptData PodReady Intact"},
		"Cancel": {func(r *run) {
			r.acceptLoss()
			r.wantRestore("Cancelled PodReady Intact")
			r.emptyVolume()
		}, waits},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRunWithSavedData(t, false)
			r.emptyVolume()
			r.wantRestore(waits)
			r.says(finding.ServerReady, "kubectl chroma restore latest --into demo -n "+namespace+" --replace")
			r.want("demo", finding.BackupReady, metav1.ConditionUnknown, finding.BackupHeld)
			tc.event(r)
			r.wantRestore(tc.want)
		})
	}
}

// The version of a failed upgrade stays the highest in the record, although it was never ready.
func TestEmptiedVolumeWaitsAfterFailedUpgrade(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRunWithSavedData(t, false)
	ready, newer := r.spec.Spec.Image, chromas+":1.5.10"
	r.SetImageFault(newer, simulator.ImageFault{NeverReady: true})
	r.did(r.ask(newer))
	r.Advance(3 * time.Minute)
	r.must(r.Annotate(kindChroma, namespace, "demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue))
	r.did(r.ask(ready))
	r.Advance(3 * time.Minute)
	if status := r.chroma("demo").Status; !r.serves(ready) || len(status.DataAhead) == 0 {
		t.Fatalf("want the old server on data with a version that was never ready, got %+v", status)
	}
	r.emptyVolume()
	r.wantRestore("Filling DataMissing DataMissing") //nolint:dupword // Two conditions have this reason.
}

func TestEmptiedVolumeWithoutBackupsWaitsForUser(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRun(t, 7, realFunction)
	r.create(image159)
	r.deletePod(nil)
	r.wantRestore("PodReady Intact")
	for range 2 { // An acceptance counts for one loss.
		r.emptyVolume()
		r.wantRestore("Filling DataMissing DataMissing") //nolint:dupword // Two conditions have this reason.
		r.says(finding.ServerReady, "kubectl chroma volume accept demo -n "+namespace+" --new")
		r.did(r.acceptLoss())
		r.wantRestore("Cancelled PodReady Intact")
	}
	r.check(t)
}

// TestCrashAfterEachWrite kills Crossplane in the same stories.
func TestPodKilledAtEachStepOfRestore(t *testing.T) {
	skip.Below(t, level.All)
	for _, name := range []string{"Replacement", "EmptiedVolume"} {
		t.Run(name, func(t *testing.T) {
			d := deeds()[name]
			for steps, isOver := 0, false; !isOver; steps++ {
				r := newRun(t, 7, realFunction)
				d.prepare(r)
				d.do(r)
				isOver = r.within(steps, r.isRestored)
				if r.deletePod(nil) {
					r.await(fmt.Sprint("the restore has ended after a kill at step ", steps), 1000, r.isRestored)
					r.check(t)
				}
			}
		})
	}
}
