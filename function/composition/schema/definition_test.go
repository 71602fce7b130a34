package schema

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Crossplane has cached a schema without status.phase, and the definition has that field.
func TestEstablishedDefinitionOverrulesCachedSchema(t *testing.T) {
	xr := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "chroma.chromadotnet.org/v1alpha1", "kind": "XChroma",
		"status": map[string]any{"conditions": []any{map[string]any{"type": "DefinitionCurrent", "status": "False", "reason": "DefinitionOlder"}}},
	}}
	for name, tc := range map[string]struct {
		established, version string
		applied              float64
		want                 finding.Reason
	}{
		"Established":    {"True", "v1alpha1", 4, finding.StatusDeclared},
		"RefusedCRD":     {"True", "v1alpha1", 3, finding.DefinitionOlder},
		"Terminating":    {"False", "v1alpha1", 4, finding.DefinitionOlder},
		"AnotherVersion": {"True", "v2", 4, finding.DefinitionOlder},
	} {
		found := &unstructured.Unstructured{Object: map[string]any{
			"metadata": map[string]any{"generation": 4.0},
			"spec":     map[string]any{"versions": []any{map[string]any{"name": tc.version, "schema": map[string]any{"openAPIV3Schema": definition()}}}},
			"status":   map[string]any{"conditions": []any{map[string]any{"type": "Established", "status": tc.established, "observedGeneration": tc.applied}}},
		}}
		got, err := Fit(reconcile.Request{
			XR: xr, Schema: object(map[string]any{"status": object(nil)}),
			Required: map[string]reconcile.Found{askDefinition: {Answered: true, Objects: []*unstructured.Unstructured{found}}},
		}, reconcile.Result{Status: map[string]any{"phase": "Ready"}})
		if err != nil || len(got.Conditions) != 1 {
			t.Fatalf("%s: want one condition, got %v: %v", name, got.Conditions, err)
		}
		want := []string{string(tc.want), "xchromas.chroma.chromadotnet.org"}
		if diff := cmp.Diff(want, []string{string(got.Conditions[0].Reason), got.Requirements[askDefinition].Name}); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
