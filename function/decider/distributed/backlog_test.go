package distributed_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestBacklogFollowsMemory(t *testing.T) {
	skip.Below(t, level.Merge)
	c := running(t, "93652ec")
	c.Settings.Agent.Image = "agent:1"
	spec := c.XR.Object["spec"].(map[string]any)
	large := map[string]any{"resources": map[string]any{"limits": map[string]any{"memory": "8Gi"}}}
	for _, step := range []struct {
		field string
		value any
		// want is the limit of the proxy.
		want    string
		forCopy int
	}{
		{"version", "93652ec", "16777216", 16 << 20},
		{"profile", "Chart", "", 0},
		{"profile", "Production", "16777216", 16 << 20},
		{"compactionService", large, "50331648", 48 << 20},
		{"version", "0000000", "50331648", 16 << 20},
	} {
		spec["distributed"].(map[string]any)[step.field] = step.value
		c.converge()
		got, _, _ := unstructured.NestedString(c.Resource("configmap-rust-frontend-service-config").Object, "data", "backlog")
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("%s %v: -want, +got:\n%s", step.field, step.value, diff)
		}
		if got := distributed.Backlog(*reconcile.Convert[v1alpha1.ChromaSpec](spec)); got != step.forCopy {
			t.Errorf("%s %v: want %d bytes for a copy, got %d", step.field, step.value, step.forCopy, got)
		}
	}
}
