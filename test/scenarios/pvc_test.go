package scenarios

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func (w *world) deleteChroma(name string, propagation metav1.DeletionPropagation) {
	w.t.Helper()
	w.must(w.Delete(kindChroma, namespace, name, propagation))
	w.settle()
}

func withPolicy(policy chroma.PVCDeletionPolicy) func(*chroma.Chroma) {
	return func(c *chroma.Chroma) { c.Spec.PVCDeletionPolicy = policy }
}

func TestDeletionPolicies(t *testing.T) {
	skip.Below(t, level.All)
	for name, propagation := range map[string]metav1.DeletionPropagation{
		"Background": metav1.DeletePropagationBackground, "Foreground": metav1.DeletePropagationForeground,
	} {
		for _, policy := range []chroma.PVCDeletionPolicy{chroma.PVCRetain, chroma.PVCDelete} {
			t.Run(name+string(policy), func(t *testing.T) {
				w := newWorld(t, nil)
				w.apply(chromaOf("demo", image159, withPolicy(policy)))
				w.settle()
				if got := w.chroma("demo").Status.PVCDeletionPolicy; got != policy {
					t.Errorf("policy in effect: want %s, got %s", policy, got)
				}
				w.deleteChroma("demo", propagation)
				if survived := w.pvc("demo") != nil; survived != (policy == chroma.PVCRetain) {
					t.Errorf("PVC survived: %v", survived)
				}
				if w.pod("demo") != nil {
					t.Errorf("the Pod is still there")
				}
			})
		}
	}
}

func TestRetainedPVCSurvivesOutage(t *testing.T) {
	skip.Below(t, level.All)
	for name, down := range map[string]struct{ function, provider bool }{
		"OnlyTheFunction": {function: true}, "OnlyTheProvider": {provider: true}, "Both": {function: true, provider: true},
	} {
		for _, propagation := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground} {
			t.Run(name+string(propagation), func(t *testing.T) {
				w := ready(t, image159)
				pvc := w.pvc("demo").GetUID()
				w.SetFunctionDown(down.function)
				w.SetProviderDown(down.provider)
				w.deleteChroma("demo", propagation)
				if got := w.pvc("demo"); got == nil || got.GetDeletionTimestamp() != nil {
					t.Fatalf("the PVC is gone, or going")
				}
				w.SetFunctionDown(false)
				w.SetProviderDown(false)
				w.settle()
				if w.Get(kindChroma, namespace, "demo") != nil || w.pod("demo") != nil {
					t.Errorf("the Chroma or its Pod is still there")
				}
				w.apply(chromaOf("demo", image159, nil))
				w.settle()
				if got := w.running("demo"); got != image159 || w.pvc("demo").GetUID() != pvc {
					t.Errorf("created again on the same PVC: got %q", got)
				}
			})
		}
	}
}

func TestUsedPVCIsProtected(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.Advance(time.Hour)
	if pvc := w.pvc("demo"); pvc == nil || pvc.GetDeletionTimestamp() == nil || w.running("demo") != image159 {
		t.Fatalf("want a PVC on its way out under a running Pod, got %v and %q", pvc, w.running("demo"))
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PVCTerminating)
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	if w.pvc("demo") != nil || w.pod("demo") != nil {
		t.Errorf("the PVC is still there, or something was started: %v, %v", w.pvc("demo"), w.pod("demo"))
	}
}

func TestDeletionPolicyChange(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.apply(chromaOf("demo", image159, withPolicy(chroma.PVCDelete)))
	w.settle()
	w.apply(chromaOf("demo", image159, withPolicy(chroma.PVCRetain)))
	w.settle()
	if got := w.chroma("demo").Status.PVCDeletionPolicy; got != chroma.PVCRetain {
		t.Errorf("policy in effect: want Retain, got %s", got)
	}
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	if w.pvc("demo") == nil {
		t.Errorf("the PVC is gone")
	}
}

func TestRecreatedChromaReadsRecord(t *testing.T) {
	w := ready(t, image159)
	pvc := w.pvc("demo").GetUID()
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	if w.pvc("demo").GetUID() != pvc {
		t.Fatalf("another PVC")
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
	if got := w.running("demo"); got != image159 {
		t.Errorf("a refused server starts with the recovery image: want %s, got %q", image159, got)
	}
}

func TestRecreatedChromaUsesRecoveryImage(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.apply(chromaOf("demo", "", nil))
	w.settle()
	if got := w.running("demo"); got != image158 {
		t.Errorf("running: want %s, got %q", image158, got)
	}
	if got := w.chroma("demo").Status.DefaultImage; got != image158 {
		t.Errorf("status.defaultImage: want %s, got %q", image158, got)
	}
}

// A Chroma can be deleted and created again at once, with the provider up and down, with Retain and Delete.
func TestDeleteAndCreateAtOnce(t *testing.T) {
	skip.Below(t, level.All)
	for _, policy := range []chroma.PVCDeletionPolicy{chroma.PVCRetain, chroma.PVCDelete} {
		for name, down := range map[string]bool{"ProviderUp": false, "ProviderDown": true} {
			t.Run(string(policy)+name, func(t *testing.T) {
				w := newWorld(t, nil)
				w.apply(chromaOf("demo", image159, withPolicy(policy)))
				w.settle()
				pvc := w.pvc("demo").GetUID()
				w.SetProviderDown(down)
				w.must(w.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground))
				w.reach(func() bool { return w.Get(kindChroma, namespace, "demo") == nil })
				w.apply(chromaOf("demo", image159, withPolicy(policy)))
				w.Advance(time.Minute)
				w.SetProviderDown(false)
				w.settle()
				if got := w.running("demo"); got != image159 {
					t.Errorf("running: want %s, got %q", image159, got)
				}
				if same := w.pvc("demo").GetUID() == pvc; same != (policy == chroma.PVCRetain) {
					t.Errorf("the same PVC: %v", same)
				}
			})
		}
	}
}

// foreign is a PVC made by another user.
func foreign(labels map[string]any, annotations map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "PersistentVolumeClaim",
		"metadata": map[string]any{"name": "demo-1", "namespace": namespace, "labels": labels, "annotations": annotations},
		"spec": map[string]any{
			"accessModes": []any{"ReadWriteOnce"}, "storageClassName": "standard",
			"resources": map[string]any{"requests": map[string]any{"storage": "10Gi"}},
		},
	}}
}

func TestAdoptionNeedsBothLabels(t *testing.T) {
	skip.Below(t, level.All)
	labels := map[string]any{chroma.LabelChroma: "demo", chroma.LabelManagedBy: chroma.ManagedByOperator}
	cases := map[string]struct {
		reason              string
		labels, annotations map[string]any
		server, blocked     finding.Reason
	}{
		"NoLabels": {reason: "Another user's PVC is not touched.", server: finding.NameConflict, blocked: finding.NotBlocked},
		"OneLabel": {
			reason: "One label is not enough.", labels: map[string]any{chroma.LabelChroma: "demo"}, server: finding.NameConflict, blocked: finding.NotBlocked,
		},
		"WithoutVersion": {
			reason: "A PVC without a record has run something unknown.", labels: labels, server: finding.DataVersionUnknown, blocked: finding.DataVersionUnknown,
		},
		"OnlyProduct": {reason: "A PVC of the original operator without a version reads unknown.", labels: labels,
			annotations: map[string]any{chroma.AnnotationDataProduct: "chroma"}, server: finding.DataVersionUnknown, blocked: finding.DataVersionUnknown},
		"ProductInAnyCase": {reason: "A user may write the product as its name is written.", labels: labels,
			annotations: map[string]any{chroma.AnnotationDataVersion: "1.5.8", chroma.AnnotationDataProduct: "Chroma"},
			server:      finding.PodReady, blocked: finding.NotBlocked},
		"Recorded": {reason: "A recorded PVC is taken over.", labels: labels,
			annotations: map[string]any{chroma.AnnotationDataVersion: "1.5.8"}, server: finding.PodReady, blocked: finding.NotBlocked},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(foreign(tc.labels, tc.annotations))
			w.apply(chromaOf("demo", image159, nil))
			w.settle()
			if got := w.condition("demo", finding.ServerReady); !strings.HasSuffix(got, " "+string(tc.server)) {
				t.Errorf("\n%s\nServerReady: want %s, got %s", tc.reason, tc.server, got)
			}
			if got := w.condition("demo", finding.UpgradeBlocked); !strings.HasSuffix(got, " "+string(tc.blocked)) {
				t.Errorf("\n%s\nUpgradeBlocked: want %s, got %s", tc.reason, tc.blocked, got)
			}
		})
	}
}

// TestLostPVCSettles: the provider tries to create it every 30 seconds and notes that on the Object.
// The notes are the provider's: kept by us they would be written back each time.
func TestLostPVCSettles(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.losePod()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCLost)
	w.changes = nil
	w.Advance(5 * time.Minute)
	tries := 0
	for _, c := range w.changes {
		if c.Actor == simulator.ActorCrossplane {
			t.Errorf("Crossplane wrote to %s", c.Key)
		}
		if c.Actor == simulator.ActorProvider {
			tries++
		}
	}
	if tries == 0 {
		t.Errorf("the provider did not try")
	}
}

func TestLostPVCIsNotReplaced(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	lost := w.pvc("demo").GetUID()
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PVCTerminating)
	if got := w.running("demo"); got != image159 {
		t.Errorf("while its PVC is being deleted the Pod stays: got %q", got)
	}
	// An upgrade replaces nothing now.
	w.apply(chromaOf("demo", "docker.io/chromadb/chroma:1.5.10", nil))
	w.settle()
	if got := w.running("demo"); got != image159 {
		t.Errorf("while its PVC is being deleted nothing is replaced: got %q", got)
	}
	w.apply(chromaOf("demo", image159, nil))
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCLost)
	if w.pvc("demo") != nil {
		t.Fatalf("the lost PVC was replaced by an empty one")
	}

	w.annotate("demo", chroma.AnnotationAcceptPVC, "new/"+string(lost))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if pvc := w.pvc("demo"); pvc == nil || pvc.GetUID() == lost {
		t.Errorf("a new PVC was asked for: %v", pvc)
	}
}

func TestReplacementPVCNeedsConfirmation(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.SetFunctionDown(true)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.apply(foreign(map[string]any{chroma.LabelChroma: "demo", chroma.LabelManagedBy: chroma.ManagedByOperator},
		map[string]any{chroma.AnnotationDataVersion: "1.5.8"}))
	w.SetFunctionDown(false)
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCLost)
	w.annotate("demo", chroma.AnnotationAcceptPVC, string(w.pvc("demo").GetUID()))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if got := w.chroma("demo").Status.PVCUID; got != string(w.pvc("demo").GetUID()) {
		t.Errorf("status.pvcUID: %s", got)
	}
}

func TestPVCMountedByOtherPod(t *testing.T) {
	w := newWorld(t, nil)
	w.apply(foreign(map[string]any{chroma.LabelChroma: "demo", chroma.LabelManagedBy: chroma.ManagedByOperator},
		map[string]any{chroma.AnnotationDataVersion: "1.5.8"}))
	w.apply(copier())
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCInUse)
	w.must(w.Delete(kindPod, namespace, "copy", metav1.DeletePropagationBackground))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
}

func TestSuccessorAdoptsOrphans(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	pod, pvc := w.pod("demo").GetUID(), w.pvc("demo").GetUID()
	w.deleteChroma("demo", metav1.DeletePropagationOrphan)
	if w.pod("demo") == nil {
		t.Fatalf("the Pod was not orphaned")
	}
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if w.pod("demo").GetUID() != pod || w.pvc("demo").GetUID() != pvc {
		t.Errorf("Pod or PVC are others now")
	}
	if controller := metav1.GetControllerOf(w.pod("demo")); controller == nil || controller.UID != w.chroma("demo").GetUID() {
		t.Errorf("the Pod was not adopted: %v", controller)
	}
}

// The PVC grows with storage.size if its StorageClass allows it, and never shrinks.
func TestPVCExpansion(t *testing.T) {
	w := ready(t, image159)
	sized := func(size string) *unstructured.Unstructured {
		out := chromaOf("demo", image159, nil)
		out.Object["spec"].(map[string]any)["storage"] = map[string]any{"size": size}
		return out
	}
	w.apply(sized("20Gi"))
	w.settle()
	if got := w.pvc("demo").Spec.Resources.Requests.Storage().String(); got != "20Gi" {
		t.Errorf("size: want 20Gi, got %s", got)
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	w.apply(sized("5Gi"))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.StorageNotShrunk)
	if got := w.pvc("demo").Spec.Resources.Requests.Storage().String(); got != "20Gi" {
		t.Errorf("size: want 20Gi, got %s", got)
	}
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
}

func TestRefusedExpansionIsRetried(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	pod := w.pod("demo").GetUID()
	w.Refuse(&faults.Refusal{
		Actor: "provider-kubernetes", Kind: "PersistentVolumeClaim", Code: 403, Message: "exceeded quota: disk, requested: requests.storage=20Gi",
	})
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { c.Spec.Storage = storageOf("20Gi") }))
	w.Advance(5 * time.Minute)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PVCRefused)
	if _, _, message := simulator.Condition(w.Get(kindChroma, namespace, "demo"),
		string(finding.UpgradeBlocked)); !strings.Contains(message, "exceeded quota: disk") {
		t.Errorf("message without the API's words: %s", message)
	}
	if got := w.pvc("demo").Spec.Resources.Requests.Storage().String(); got != "10Gi" || w.pod("demo").GetUID() != pod {
		t.Errorf("want 10Gi and the same Pod, got %s", got)
	}
	w.AcceptAll()
	w.Advance(2 * time.Minute)
	if got := w.pvc("demo").Spec.Resources.Requests.Storage().String(); got != "20Gi" {
		t.Errorf("it was not tried again: %s", got)
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
}

func TestDeletedObjectKeepsData(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	pvc, pod := w.pvc("demo").GetUID(), w.pod("demo").GetUID()
	object := simulatorKindObject()
	w.must(w.Delete(object, namespace, "demo-pvc", metav1.DeletePropagationBackground))
	w.must(w.Delete(object, namespace, "demo-version-record", metav1.DeletePropagationBackground))
	w.settle()
	if w.pvc("demo").GetUID() != pvc || w.pod("demo").GetUID() != pod {
		t.Errorf("PVC or Pod are others now")
	}
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if w.Get(object, namespace, "demo-pvc") == nil || w.Get(object, namespace, "demo-version-record") == nil {
		t.Errorf("the Objects were not composed again")
	}
}
