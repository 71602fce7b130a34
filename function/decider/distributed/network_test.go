package distributed_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

func TestWhoConnectsToFrontends(t *testing.T) {
	type outcome struct {
		Audience v1alpha1.Audience
		// Selected says that the NetworkPolicy exists, and that the frontends have the labels that it selects.
		Selected bool
	}
	loseStatus := func(c *cluster) { unstructured.RemoveNestedField(c.XR.Object, "status", "network") }
	ofEarlierRelease := func(c *cluster) {
		loseStatus(c)
		unstructured.RemoveNestedField(c.Resource(chart.RoleOf(chart.KindServiceAccount, chart.NamespaceAccount)).Object,
			"metadata", "annotations", v1alpha1.AnnotationClosedByDefault)
	}
	for name, tc := range map[string]struct {
		change func(*cluster)
		want   outcome
	}{
		"New":            {func(*cluster) {}, outcome{v1alpha1.AudienceNamespace, true}},
		"StatusLost":     {loseStatus, outcome{v1alpha1.AudienceNamespace, true}},
		"EarlierRelease": {ofEarlierRelease, outcome{v1alpha1.AudienceUnknownClients, false}},
		"EarlierWithAllowFrom": {func(c *cluster) {
			ofEarlierRelease(c)
			c.converge()
			c.XR.Object["spec"].(map[string]any)["access"] = map[string]any{"allowFrom": []any{map[string]any{"podSelector": map[string]any{}}}}
		}, outcome{v1alpha1.AudienceAllowFrom, true}},
		"DefaultDeny": {func(c *cluster) {
			c.add("networking.k8s.io/v1", "NetworkPolicy", "deny", map[string]any{"spec": map[string]any{"podSelector": map[string]any{}}})
		}, outcome{v1alpha1.AudienceOtherPolicies, true}},
	} {
		t.Run(name, func(t *testing.T) {
			c := running(t, "93652ec")
			tc.change(c)
			c.converge()
			component := untyped.Text(c.Resource(workloadRole(chart.Frontend)), "spec", "template", "metadata", "labels", "app.kubernetes.io/component")
			got := outcome{c.status().Network.Audience, c.has(v1alpha1.RoleNetworkPolicy) && component == "server"}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestPolicyStaysUntilAllFrontendsHaveTokens(t *testing.T) {
	c := running(t, "93652ec")
	c.Settings.Agent.Image = "agent:1"
	frontend := workloadRole(chart.Frontend)
	var got []v1alpha1.Audience
	for _, change := range []func(){
		func() {
			c.XR.Object["spec"].(map[string]any)["access"] = map[string]any{"tokensSecret": map[string]any{"name": "tokens"}}
		},
		func() { c.annotate(v1alpha1.AnnotationRestart, "1") },
	} {
		change()
		for _, held := range []bool{true, false} {
			c.held[frontend] = held
			c.converge()
			got = append(got, c.status().Network.Audience)
		}
	}
	want := []v1alpha1.Audience{v1alpha1.AudienceNamespace, v1alpha1.AudienceTokens, v1alpha1.AudienceTokens, v1alpha1.AudienceTokens}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("during and after the rollout of tokens, and of a restart: -want, +got:\n%s", diff)
	}
}

func TestFrontendsWaitForPolicy(t *testing.T) {
	c := newCluster(t, "93652ec")
	c.add("networking.k8s.io/v1", "NetworkPolicy", "demo-access", map[string]any{"spec": map[string]any{"policyTypes": []any{"Egress"}}})
	for range 20 {
		c.pass()
		c.settle()
	}
	if !c.has(workloadRole(chart.QueryService)) || c.has(workloadRole(chart.Frontend)) {
		t.Errorf("while another policy has the name, want all components but the frontend: %v", c.Last.Conditions)
	}
}
