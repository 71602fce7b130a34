package scenarios

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/versions"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const preview3 = "ghcr.io/vecturadb/vecturadb:1.0.0-preview.3"

func (w *world) message(kind finding.ConditionType) string {
	w.t.Helper()
	_, _, message := simulator.Condition(w.Get(kindChroma, namespace, "demo"), string(kind))
	return message
}

func TestDowngradeNeedsAnnotations(t *testing.T) {
	w := ready(t, image159)
	w.apply(chromaOf("demo", image158, nil))
	w.annotate("demo", chroma.AnnotationAllowDowngrade, "True")
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
	if got := w.message(finding.UpgradeBlocked); !strings.Contains(got, "kubectl chroma allow downgrade demo -n default") {
		t.Errorf("message without the command: %s", got)
	}
	w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.DowngradeAllowed)
	if got := w.running("demo"); got != image158 {
		t.Errorf("running: want %s, got %q", image158, got)
	}
	if got := w.chroma("demo").Status.DataVersion; got != "1.5.9" {
		t.Errorf("the ledger keeps the highest version: want 1.5.9, got %s", got)
	}

	older := "docker.io/chromadb/chroma:1.0.20"
	w.apply(chromaOf("demo", older, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DowngradeChangesFormat)
	w.annotate("demo", chroma.AnnotationAllowFormatDowngrade, "1.0.20")
	w.settle()
	if got := w.running("demo"); got != older {
		t.Errorf("running: want %s, got %q", older, got)
	}
}

func TestUntestedUpgradeNeedsAnnotation(t *testing.T) {
	skip.Below(t, level.Merge)
	const preview9, preview10 = "ghcr.io/vecturadb/vecturadb:1.0.0-preview.9", "ghcr.io/vecturadb/vecturadb:1.0.0-preview.10"
	w := ready(t, preview9)
	w.apply(chromaOf("demo", preview10, nil))
	w.annotate("demo", chroma.AnnotationAllowUntestedUpgrade, "1.0.0-preview.11")
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.UpgradeNotKnown)
	if got := w.message(finding.UpgradeBlocked); !strings.Contains(got, "kubectl chroma allow untested-upgrade demo -n default") {
		t.Errorf("message without the command: %s", got)
	}
	for _, value := range []string{"1.0.0-preview.10", ""} { // Once the version has run, it needs no permission.
		w.annotate("demo", chroma.AnnotationAllowUntestedUpgrade, value)
		w.settle()
		w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
		if got := w.running("demo"); got != preview10 {
			t.Errorf("running: want %s, got %q", preview10, got)
		}
	}
}

func TestUnneededOverrideIsReported(t *testing.T) {
	w := ready(t, image159)
	w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if got, want := w.message(finding.UpgradeBlocked), "kubectl annotate chroma demo -n default "+
		chroma.AnnotationAllowDowngrade+"-"; !strings.Contains(got, want) {
		t.Errorf("message without %q: %s", want, got)
	}
}

func TestReturnFromVecturaDBNeedsConfirmation(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image159)
	w.apply(chromaOf("demo", preview3, nil))
	w.settle()
	if got := w.running("demo"); got != preview3 {
		t.Fatalf("the passage was tried: want %s, got %q", preview3, got)
	}
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChangeNotKnown)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChange)
	if got := w.running("demo"); got != preview3 {
		t.Errorf("refused, so the running Pod stays: want %s, got %q", preview3, got)
	}
	w.annotate("demo", chroma.AnnotationAllowProductChange, chroma.AnnotationTrue)
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.ProductChangeAllowed)
	if got := w.message(finding.UpgradeBlocked); !strings.Contains(got, "sparse") || !strings.Contains(got, "BM25") {
		t.Errorf("message without the explanation: %s", got)
	}
	if got := w.chroma("demo").Status.DataVersions; got[chroma.ProductChroma] != "1.5.9" || got[chroma.ProductVecturaDB] != "1.0.0-preview.3" {
		t.Errorf("the ledger keeps the highest version per product: %v", got)
	}
	// The consent has done its work, and the explanation stays as long as Chroma runs on such data.
	w.annotate("demo", chroma.AnnotationAllowProductChange, "")
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.ProductChangeAllowed)
	if got := w.message(finding.UpgradeBlocked); !strings.Contains(got, "Do not write with Chroma") || w.running("demo") != image159 {
		t.Errorf("want %s running and the explanation, got %q: %s", image159, w.running("demo"), got)
	}
}

func TestUpgradeAfterReturnFromVecturaDB(t *testing.T) {
	skip.Below(t, level.All)
	const newer = chromas + ":1.5.10"
	w := ready(t, image159)
	w.apply(chromaOf("demo", preview3, nil))
	w.settle()
	w.annotate("demo", chroma.AnnotationAllowProductChange, chroma.AnnotationTrue)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.annotate("demo", chroma.AnnotationAllowProductChange, "")
	w.apply(chromaOf("demo", newer, nil))
	w.settle()
	if got := w.running("demo"); got != newer {
		t.Errorf("want the upgrade to %s, got %q: %s", newer, got, w.message(finding.UpgradeBlocked))
	}
}

// TestRecordKeepsEarlierProduct: after a return to an older VecturaDB, the highest one stays ahead, although it was ready before.
func TestRecordKeepsEarlierProduct(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, preview3)
	w.setAgent("Disabled")
	w.annotate("demo", chroma.AnnotationAllowProductChange, chroma.AnnotationTrue)
	w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
	for _, image := range []string{image159, "ghcr.io/vecturadb/vecturadb:1.0.0-preview.2", image159} {
		w.apply(chromaOf("demo", image, nil))
		w.settle()
		if got := w.running("demo"); got != image {
			t.Fatalf("want %s, got %q: %s", image, got, w.message(finding.UpgradeBlocked))
		}
	}
	w.Volume(w.pvc("demo").GetUID()).Record = versions.Record{} // A backup has the data without the agent's files.
	w.setAgent("Enabled")
	w.restart()
	w.settle()
	want := map[chroma.Product]string{chroma.ProductChroma: "1.5.9", chroma.ProductVecturaDB: "1.0.0-preview.3"}
	if diff := cmp.Diff(want, w.chroma("demo").Status.DataVersions); diff != "" {
		t.Errorf("status.dataVersions: -want, +got:\n%s", diff)
	}
}

func TestRefusedImageKeepsRunningPod(t *testing.T) {
	skip.Below(t, level.All)
	cases := map[string]struct {
		reason  string
		image   string
		product chroma.Product
		want    finding.Reason
	}{
		"NotAllowed": {reason: "A repository that is not on the allow-list.", image: "example.org/chroma:1.5.9", want: finding.ImageNotAllowed},
		"Mismatch":   {reason: "A product that the repository does not hold.", image: image159, product: chroma.ProductVecturaDB, want: finding.ProductMismatch},
		"NoVersion":  {reason: "A tag that is no exact version.", image: "docker.io/chromadb/chroma:latest", want: finding.ImageWithoutVersion},
		"NoPassage":  {reason: "No trial from this version.", image: preview3, want: finding.ProductChangeNotKnown},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image158)
			before := w.pod("demo").GetUID()
			w.apply(chromaOf("demo", tc.image, func(c *chroma.Chroma) { c.Spec.Product = tc.product }))
			w.settle()
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, tc.want)
			if pod := w.pod("demo"); pod == nil || pod.GetUID() != before {
				t.Errorf("\n%s\nthe running Pod was replaced", tc.reason)
			}
		})
	}
}

func TestUselessDeclarationIsExplained(t *testing.T) {
	skip.Below(t, level.All)
	for name, value := range map[string]string{"Malformed": "1.5.9", "WrongCode": "1.5.9/0000", "NoVersion": "latest/"} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			w.edit("docker.io/chromadb/chroma:latest")
			if name == "NoVersion" {
				value += w.chroma("demo").Status.DataVersionUnknownIncident
			}
			w.annotate("demo", chroma.AnnotationDeclaredDataVersion, value)
			w.settle()
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
			if got := w.message(finding.UpgradeBlocked); !strings.Contains(got, "Annotation ignored") {
				t.Errorf("message does not say why: %s", got)
			}
		})
	}
}

func TestUnknownProductNeedsDeclaration(t *testing.T) {
	skip.Below(t, level.Merge)
	const image = "registry.example.org/search/database:1.5.9"
	w := newWorld(t, func(c *simulator.Config) {
		c.Composites[0].Input.Fields["images"] = structpb.NewStructValue(&structpb.Struct{Fields: map[string]*structpb.Value{
			"allowed": structpb.NewListValue(&structpb.ListValue{
				Values: []*structpb.Value{structpb.NewStringValue("registry.example.org/search/database"), structpb.NewStringValue("docker.io/chromadb/chroma")},
			}),
		}})
	})
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	w.apply(chromaOf("demo", image, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.UnknownProduct)
	if got := w.running("demo"); got != image158 {
		t.Errorf("the running server stays: got %q", got)
	}
	w.apply(chromaOf("demo", image, func(c *chroma.Chroma) { c.Spec.Product = chroma.ProductChroma }))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if got := w.running("demo"); got != image {
		t.Errorf("running: want %s, got %q", image, got)
	}
}

// TestMirrorAsDefaultImage: the Input says once which product the mirror contains.
func TestMirrorAsDefaultImage(t *testing.T) {
	skip.Below(t, level.Merge)
	const mirror = "registry.example.org/search/database"
	w := newWorld(t, nil)
	input, err := structpb.NewStruct(map[string]any{
		"apiVersion": "chroma.fn.crossplane.io/v1beta1", "kind": "Input",
		"images": map[string]any{"default": mirror + ":1.5.9", "allowed": []any{mirror}, "products": map[string]any{mirror: "chroma"}},
		"pvcs":   map[string]any{"providerConfigRef": map[string]any{"kind": "ProviderConfig", "name": "default"}},
	})
	w.must(err)
	w.SetInput(kindChroma, input)
	w.apply(chromaOf("demo", "", nil))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if got := w.running("demo"); got != mirror+":1.5.9" {
		t.Errorf("want the default image, got %q", got)
	}
	w.edit(mirror + ":1.5.10")
	if got := w.chroma("demo").Status.DataVersion; got != "1.5.10" {
		t.Errorf("the version after a manual edit: want 1.5.10, got %q", got)
	}
}
