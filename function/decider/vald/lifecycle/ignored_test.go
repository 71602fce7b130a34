package lifecycle

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/test/support/model"
)

func TestWarningStopsNoRelease(t *testing.T) {
	replicas := func(number int64, patch string) func(*crossplane) {
		return edited(func(v *valdv1.ValdOperatorRelease) {
			v.Spec.VectorEngine.Vald.Gateway.IndexReplica, v.Spec.VectorEngine.Vald.Overlay = number, overlay(patch)
		})
	}
	emptyPool := func(entry int) func(*crossplane) {
		return edited(func(v *valdv1.ValdOperatorRelease) {
			v.Spec.Infrastructure[entry].Active = entry == 0
			v.Spec.Infrastructure[entry].NodePools["agent"] = valdv1.NodePool{MachineResource: valdv1.MachineResource{CPU: "8", Memory: "32Gi"}}
		})
	}
	cases := map[string]struct {
		change           func(*crossplane)
		reason, message  string
		agents, replicas float64
	}{
		"AsManyReplicasAsAgents": {replicas(12, "{}"), "", "", 12, 12},
		"MoreReplicas":           {replicas(13, "{}"), "TooFewAgents", "green-a (13, but at most 12)", 12, 13},
		"OverlayRemovesAgents":   {replicas(3, `{"spec":{"agent":{"minReplicas":2}}}`), "TooFewAgents", "green-a (3, but at most 2)", 2, 3},
		"TwoWarnings": {
			replicas(13, `{"agent":{}}`), "UnknownFields", "overlay.agent. Also: spec.vectorEngine.vald.gateway.indexReplica is above", 12, 13,
		},
		"EmptyPool":          {emptyPool(0), "AgentPoolEmpty", "for these roles: green.", 6, 3},
		"EmptyPoolNotActive": {emptyPool(1), "", "", 12, 3},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCrossplane(object())
			tc.change(c)
			answer := c.settle(t)
			want := atRest
			if tc.reason != "" {
				want += " FieldsIgnored=True/" + tc.reason
			}
			if last := answer.Conditions[len(ofPhases(answer))-1]; short(answer) != want || !answer.Ready || !strings.Contains(last.Message, tc.message) {
				t.Fatalf("want %s with %q, got %s with %q", want, tc.message, short(answer), last.Message)
			}
			release := model.Sent(c.Objects["ValdRelease/search-prod-green-a"]).Object
			agents, _, _ := unstructured.NestedNumberAsFloat64(release, "spec", "agent", "minReplicas")
			replicas, _, _ := unstructured.NestedNumberAsFloat64(release, "spec", "gateway", "lb", "gateway_config", "index_replica")
			if diff := cmp.Diff([]float64{tc.agents, tc.replicas}, []float64{agents, replicas}); diff != "" {
				t.Errorf("agents and index replicas: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestRequireMatchWithObjectsWarns: the Nodes of this cluster may say nothing about another one.
func TestRequireMatchWithObjectsWarns(t *testing.T) {
	c := newCrossplane(object())
	c.Settings.Vald.DeliverObjects = true
	c.Settings.Vald.Config = map[string]any{"operator": map[string]any{"node_pool": map[string]any{"require_match": true}}}
	c.put("{apiVersion: v1, kind: Node, metadata: {name: a, labels: {namespace: search-prod, type: general}}}")
	c.settle(t)
	c.provide(nil)
	answer := c.settle(t)
	if want := atRest + " FieldsIgnored=True/NodesNotVisible"; short(answer) != want || len(c.names("Object")) != 4 {
		t.Errorf("want %s and four Objects, got %s and %d", want, short(answer), len(c.names("Object")))
	}
}
