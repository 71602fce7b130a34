package status

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// A stored condition has no facts, and each fix for a damaged database needs some.
func TestStoredDamageHasAllItsFixes(t *testing.T) {
	for name, tc := range map[string]struct {
		status map[string]any
		want   string
	}{
		"NoBackup": {map[string]any{}, "backup create copy"},
		"Backup":   {map[string]any{"backup": map[string]any{"snapshot": "1a2b3c4d"}}, "restore backup create copy"},
	} {
		object := map[string]any{
			"kind": chroma.Kind, "metadata": map[string]any{"name": "demo", "namespace": "apps"},
			"spec": map[string]any{"backup": map[string]any{}}, "status": tc.status,
		}
		view := &live.View{Chroma: reconcile.Convert[chroma.Chroma](object), Object: &unstructured.Unstructured{Object: object}}
		var verbs []string
		for _, fix := range FindingOf(view, v1.Condition{Reason: string(finding.DatabaseDamaged)}).Fixes() {
			verbs = append(verbs, strings.Fields(fix.Line())[2])
		}
		if diff := cmp.Diff(tc.want, strings.Join(verbs, " ")); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
