package distributed_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestSingleNodeFieldsOnlyWarn(t *testing.T) {
	skip.Below(t, level.Merge)
	for fields, want := range map[string]string{
		"{imagePullPolicy: IfNotPresent, pvcDeletionPolicy: Retain, image: ''}":              "",
		"{resources: {limits: {memory: 4Gi}}}":                                               "spec.resources",
		"{imagePullPolicy: Always, pvcDeletionPolicy: Delete}":                               "spec.imagePullPolicy, spec.pvcDeletionPolicy",
		"{image: 'example.org/chroma:1.5.9', product: chroma, storage: {size: 1Gi}}":         "spec.image, spec.product, spec.storage",
		"{config: {maxPayloadSizeBytes: 1}, service: {type: NodePort}}":                      "spec.config, spec.service",
		"{nodeSelector: {a: b}, tolerations: [{operator: Exists}], priorityClassName: high}": "spec.nodeSelector, spec.tolerations, spec.priorityClassName",
	} {
		t.Run(fields, func(t *testing.T) {
			var added map[string]any
			if err := yaml.Unmarshal([]byte(fields), &added); err != nil {
				t.Fatal(err)
			}
			plain, c := running(t, "52ce844"), running(t, "52ce844")
			maps.Copy(c.XR.Object["spec"].(map[string]any), added)
			plain.pass()
			c.pass()
			if diff := cmp.Diff(plain.Resources(), c.Resources()); diff != "" || !c.Last.Ready {
				t.Errorf("ready: %v. The objects without (-) and with (+) the fields:\n%s", c.Last.Ready, diff)
			}
			if want == "" {
				if slices.ContainsFunc(c.Last.Conditions, func(one reconcile.Condition) bool { return one.Type == finding.FieldsIgnored }) {
					t.Errorf("want no warning, got %+v", c.Last.Conditions)
				}
				return
			}
			want := "These fields are only for mode single-node, and have no effect: " + want + ". To remove them: kubectl edit chroma demo -n vectors"
			if got := c.condition(finding.FieldsIgnored); got.Status != metav1.ConditionTrue || got.Message != want {
				t.Errorf("want the warning %q, got %+v", want, got)
			}
			c.XR.Object["spec"] = plain.XR.Object["spec"]
			c.pass()
			if got := c.condition(finding.FieldsIgnored); got.Status != metav1.ConditionFalse || got.Reason != finding.FieldsKnown {
				t.Errorf("want no warning without the fields, got %+v", got)
			}
		})
	}
}
