package scenarios

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const chromas = "docker.io/chromadb/chroma"

// allow only some repositories from now on.
func (w *world) allow(repositories ...any) {
	w.t.Helper()
	input, err := structpb.NewStruct(map[string]any{
		"apiVersion": "chroma.fn.crossplane.io/v1beta1", "kind": "Input", "images": map[string]any{"allowed": repositories},
		"pvcs": map[string]any{"providerConfigRef": map[string]any{"kind": "ProviderConfig", "name": "default"}},
	})
	w.must(err)
	w.SetInput(kindChroma, input)
	w.settle()
}

// losePod as a user who deletes it.
func (w *world) losePod() {
	w.t.Helper()
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
}

func (w *world) wantRecovery(why, image string) {
	w.t.Helper()
	if got := w.chroma("demo").Status.RecoveryImage; got != image {
		w.t.Errorf("%s: want the recovery image %s, got %q", why, image, got)
	}
}

func TestRefusedSpecStartsRecoveryImage(t *testing.T) {
	w := ready(t, image159)
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	before := w.pod("demo").GetUID()
	w.losePod()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if got := w.running("demo"); got != image159 || w.pod("demo").GetUID() == before {
		t.Errorf("want a new Pod with the recovery image %s, got %q", image159, got)
	}
	w.wantRecovery("it ran", image159)
}

func TestRecoveryImageWasReadyOnData(t *testing.T) {
	skip.Below(t, level.All)
	const newer, elsewhere = chromas + ":1.5.10", "ghcr.io/chroma-core/chroma:1.5.11"
	w := ready(t, image158)
	w.wantRecovery("created", image158)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.wantRecovery("upgraded", image159)
	w.apply(chromaOf("demo", image158, nil))
	w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
	w.settle()
	if got := w.running("demo"); got != image158 {
		t.Fatalf("running: want %s, got %q", image158, got)
	}
	w.wantRecovery("the older image was ready last", image158)
	w.edit(newer)
	w.wantRecovery("a manual edit changed the data format", newer)
	w.allow(chromas)
	w.edit(elsewhere)
	if got := w.chroma("demo").Status.DataVersion; got != "1.5.11" {
		t.Errorf("data version: want 1.5.11, got %s", got)
	}
	w.wantRecovery("the image of the next manual edit is not allowed, and no other one can read the data", "")
	w.losePod()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.DowngradeChangesFormat)
	if pod := w.pod("demo"); pod != nil {
		t.Errorf("a Pod was started: %v", pod.Spec.Containers)
	}
}

// TestRollbackSurvivesLostPod: the annotations that allowed the rollback are gone, and the newer version would crash again.
func TestRollbackSurvivesLostPod(t *testing.T) {
	skip.Below(t, level.All)
	for _, older := range []string{image158, image141} {
		t.Run(older, func(t *testing.T) {
			w := ready(t, older)
			w.SetImageFault(image159, simulator.ImageFault{Exits: true, ExitCode: 101})
			w.apply(chromaOf("demo", image159, nil))
			w.settle()
			w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
			w.apply(chromaOf("demo", older, nil))
			w.settle()
			if got := w.running("demo"); got != older {
				t.Fatalf("rolled back: want %s, got %q", older, got)
			}
			w.annotate("demo", chroma.AnnotationAllowDowngrade, "")
			w.losePod()
			if got := w.running("demo"); got != older {
				t.Errorf("after the Pod was lost: want %s, got %q", older, got)
			}
		})
	}
}

// TestRecoveryImageWasReady: the spec asks for something that is refused, and the Pod is lost.
func TestRecoveryImageWasReady(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	w.SetImageFault(image159, simulator.ImageFault{Exits: true, ExitCode: 101})
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.apply(chromaOf("demo", chromas+":1.5.7", nil))
	w.losePod()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
	if got := w.running("demo"); got != image158 {
		t.Errorf("want the last image that was ready, %s, got %q", image158, got)
	}
}

// TestChecksKnowUnstartedRecoveryImage: the record names 1.5.8 as recovery image, but no server was ever ready.
func TestChecksKnowUnstartedRecoveryImage(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRun(t, 1, realFunction)
	r.SetUnschedulable(true)
	for _, image := range []string{image158, image159, image158} {
		if r.exists() {
			r.must(r.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground))
			r.reach(func() bool { return !r.exists() })
		}
		r.spec.Spec.Image = image
		r.did(r.createXR(nil))
		r.Advance(10 * time.Second)
	}
	if got := r.pod("demo").Spec.Containers[0].Image; got != image159 {
		t.Errorf("want the image with the newest recorded version, %s, got %q", image159, got)
	}
	r.check(t)
}

// TestChecksKeepDeclarationOfRestoredCluster: a user declared the version of a cloned PVC, which no server has opened yet.
func TestChecksKeepDeclarationOfRestoredCluster(t *testing.T) {
	skip.Below(t, level.All)
	r := newRun(t, 1, realFunction)
	r.did(r.createXR(nil))
	r.Advance(10 * time.Second)
	r.setAgent("Disabled")
	r.SetUnschedulable(true)
	r.did(r.clonePVC(nil))
	for r.Advance(10 * time.Second); r.follow(nil); {
		r.Advance(10 * time.Second)
	}
	r.restoreObjects(r.snapshot())
	r.spec.Spec.Image = preview3
	r.did(r.applySpec())
	r.SetUnschedulable(false)
	r.Advance(time.Minute)
	if got := r.running("demo"); got != preview3 {
		t.Errorf("want %s on data that the user declared as Chroma 1.5.9, got %q", preview3, got)
	}
	r.check(t)
}

// TestServerRestartsWithDeclaredVersion: the image that ran has no version, and the spec asks for one that cannot read its data.
func TestServerRestartsWithDeclaredVersion(t *testing.T) {
	skip.Below(t, level.All)
	const mistyped = chromas + ":1.5.90"
	for name, lose := range map[string]func(*world){
		"PodDeleted": (*world).losePod,
		"TagMistyped": func(w *world) {
			w.SetImageFault(mistyped, simulator.ImageFault{Pull: true})
			for _, image := range []string{mistyped, image141} {
				w.apply(chromaOf("demo", image, nil))
				w.settle()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image141)
			w.edit(chromas + ":latest")
			w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+w.chroma("demo").Status.DataVersionUnknownIncident)
			w.settle()
			lose(w)
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DowngradeChangesFormat)
			if got := w.running("demo"); got != image159 {
				t.Errorf("want %s, got %q: %s", image159, got, w.message(finding.ServerReady))
			}
		})
	}
}

// TestRecoveryImageKeepsItsProduct: the repository of a mirror does not say the product, and the spec asks for another one.
func TestRecoveryImageKeepsItsProduct(t *testing.T) {
	skip.Below(t, level.Merge)
	const mirror = "registry.example.org/search/database"
	of := func(tag string, product chroma.Product) *unstructured.Unstructured {
		return chromaOf("demo", mirror+":"+tag, func(c *chroma.Chroma) { c.Spec.Product = product })
	}
	w := newWorld(t, nil)
	w.allow(mirror)
	w.apply(of("1.5.9", chroma.ProductChroma))
	w.settle()
	w.apply(of("1.0.0-preview.4", chroma.ProductVecturaDB))
	w.losePod()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChangeNotKnown)
	if got := w.running("demo"); got != mirror+":1.5.9" {
		t.Errorf("want the recovery image %s:1.5.9, got %q", mirror, got)
	}
}

func TestForbiddenRecoveryImage(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	before := w.pod("demo").GetUID()
	w.allow("ghcr.io/vecturadb/vecturadb")
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ImageNotAllowed)
	if w.running("demo") != image159 || w.pod("demo").GetUID() != before {
		t.Errorf("the running Pod was touched")
	}
	w.losePod()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.ImageNotAllowed)
	if w.pod("demo") != nil {
		t.Errorf("a Pod was started")
	}
	w.allow(chromas)
	if got := w.running("demo"); got != image159 {
		t.Errorf("allowed again: want %s, got %q", image159, got)
	}
}

// TestLostPodIsNotStartedElsewhere, since the server may still run there.
func TestLostPodIsNotStartedElsewhere(t *testing.T) {
	w := newWorld(t, func(c *simulator.Config) { c.Nodes = []string{"node-1", "node-2"} })
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	node := w.pod("demo").Spec.NodeName
	w.SetNodeLost(node, true)
	w.settle()
	w.must(w.ForceDeletePod(namespace, "demo-1"))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.NodeLost)
	if w.pod("demo") != nil {
		t.Errorf("a Pod was started")
	}
	w.SetNodeLost(node, false)
	w.settle()
	if got := w.running("demo"); got != image159 {
		t.Errorf("with the node back: want %s, got %q", image159, got)
	}
}

// TestClonedPVCGetsRecoveryImage from the volume: the user asks for a refused image before the first server is ready.
func TestClonedPVCGetsRecoveryImage(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRun(t, 1, realFunction)
	r.create(image159)
	r.did(r.clonePVC(nil))
	r.did(r.acceptPVC(nil))
	r.reach(func() bool { return r.pod("demo") != nil })
	r.did(r.ask(image141))
	r.settle()
	r.losePod()
	r.check(t)
	if got := r.running("demo"); got != image159 {
		t.Errorf("want %s, which opened the volume last, got %q", image159, got)
	}
}

// TestWayBackNeedsItsPermissionAgain: the Chroma is created again without its annotation, before the PVC shows that the change has ended.
func TestWayBackNeedsItsPermissionAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRun(t, 1, realFunction)
	r.create(image159)
	r.did(r.ask(imagePreview2))
	r.Advance(3 * time.Minute)
	r.did(r.downgrade(nil))
	r.reach(func() bool { return r.pvc("demo").GetAnnotations()[chroma.AnnotationDataAhead] == "chroma" })
	r.recreate(image159, time.Minute)
	r.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.ProductChange)
	r.getReady(t, nil, r.agree)
	if got := r.running("demo"); got != image159 {
		t.Errorf("want %s after the permission, got %q", image159, got)
	}
}
