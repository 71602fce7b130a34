package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// ready is a world with the Chroma "demo" running an image.
func ready(t *testing.T, image string) *world {
	t.Helper()
	w := newWorld(t, nil)
	w.apply(chromaOf("demo", image, nil))
	w.settle()
	if got := w.running("demo"); got != image {
		t.Fatalf("the Chroma does not run %s, but %q", image, got)
	}
	return w
}

func (w *world) edit(image string) {
	w.t.Helper()
	w.must(w.SetImage(namespace, chroma.PodName("demo"), image))
	w.settle()
}

// If the new image has no exact version, the version of the data is unknown. The status has the code of this incident. The running Pod
// stays. A declaration of the version with the code ends this incident. Then the function replaces the edited Pod.
func TestManualEditToUnversionedImage(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	before := w.pod("demo").GetUID()
	w.edit("docker.io/chromadb/chroma:latest")
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
	if got := w.pod("demo").GetUID(); got != before {
		t.Errorf("the running Pod was replaced")
	}
	w.says(finding.UpgradeBlocked, "The field manager "+faults.ManagerSet+" changed the image to docker.io/chromadb/chroma:latest at 20")
	of := w.chroma("demo")
	if !of.Status.DataVersionUnknown || of.Status.DataVersionUnknownIncident == "" {
		t.Errorf("status: %+v", of.Status)
	}

	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.8/another-code")
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)

	w.apply(chromaOf("demo", image159, nil))
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+of.Status.DataVersionUnknownIncident)
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if got := w.running("demo"); got != image159 {
		t.Errorf("after the declaration the Pod is replaced: want %s, got %q", image159, got)
	}
}

// TestLostPodWithUnversionedImage: a stale cache can make Crossplane forget a Pod that it has created.
func TestLostPodWithUnversionedImage(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.SetCrossplaneDown(true)
	w.edit("docker.io/chromadb/chroma:latest")
	w.must(w.Edit(kindChroma, namespace, "demo", "crossplane", func(of *unstructured.Unstructured) {
		references, _, _ := unstructured.NestedSlice(of.Object, "spec", "crossplane", "resourceRefs")
		references = slices.DeleteFunc(references, func(reference any) bool { return reference.(map[string]any)["kind"] == "Pod" })
		w.must(unstructured.SetNestedSlice(of.Object, references, "spec", "crossplane", "resourceRefs"))
	}))
	w.SetCrossplaneDown(false)
	w.Advance(2 * time.Minute)
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCInUse)
	w.says(finding.ServerReady, "kubectl delete pod/demo-1 -n default")
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+w.chroma("demo").Status.DataVersionUnknownIncident)
	w.settle()
	if got := w.running("demo"); got != image159 {
		t.Errorf("want %s, got %q", image159, got)
	}
}

// TestUnknownVersionStartsNothing, neither what the spec says nor the recovery image.
func TestUnknownVersionStartsNothing(t *testing.T) {
	w := ready(t, image158)
	w.edit(chromas + ":latest")
	before := w.pod("demo").GetUID()
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	if w.pod("demo").GetUID() != before {
		t.Errorf("the running Pod was replaced")
	}
	w.losePod()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.DataVersionUnknown)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
	code := w.chroma("demo").Status.DataVersionUnknownIncident
	w.says(finding.UpgradeBlocked, code)
	if w.pod("demo") != nil {
		t.Errorf("a Pod was started")
	}
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+code)
	w.settle()
	if got := w.running("demo"); got != image159 {
		t.Errorf("after the declaration: want %s, got %q", image159, got)
	}
}

// TestDeclarationSurvivesRefusedWrite: the status ends the incident before the PVC knows that the version was declared.
func TestDeclarationSurvivesRefusedWrite(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	w.edit(chromas + ":latest")
	w.settleWith(preview3)
	w.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: "Object", Code: 422, Message: "denied request", Times: 6})
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+w.chroma("demo").Status.DataVersionUnknownIncident)
	w.Advance(5 * time.Minute)
	if got := w.running("demo"); got != preview3 {
		t.Errorf("after the declaration: want %s, got %q", preview3, got)
	}
}

// TestSettledDeclarationIsFinal: a later edit of the annotation must not mark a version as ready that never ran.
func TestSettledDeclarationIsFinal(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image141)
	w.edit(chromas + ":latest")
	w.settle()
	incident := w.chroma("demo").Status.DataVersionUnknownIncident
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.4.1/"+incident)
	w.Advance(3 * time.Minute)
	w.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(3 * time.Minute)
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.8/"+incident)
	w.Advance(3 * time.Minute)
	if diff := cmp.Diff("chroma=1.4.1", w.pvc("demo").Annotations[chroma.AnnotationDataReady]); diff != "" {
		t.Errorf("the ready versions: -want, +got:\n%s", diff)
	}
}

// TestRejectionHidesNoEdit: only the count of restarts shows an edit that was set back, and a rejection erases it.
func TestRejectionHidesNoEdit(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image141)
	w.SetFunctionDown(true)
	for _, image := range []string{image159, image141} {
		w.edit(image)
		w.Advance(3 * time.Minute)
	}
	w.rejectPod(nil)
	w.SetFunctionDown(false)
	w.Advance(10 * time.Minute)
	if got := w.running("demo"); got != "" || !w.chroma("demo").Status.DataVersionUnknown {
		t.Fatalf("want an unknown version and no server, got %q", got)
	}
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+w.chroma("demo").Status.DataVersionUnknownIncident)
	w.Advance(5 * time.Minute)
	if got := w.running("demo"); got != image159 {
		t.Errorf("after the declaration: want %s, got %q", image159, got)
	}
}

// TestEditOfRejectedPodCounts as started, so the permission for a plain downgrade is not enough.
func TestEditOfRejectedPodCounts(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image141)
	w.annotate("demo", chroma.AnnotationAllowDowngrade, "true")
	w.SetFunctionDown(true)
	w.edit(image159)
	w.Advance(3 * time.Minute)
	w.rejectPod(nil)
	w.SetFunctionDown(false)
	w.Advance(10 * time.Minute)
	if got := w.running("demo"); got != image159 {
		t.Errorf("want %s, got %q", image159, got)
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DowngradeChangesFormat)
}

// A later incident has another code, even if the same image appears again.
func TestIncidentCodesDiffer(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	w.edit("docker.io/chromadb/chroma:latest")
	first := w.chroma("demo").Status.DataVersionUnknownIncident
	w.edit("docker.io/chromadb/chroma:preview")
	second := w.chroma("demo").Status.DataVersionUnknownIncident
	if first == second || second == "" {
		t.Errorf("codes of two incidents: %q and %q", first, second)
	}
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+first)
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
}

// TestUnversionedImageAgainIsNewIncident: its tag may have moved meanwhile.
func TestUnversionedImageAgainIsNewIncident(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	w.edit(chromas + ":latest")
	first := w.chroma("demo").Status.DataVersionUnknownIncident
	w.edit(image159)
	w.edit(chromas + ":latest")
	second := w.chroma("demo").Status.DataVersionUnknownIncident
	if first == second || second == "" {
		t.Errorf("codes of two incidents: %q and %q", first, second)
	}
}

// If an image of VecturaDB without a version ran last, the user must declare the version of VecturaDB.
func TestVecturaDBWithoutVersion(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.edit("ghcr.io/vecturadb/vecturadb:latest")
	of := w.chroma("demo").Status
	if of.DataProduct != chroma.ProductVecturaDB || of.DataVersion != "" {
		t.Errorf("want VecturaDB in an unknown version, got %s %s", of.DataProduct, of.DataVersion)
	}
	w.says(finding.UpgradeBlocked, "declare a version of VecturaDB")
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+of.DataVersionUnknownIncident)
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
	w.says(finding.UpgradeBlocked, "vecturadb:1.5.9/"+of.DataVersionUnknownIncident)
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.0.0-preview.3/"+of.DataVersionUnknownIncident)
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChange)
}

func TestManualUpgradeIsRecorded(t *testing.T) {
	w := ready(t, image158)
	w.edit(image159)
	if got := w.chroma("demo").Status; got.DataVersion != "1.5.9" || len(got.DataAhead) > 0 {
		t.Errorf("data version: want 1.5.9, which was ready, got %s, ahead %v", got.DataVersion, got.DataAhead)
	}
	// The wanted 1.5.8 is older than the data now: the running Pod stays.
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
	if got := w.running("demo"); got != image159 {
		t.Errorf("running: want %s, got %s", image159, got)
	}
}

// TestManualUpgradeSurvivesLostPod if its image was ready. The spec still asks for the older one.
func TestManualUpgradeSurvivesLostPod(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, tc := range map[string]struct {
		agent string
		fault simulator.ImageFault
		want  string
	}{
		"Ready":        {agent: "Enabled", want: image159},
		"WithoutAgent": {agent: "Disabled", want: image159},
		"Crashed":      {agent: "Disabled", fault: simulator.ImageFault{Exits: true, ExitCode: 1}, want: image158},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.setAgent(tc.agent)
			w.SetImageFault(image159, tc.fault)
			w.apply(chromaOf("demo", image158, nil))
			w.settle()
			w.edit(image159)
			w.losePod()
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
			if got := w.running("demo"); got != tc.want {
				t.Errorf("running: want %s, got %q", tc.want, got)
			}
		})
	}
}

// TestBlanksInVersionRecordAreNoIncident, after a user edited the annotations of a retained PVC.
func TestBlanksInVersionRecordAreNoIncident(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.settle()
	w.setAgent("Disabled") // The agent would read the versions from the volume.
	w.must(w.Annotate(kindPVC, namespace, "demo-1", chroma.AnnotationDataProduct, " chroma "))
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
}

func TestManualDowngradeReplacesPod(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	before := w.pod("demo").GetUID()
	w.edit(image158)
	if got := w.running("demo"); got != image159 || w.pod("demo").GetUID() == before {
		t.Errorf("running: want a new Pod with %s, got %s", image159, got)
	}
}

// An edit to another product, or to a version without a listed upgrade, is also an incident.
func TestManualEditToOtherProduct(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.edit("ghcr.io/vecturadb/vecturadb:1.0.0-preview.3")
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
}

// An edit back to the wanted image is also an incident, if the function could not see which image ran in between.
func TestWantedImageAfterRestartIsIncident(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.SetFunctionDown(true)
	w.edit("docker.io/chromadb/chroma:1.5.10.dev37")
	w.edit(image159)
	w.SetFunctionDown(false)
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
}

func TestWebhookAddsDigest(t *testing.T) {
	digest := "@sha256:" + strings.Repeat("a", 64)
	w := newWorld(t, nil)
	w.SetImageWebhook(func(image string) string {
		if strings.Contains(image, "@") {
			return image
		}
		return image + digest
	}, false)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if got := w.chroma("demo").Status.Image; got != image159+digest {
		t.Errorf("status.image: want the admitted image, got %s", got)
	}
	if got := w.pod("demo").GetAnnotations()[chroma.AnnotationAdmittedImage]; got != image159+digest {
		t.Errorf("admitted-image: got %q", got)
	}
}

// A digest without a tag makes the version unknown.
func TestWebhookRemovesTag(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.SetImageWebhook(func(string) string { return "docker.io/chromadb/chroma@sha256:" + strings.Repeat("a", 64) }, false)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
}

// If the version changes, the reason is ImageRewritten, and the record has the higher version.
func TestWebhookChangesVersion(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.SetImageWebhook(func(string) string { return image159 }, false)
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	if got := w.chroma("demo").Status.DataVersion; got != "1.5.9" {
		t.Errorf("data version: want 1.5.9, got %s", got)
	}
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ImageRewritten)
	w.apply(chromaOf("demo", image158, func(c *chroma.Chroma) { c.Annotations = map[string]string{chroma.AnnotationAllowDowngrade: "true"} }))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ImageRewritten)
}

// TestEditOfStoppingPod: no image starts in a Pod that is being deleted, so the data is still of the version before.
func TestEditOfStoppingPod(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	w.must(w.Delete(kindPod, namespace, chroma.PodName("demo"), metav1.DeletePropagationBackground))
	w.must(w.SetImage(namespace, chroma.PodName("demo"), image159))
	w.apply(chromaOf("demo", preview3, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChangeNotKnown)
	if got := w.running("demo"); got != image158 {
		t.Errorf("running: want %s, got %q", image158, got)
	}
}

// TestImageSetBackAfterDeclaration: the declaration was about another image, so the version that runs instead is unknown.
func TestImageSetBackAfterDeclaration(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, preview3)
	w.SetUnschedulable(true)
	w.losePod()
	w.edit(image159)
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+w.chroma("demo").Status.DataVersionUnknownIncident)
	w.reach(func() bool { return !w.chroma("demo").Status.DataVersionUnknown })
	w.must(w.SetImage(namespace, chroma.PodName("demo"), preview3))
	w.SetUnschedulable(false)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
	if got := w.running("demo"); got != preview3 {
		t.Errorf("running: want %s, got %q", preview3, got)
	}
}
