package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// recordOnPVC are the annotations of the PVC that hold the record.
func (w *world) recordOnPVC() map[string]string {
	w.t.Helper()
	out := map[string]string{}
	for _, key := range recordKeys() {
		if value, found := w.pvc("demo").GetAnnotations()[key]; found {
			out[key] = value
		}
	}
	return out
}

func TestRecordPrecedesPod(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	status, pvc, created := "", "", []string{}
	for _, c := range w.changes {
		if c.After == nil {
			continue
		}
		switch c.Key.GVK {
		case kindChroma:
			status, _, _ = unstructured.NestedString(c.After.Object, "status", "dataVersion")
		case kindPVC:
			pvc = c.After.GetAnnotations()[chroma.AnnotationDataVersion]
		case kindPod:
			if c.Outcome != store.OutcomeCreated {
				continue
			}
			_, version, _ := strings.Cut(decode[podLike](t, c.After).Spec.Containers[0].Image, ":")
			created = append(created, version)
			if status != version || pvc != version {
				t.Errorf("a Pod with %s was created while the status said %q and the PVC %q", version, status, pvc)
			}
		}
	}
	if diff := cmp.Diff([]string{"1.5.8", "1.5.9"}, created); diff != "" {
		t.Errorf("Pods that were created: -want, +got:\n%s", diff)
	}
}

// A separate Object writes the annotations, so that a refused size does not block the record.
func TestOnlyLedgerObjectWritesRecord(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	w.edit("docker.io/chromadb/chroma:latest") // The record of an incident has all of its fields.
	pvc := w.Get(kindPVC, namespace, "demo-1")
	for _, key := range recordKeys() {
		if _, found := pvc.GetAnnotations()[key]; !found {
			t.Errorf("the PVC lacks the annotation %s", key)
		}
		owners := previous.Owners(pvc, "metadata", "annotations", key)
		if diff := cmp.Diff([]previous.Owner{{Manager: "provider-kubernetes/demo-version-record"}}, owners,
			cmpopts.IgnoreFields(previous.Owner{}, "Since")); diff != "" {
			t.Errorf("who writes %s: -want, +got:\n%s", key, diff)
		}
	}
}

// TestRemovedRecordIsRestored, within a reconciliation and not when provider-kubernetes looks next,
// which it does every ten minutes.
func TestRemovedRecordIsRestored(t *testing.T) {
	w := ready(t, image159)
	w.Advance(12 * time.Minute) // The provider looked two or three minutes ago.
	before := w.recordOnPVC()
	if len(before) != len(recordKeys()) {
		t.Fatalf("a record without some of its fields: %v", before)
	}
	w.must(w.Edit(kindPVC, namespace, "demo-1", simulator.ManagerEdit, func(pvc *unstructured.Unstructured) {
		annotations := pvc.GetAnnotations()
		for _, key := range recordKeys() {
			delete(annotations, key)
		}
		pvc.SetAnnotations(annotations)
	}))
	if got := w.recordOnPVC(); len(got) != 0 {
		t.Fatalf("it was not removed: %v", got)
	}
	w.Advance(90 * time.Second)
	if diff := cmp.Diff(before, w.recordOnPVC()); diff != "" {
		t.Errorf("record on the PVC: -before, +after:\n%s", diff)
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
}

func TestRefusedSizeKeepsRecord(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image158)
	w.Admit(func(request *store.Request) error {
		if request.Key.GVK != kindPVC || request.Object == nil {
			return nil
		}
		if size, _, _ := unstructured.NestedString(request.Object.Object, "spec", "resources", "requests", "storage"); size == "20Gi" {
			return store.NewForbidden(request.Key, "exceeded quota: disk")
		}
		return nil
	})
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { c.Spec.Storage = storageOf("20Gi") }))
	w.Advance(5 * time.Minute)
	if got := w.pvc("demo").GetAnnotations()[chroma.AnnotationDataVersion]; got != "1.5.9" || w.running("demo") != image159 {
		t.Errorf("want the upgrade recorded and done, got a record of %s and %q running", got, w.running("demo"))
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.PVCRefused)
}

func TestSimulatedVolumeRemembersVersions(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image158)
	pvc := w.pvc("demo").GetUID()
	w.edit(image159)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.apply(chromaOf("demo", preview3, nil))
	w.settle()
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	var got []string
	for _, opening := range w.Volume(pvc).Openings {
		got = append(got, opening.Image)
	}
	if diff := cmp.Diff([]string{image158, image159, preview3}, slices.Compact(got)); diff != "" {
		t.Errorf("images that opened the volume: -want, +got:\n%s", diff)
	}
}

// TestVersionFromBackupStaysRecorded: the new Chroma had recorded the same version for its empty volume, and never started it.
func TestVersionFromBackupStaysRecorded(t *testing.T) {
	skip.Below(t, level.All)
	r := newRun(t, 1, realFunction)
	r.create(image159)
	r.did(r.ask(imagePreview2))
	r.Advance(time.Minute)
	r.spec.Spec.Image = image159
	r.did(r.restoreBackup(nil))
	r.reach(func() bool { return refusedByAgent(r) })
	r.did(r.ask(imagePreview2))
	r.Advance(time.Minute)
	r.did(r.restorePVC(nil)) // Without the agent's files.
	r.Advance(3 * time.Minute)
	r.check(t)
	want := map[chroma.Product]string{chroma.ProductChroma: "1.5.9", chroma.ProductVecturaDB: "1.0.0-preview.2"}
	if diff := cmp.Diff(want, r.chroma("demo").Status.DataVersions); diff != "" || r.running("demo") != imagePreview2 {
		t.Errorf("%q runs. Recorded versions: -want, +got:\n%s\n%s", r.running("demo"), diff, r.story())
	}
}
