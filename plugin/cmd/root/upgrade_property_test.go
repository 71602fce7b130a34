package root_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"pgregory.net/rapid"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const vectura = "ghcr.io/vecturadb/vecturadb:"

// images of a history: formats, products, what may not run, what has no version.
func images() []string {
	return []string{
		repository + "1.1.1", repository + "1.4.1", repository + "1.5.8", repository + "1.5.9", repository + "1.5.10", repository + "latest",
		vectura + "1.0.0-preview.2", vectura + "1.0.0-preview.3", "example.org/chroma:1.5.9",
	}
}

// A demoCluster is a simulated cluster with the Chroma "demo" in it, as a composite or as a claim of one.
type demoCluster struct {
	*preview.Simulation
	composite schema.GroupVersionKind
}

func newDemoCluster(t rapid.TB, claims bool) demoCluster {
	t.Helper()
	s, err := preview.New(preview.Setting{Claims: claims})
	if err != nil {
		t.Fatal(err)
	}
	defaults, err := definition.NewDefaults()
	if err != nil {
		t.Fatal(err)
	}
	of := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"storage": map[string]any{"size": "10Gi"}}}}
	of.SetGroupVersionKind(chroma.GroupVersionKind())
	of.SetNamespace("default")
	of.SetName("demo")
	defaults.Default(of.Object)
	if err := s.Apply(of); err != nil {
		t.Fatal(err)
	}
	w := demoCluster{Simulation: s, composite: chroma.GroupVersionKind()}
	if claims {
		w.composite = cluster.XChroma()
	}
	w.run()
	return w
}

// run long enough for a server to be replaced, or for a write to be refused once.
func (w demoCluster) run() { w.Advance(6 * time.Second) }

func (w demoCluster) set(t rapid.TB, image string) {
	t.Helper()
	if err := w.Edit(chroma.GroupVersionKind(), "default", "demo", simulator.ManagerEdit, func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedField(u.Object, image, "spec", "image")
	}); err != nil {
		t.Fatal(err)
	}
}

func (w demoCluster) annotate(t rapid.TB, key string) {
	t.Helper()
	if err := faults.Of(w.Cluster).Annotate(chroma.GroupVersionKind(), "default", "demo", key, chroma.AnnotationTrue); err != nil {
		t.Fatal(err)
	}
}

// xr is the composite itself, or the one behind the claim.
func (w demoCluster) xr() *unstructured.Unstructured {
	of := w.Get(chroma.GroupVersionKind(), "default", "demo")
	if w.composite == chroma.GroupVersionKind() {
		return of
	}
	return w.Get(w.composite, "", live.Text(of, "spec", "resourceRef", "name"))
}

// story has had some images and annotations, some of them VecturaDB.
func story(t *rapid.T) demoCluster {
	w := newDemoCluster(t, rapid.Bool().Draw(t, "claim"))
	if rapid.Bool().Draw(t, "VecturaDB") {
		for _, image := range []string{repository + "1.5.9", vectura + "1.0.0-preview.3"} {
			w.set(t, image)
			w.run()
		}
	}
	for range rapid.IntRange(0, 3).Draw(t, "changes") {
		switch {
		case rapid.IntRange(0, 3).Draw(t, "manual edit at 0") > 0:
			w.set(t, rapid.SampledFrom(images()).Draw(t, "image"))
		case w.Get(cluster.Pod(), "default", "demo-1") != nil:
			if err := faults.Of(w.Cluster).SetImage("default", "demo-1", rapid.SampledFrom(images()).Draw(t, "edited image")); err != nil {
				t.Fatal(err)
			}
		}
		if key := rapid.SampledFrom([]string{"", chroma.AnnotationAllowDowngrade, chroma.AnnotationAllowProductChange}).Draw(t, "annotation"); key != "" {
			w.annotate(t, key)
		}
		w.run()
	}
	return w
}

// check by the plugin, which reads the cluster through its API server.
func (w demoCluster) check(t *testing.T, image string) (v1.UpgradeCheck, error) {
	t.Helper()
	server := fixture.Serve(t, fixture.Dump(t, w.Simulation, w.composite, nil)...)
	got := fixture.Run(t, server, "", "upgrade", "check", "demo", "-n", "default", "--image", image, "-o", "json")
	var list v1.UpgradeCheckList
	if err := json.Unmarshal([]byte(got.Out), &list); err != nil || len(list.Items) != 1 {
		return v1.UpgradeCheck{}, fmt.Errorf("cannot read the answer: %w: %s", err, got)
	}
	return list.Items[0], nil
}

// decide lets the function decide in the cluster: the reason of the first reconciliation that sees the image.
func (w demoCluster) decide(t rapid.TB, image string) v1.Condition {
	w.set(t, image)
	seen := func() bool { return live.Text(w.xr(), "spec", "image") == image }
	// A claim's spec reaches its composite with a write of its own.
	if !w.Until(100, seen) {
		t.Fatalf("timed out waiting for the image %s in the composite", image)
	}
	w.Steps = nil
	if !w.Until(100, func() bool { return len(w.Steps) > 0 && w.Steps[len(w.Steps)-1].Pass != nil }) {
		t.Fatalf("timed out waiting for a reconciliation with the image %s", image)
	}
	return live.ConditionOf(w.xr(), string(finding.UpgradeBlocked))
}

// disagree tells in what the plugin's answer differs from the function's. Empty: in nothing.
func disagree(check v1.UpgradeCheck, function v1.Condition) string {
	same := check.Reason == function.Reason
	if function.Reason == string(finding.VersionRecordPending) { // The function starts with an image that it allows.
		same = finding.Lookup(finding.Reason(check.Reason)).Level == finding.Good
	}
	if same && check.Allowed == (function.Status != "True") {
		return ""
	}
	return fmt.Sprintf("%s: the plugin says %s (allowed: %v), the function %s (blocked: %s)",
		check.To, check.Reason, check.Allowed, function.Reason, function.Status)
}

// TestCheckGivesReasonOfFunction asks the plugin first, and then does it in the cluster.
func TestCheckGivesReasonOfFunction(t *testing.T) {
	skip.Below(t, level.Merge)
	met := map[string]int{}
	rapid.Check(t, func(rt *rapid.T) {
		w := story(rt)
		image := rapid.SampledFrom(images()).Draw(rt, "wanted")
		met[w.composite.Kind]++
		met[live.Text(w.xr(), "status", "dataProduct")]++
		check, err := w.check(t, image)
		if err != nil {
			rt.Fatal(err)
		}
		function := w.decide(rt, image)
		met[function.Reason]++
		if difference := disagree(check, function); difference != "" {
			rt.Error(difference)
		}
	})
	for _, world := range []string{
		chroma.Kind, chroma.KindXChroma, string(chroma.ProductChroma), string(chroma.ProductVecturaDB),
		string(finding.DataVersionUnknown), string(finding.ProductChangeNotKnown), string(finding.ImageNotAllowed),
	} {
		if met[world] == 0 && !t.Failed() {
			t.Errorf("no world was met with %s: %v", world, met)
		}
	}
	t.Logf("met: %v", met)
}

// TestComparisonCanFail asks the plugin about one image, and gives the cluster another.
func TestComparisonCanFail(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, claims := range map[string]bool{"Composite": false, "Claim": true} {
		t.Run(name, func(t *testing.T) {
			w := newDemoCluster(t, claims)
			w.set(t, repository+"1.5.9")
			w.run()
			check, err := w.check(t, repository+"1.5.10")
			if err != nil {
				t.Fatal(err)
			}
			if got := disagree(check, w.decide(t, repository+"1.4.1")); got == "" {
				t.Errorf("want a disagreement about 1.5.10 and 1.4.1, got none: %+v", check)
			}
		})
	}
}
