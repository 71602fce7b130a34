package scenarios

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestManualEditsAreUndone on objects that a running server needs. The server keeps running, even while its spec is refused.
// No object is created again: a new Service could get another address.
func TestManualEditsAreUndone(t *testing.T) {
	skip.Below(t, level.All)
	service, config := kindNamed("Service"), kindNamed("ConfigMap")
	withoutLabels := func(object *unstructured.Unstructured) { object.SetLabels(nil) }
	cases := map[string]struct {
		reason string
		kind   schema.GroupVersionKind
		name   string
		edit   func(*unstructured.Unstructured)
	}{
		"LabelsOfPod":     {"The Service finds the Pod by its labels.", kindPod, "demo-1", withoutLabels},
		"LabelsOfService": {"They name the Chroma.", service, "demo-rw", withoutLabels},
		"SelectorOfService": {"It would find no Pod.", service, "demo-rw", func(service *unstructured.Unstructured) {
			_ = unstructured.SetNestedStringMap(service.Object, map[string]string{"app": "other"}, "spec", "selector")
		}},
		"PortOfService": {"The API server refuses two ports with one name.", service, "demo-rw", func(service *unstructured.Unstructured) { setPort(service, 9000) }},
		"ConfigMap": {"The server would read it at its next restart.", config, "demo-config", func(config *unstructured.Unstructured) {
			config.Object["data"] = map[string]any{"config.yaml": "persist_path: /tmp"}
		}},
	}
	for name, tc := range cases {
		for state, image := range map[string]string{"Settled": image159, "Refused": image158} {
			t.Run(name+state, func(t *testing.T) {
				w := ready(t, image159)
				started := w.Get(config, namespace, "demo-config").Object["data"].(map[string]any)["config.yaml"]
				pod, edited := w.pod("demo").GetUID(), w.Get(tc.kind, namespace, tc.name).GetUID()
				if state == "Refused" {
					w.apply(chromaOf("demo", image, func(c *chroma.Chroma) { c.Spec.Config = &chroma.Config{MaxPayloadSizeBytes: new(int64(1))} }))
					w.settle()
				}
				w.must(w.Edit(tc.kind, namespace, tc.name, simulator.ManagerEdit, tc.edit))
				w.settle()
				if !w.reachable() || w.Get(tc.kind, namespace, tc.name).GetLabels()[chroma.LabelChroma] != "demo" {
					t.Errorf("\n%s\nthe edit was not undone: %v", tc.reason, w.Get(tc.kind, namespace, tc.name))
				}
				if got := w.Get(config, namespace, "demo-config").Object["data"].(map[string]any)["config.yaml"]; got != started {
					t.Errorf("want the configuration that the server was started with:\n%v\ngot:\n%v", started, got)
				}
				if w.pod("demo").GetUID() != pod || w.Get(tc.kind, namespace, tc.name).GetUID() != edited {
					t.Errorf("an object was replaced")
				}
			})
		}
	}
}

// While a Pod runs, the ConfigMap has the configuration that its server was started with.
func TestDeletedConfigMapIsRestored(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.apply(chromaOf("demo", image158, func(c *chroma.Chroma) { c.Spec.Config = &chroma.Config{MaxPayloadSizeBytes: new(int64(1))} }))
	w.settle()
	w.must(w.Delete(kindNamed("ConfigMap"), namespace, "demo-config", metav1.DeletePropagationBackground))
	w.settle()
	if config := w.Get(kindNamed("ConfigMap"), namespace, "demo-config"); config == nil || !w.reachable() {
		t.Fatalf("the ConfigMap was not created again: %v", config)
	}
	if got := w.Get(kindNamed("ConfigMap"), namespace, "demo-config").Object["data"].(map[string]any)["config.yaml"]; got != w.pod("demo").
		GetAnnotations()[chroma.AnnotationConfig] {
		t.Errorf("it has the configuration of the refused spec: %v", got)
	}
}
