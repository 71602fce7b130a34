package scenarios

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestMistypedTagLeavesNoTrace: no image of these names exists, so none of them has opened the data.
func TestMistypedTagLeavesNoTrace(t *testing.T) {
	skip.Below(t, level.All)
	const newer = chromas + ":1.5.90"
	deletePod := func(w *world) { w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground)) }
	for name, tc := range map[string]struct {
		mistyped []string
		// agent that starts in no Pod.
		agent simulator.ImageFault
		// conflict: the write of the status fails in the reconciliation that records the version.
		conflict bool
		// meanwhile happens before the user corrects the image.
		meanwhile func(*world)
	}{
		"Newer":                   {mistyped: []string{newer}},
		"Twice":                   {mistyped: []string{newer, chromas + ":1.5.91"}},
		"OtherProduct":            {mistyped: []string{preview3}},
		"AgentMissing":            {mistyped: []string{newer}, agent: simulator.ImageFault{Pull: true}},
		"AgentCrashes":            {mistyped: []string{newer}, agent: simulator.ImageFault{Exits: true, ExitCode: 1}},
		"StatusConflict":          {mistyped: []string{newer}, conflict: true},
		"PodDeleted":              {mistyped: []string{newer}, meanwhile: func(w *world) { w.losePod(); w.losePod() }},
		"PodRejected":             {mistyped: []string{newer}, meanwhile: func(w *world) { w.rejectPod(nil); w.settle() }},
		"PodStopping":             {mistyped: []string{newer}, meanwhile: deletePod},
		"OtherProductPodStopping": {mistyped: []string{preview3}, meanwhile: deletePod},
		"RefusedNext": {mistyped: []string{newer}, meanwhile: func(w *world) {
			w.apply(chromaOf("demo", image141, nil))
			w.settle()
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DowngradeChangesFormat)
			if got := w.running("demo"); got != image159 {
				t.Errorf("want the last image that was ready, got %q", got)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			w.SetImageFault(agentImage, tc.agent)
			w.Admit(func(r *store.Request) error {
				if tc.conflict && r.Key.GVK == kindChroma && r.Subresource == "status" {
					tc.conflict = false
					return store.NewConflict(r.Key)
				}
				return nil
			})
			for _, image := range tc.mistyped {
				w.SetImageFault(image, simulator.ImageFault{Pull: true})
				w.apply(chromaOf("demo", image, nil))
				w.settle()
				w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.ImagePullBackOff)
			}
			if tc.meanwhile != nil {
				tc.meanwhile(w)
			}
			w.apply(chromaOf("demo", image159, nil))
			w.Advance(10 * time.Minute)
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
			w.wantRecovery("the others never started", image159)
			if got := w.chroma("demo").Status; w.running("demo") != image159 || got.DataVersion != "1.5.9" || len(got.DataVersions) != 1 {
				t.Fatalf("want %s running, and a record of it alone, got %q and %v", image159, w.running("demo"), got.DataVersions)
			}
			w.SetImageFault(preview3, simulator.ImageFault{})
			for _, next := range []string{chromas + ":1.5.9", preview3} {
				w.apply(chromaOf("demo", next, nil))
				w.settle()
				if got := w.running("demo"); got != next {
					t.Errorf("later change: want %s, got %q: %s", next, got, w.message(finding.UpgradeBlocked))
				}
			}
		})
	}
}

// TestStartedVersionCounts: it can have changed the data.
func TestStartedVersionCounts(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image141)
	w.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.apply(chromaOf("demo", image141, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
	w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
	w.settle()
	if got := w.running("demo"); got != image141 {
		t.Errorf("allow-downgrade alone is enough to leave it: want %s, got %q: %s", image141, got, w.message(finding.UpgradeBlocked))
	}
}

// TestMistypedTagAfterDowngrade: the annotations that allowed the downgrade are gone by then.
func TestMistypedTagAfterDowngrade(t *testing.T) {
	skip.Below(t, level.All)
	const mistyped = chromas + ":1.5.90"
	for _, agent := range []string{"Enabled", "Disabled"} {
		t.Run("Agent"+agent, func(t *testing.T) {
			w := newWorld(t, nil)
			w.setAgent(agent)
			w.SetImageFault(mistyped, simulator.ImageFault{Pull: true})
			w.apply(chromaOf("demo", image159, nil))
			w.settle()
			w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
			w.annotate("demo", chroma.AnnotationAllowFormatDowngrade, "1.4.1")
			w.apply(chromaOf("demo", image141, nil))
			w.settle()
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.DowngradeAllowed)
			w.annotate("demo", chroma.AnnotationAllowDowngrade, "")
			w.annotate("demo", chroma.AnnotationAllowFormatDowngrade, "")
			w.apply(chromaOf("demo", mistyped, nil))
			w.settle()
			w.apply(chromaOf("demo", image141, nil))
			w.settle()
			if got := w.running("demo"); got != image141 {
				t.Errorf("want %s again, got %q: %s", image141, got, w.message(finding.UpgradeBlocked))
			}
		})
	}
}

// TestUnstartedVersionIsNoDowngrade: the checks know that no server has opened the volume, also after a user deleted the record's Object.
func TestUnstartedVersionIsNoDowngrade(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRun(t, 1, realFunction)
	r.SetImageFault(image158, simulator.ImageFault{Pull: true})
	r.did(r.createXR(nil))
	r.settle()
	r.must(r.Delete(simulatorKindObject(), namespace, chroma.LedgerObjectName("demo"), metav1.DeletePropagationBackground))
	r.settle()
	r.spec.Spec.Image = image141
	r.did(r.applySpec())
	r.settle()
	r.check(t)
	if got := r.running("demo"); got != image141 {
		t.Errorf("want %s running, got %q: %s", image141, got, r.condition("demo", finding.UpgradeBlocked))
	}
}

// TestMistypedTagAfterRestore with an image that is too old for the backup: the annotation of the running Pod then has all that the
// version record has.
func TestMistypedTagAfterRestore(t *testing.T) {
	skip.Below(t, level.All)
	const mistyped = chromas + ":1.5.90"
	w := ready(t, image159)
	w.BackUp(w.pvc("demo").GetUID(), "demo")
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.SetImageFault(mistyped, simulator.ImageFault{Pull: true})
	for _, image := range []string{image141, mistyped, image159} {
		w.apply(chromaOf("demo", image, restored))
		w.settle()
	}
	if got := w.running("demo"); got != image159 {
		t.Errorf("want %s again, got %q: %s", image159, got, w.message(finding.UpgradeBlocked))
	}
}

// TestRefusedProductStaysRefused: two products were recorded for a new Chroma before its agent restored the data of one of them.
func TestRefusedProductStaysRefused(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, preview3)
	w.BackUp(w.pvc("demo").GetUID(), "demo")
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: "Pod", Code: 403, Message: "exceeded quota"})
	for _, image := range []string{preview3, image141} {
		w.apply(chromaOf("demo", image, restored))
		w.settle()
		w.AcceptAll()
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChangeNotKnown)
	if got := w.running("demo"); got == image141 {
		t.Errorf("%s opened the data of %s", got, preview3)
	}
}

// TestImageChangeWhilePodGetsNode: the function records the next version while the Pod is unschedulable. Then VecturaDB gets the data after all.
func TestImageChangeWhilePodGetsNode(t *testing.T) {
	skip.Below(t, level.All)
	runs := func(w *world) bool { return w.running("demo") == preview3 }
	crashed := func(w *world) bool {
		restarted := func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 }
		return slices.ContainsFunc(w.pod("demo").Status.ContainerStatuses, restarted) || runs(w) && !w.CrashPod(namespace, "demo-1", 137, false)
	}
	for name, tc := range map[string]struct {
		// before is the image of the data: that of a backup, or that of this Chroma.
		before, next string
		change       func(*chroma.Chroma)
		// recorded is when the provider can write the next version to the PVC.
		recorded func(*world) bool
	}{
		"Scheduled":       {preview3, image141, restored, func(*world) bool { return true }},
		"Restored":        {preview3, image141, restored, func(w *world) bool { return w.Volume(w.pvc("demo").GetUID()) != nil }},
		"RestoredRunning": {preview3, image141, restored, runs},
		"RestoredCrashed": {preview3, image141, restored, crashed},
		"Running":         {image159, chromas + ":1.5.10", nil, runs},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, tc.before)
			if tc.change != nil {
				w.BackUp(w.pvc("demo").GetUID(), "demo")
				w.deleteChroma("demo", metav1.DeletePropagationBackground)
				w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
			}
			w.SetUnschedulable(true)
			w.apply(chromaOf("demo", preview3, tc.change))
			w.settle()
			w.SetProviderDown(true)
			w.apply(chromaOf("demo", tc.next, tc.change))
			w.Advance(time.Second)
			w.SetUnschedulable(false)
			if !w.Until(5000, func() bool { return tc.recorded(w) }) {
				t.Fatal("the Pod does not get that far")
			}
			w.SetProviderDown(false)
			w.settle()
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChangeNotKnown)
			if got := w.running("demo"); got != preview3 && got != "" { // Empty: the Pod was deleted before it got the node.
				t.Errorf("%s opened the data of %s", got, preview3)
			}
		})
	}
}

// TestImageChangeBeforeUnseenStart: the function records the next version while the Pod is unschedulable. While the function is down, VecturaDB
// gets the data after all.
func TestImageChangeBeforeUnseenStart(t *testing.T) {
	skip.Below(t, level.All)
	drain := func(w *world) { w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground)) }
	crash := func(w *world) { w.CrashPod(namespace, "demo-1", 137, false) }
	for name, tc := range map[string]struct {
		agent, next string
		end         func(*world)
	}{
		"Drained":             {"Enabled", chromas + ":1.5.10", drain},
		"RolledBack":          {"Enabled", image159, drain},
		"CrashedWithoutAgent": {"Disabled", chromas + ":1.5.10", crash},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			w.setAgent(tc.agent)
			w.SetUnschedulable(true)
			w.apply(chromaOf("demo", preview3, nil))
			w.settle()
			w.SetProviderDown(true)
			w.apply(chromaOf("demo", tc.next, nil))
			w.Advance(time.Second)
			w.SetFunctionDown(true)
			w.SetUnschedulable(false)
			if !w.Until(5000, func() bool { return w.running("demo") == preview3 }) {
				t.Fatal("VecturaDB does not start")
			}
			tc.end(w)
			w.Advance(time.Minute)
			w.SetFunctionDown(false)
			w.SetProviderDown(false)
			w.settle()
			if got := w.running("demo"); got == tc.next {
				t.Errorf("%s opened the data of %s", got, preview3)
			}
			w.apply(chromaOf("demo", preview3, nil))
			w.settle()
			if got := w.running("demo"); got != preview3 {
				t.Errorf("want %s again, got %q: %s", preview3, got, w.message(finding.UpgradeBlocked))
			}
		})
	}
}

// rejectPod as a kubelet does after a restart, if the Pod no longer fits its Node.
func (w *world) rejectPod(containers []any) {
	w.t.Helper()
	w.EvictPod(namespace, "demo-1", "Failed")
	pod := w.Get(kindPod, namespace, "demo-1").DeepCopy()
	pod.Object["status"] = map[string]any{"phase": "Failed", "reason": "NodeAffinity", "containerStatuses": containers}
	_, err := w.Store().Update(pod, store.Options{Actor: simulator.ActorKubelet, Manager: "kubelet", Subresource: "status"})
	w.must(err)
}

// TestVersionOfRejectedPodCounts: its status no longer shows that the server has run.
func TestVersionOfRejectedPodCounts(t *testing.T) {
	skip.Below(t, level.Merge)
	unknown := map[string]any{"terminated": map[string]any{"exitCode": int64(137), "reason": "ContainerStatusUnknown"}}
	for name, containers := range map[string][]any{
		"NoStatus":      nil,
		"UnknownStatus": {map[string]any{"name": "chroma", "state": unknown}},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image141)
			w.settleWith(image159)
			w.settleWith(image141)
			var created []string
			w.Watch(func(c store.Change) {
				if c.Key.GVK == kindPod && c.Outcome == store.OutcomeCreated {
					created = append(created, containerOf(c.After).image)
				}
			})
			w.rejectPod(containers)
			w.Advance(5 * time.Minute)
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DowngradeChangesFormat)
			if diff := cmp.Diff([]string{image159}, created); diff != "" {
				t.Errorf("images of the new Pods: -want, +got:\n%s", diff)
			}
		})
	}
}
