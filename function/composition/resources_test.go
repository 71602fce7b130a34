package composition_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/requests"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestRequestAboveLimitChangesNothing in a cluster without the admission policy chroma-resources.
func TestRequestAboveLimitChangesNothing(t *testing.T) {
	cases := map[string]struct {
		condition finding.ConditionType
		reason    finding.Reason
	}{
		"spec.resources":         {finding.UpgradeBlocked, finding.InvalidSpec},
		"spec.backup.resources":  {finding.BackupReady, finding.BackupInvalid},
		"spec.gateway.resources": {finding.GatewayReady, finding.GatewayInvalid},
	}
	for field, tc := range cases {
		t.Run(field, func(t *testing.T) {
			if field != "spec.resources" {
				skip.Below(t, level.Merge)
			}
			c, err := simulator.New(simulator.Config{Crossplane: crossplane.New(crossplane.Line23), Composites: []simulator.Composite{{
				Kind: chroma.GroupVersionKind(), Function: requests.NewFunction(t, requests.Start),
				Input: requests.Struct(t, map[string]any{"agent": map[string]any{"image": "example.org/agent:v1.0.0"}}),
			}}})
			if err != nil {
				t.Fatal(err)
			}
			xr := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
				"storage": map[string]any{"size": "1Gi"}, "gateway": map[string]any{},
				"backup": map[string]any{"schedule": "@daily", "repositorySecret": map[string]any{"name": "restic"}},
			}}}
			xr.SetGroupVersionKind(chroma.GroupVersionKind())
			xr.SetName("demo")
			xr.SetNamespace(simulator.Namespace)
			workloads := func() map[string]any {
				if err := c.Apply(xr); err != nil {
					t.Fatal(err)
				}
				if err := c.Settle(200); err != nil {
					t.Fatal(err)
				}
				out := map[string]any{}
				for _, object := range c.Objects() {
					if kind := object.GetKind(); kind == "CronJob" || kind == "Deployment" || kind == "Pod" && object.GetName() == chroma.PodName("demo") {
						out[kind] = []any{object.GetUID(), object.Object["spec"]}
					}
				}
				return out
			}
			before := workloads()
			if len(before) != 3 {
				t.Fatalf("want a Pod, a CronJob and a Deployment, got %v", before)
			}
			above := map[string]any{"requests": map[string]any{"memory": "2Gi"}, "limits": map[string]any{"memory": "1Gi"}}
			if err := unstructured.SetNestedField(xr.Object, above, strings.Split(field, ".")...); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(before, workloads()); diff != "" {
				t.Errorf("-before, +after:\n%s", diff)
			}
			_, reason, message := simulator.Condition(c.Get(chroma.GroupVersionKind(), simulator.Namespace, "demo"), string(tc.condition))
			if reason != string(tc.reason) || !strings.Contains(message, field+`.requests[memory]: Invalid value: "2Gi": must not be above its limit 1Gi`) {
				t.Errorf("want %s with the field, got %s: %s", tc.reason, reason, message)
			}
		})
	}
}
