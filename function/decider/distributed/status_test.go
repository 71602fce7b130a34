package distributed_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestMigratedAndMembersReady follows both conditions from the creation to the ready system.
func TestMigratedAndMembersReady(t *testing.T) {
	skip.Below(t, level.Merge)
	c := newCluster(t, "52ce844")
	got := map[finding.ConditionType][]finding.Reason{}
	for i := range 20 {
		c.pass()
		for _, kind := range []finding.ConditionType{finding.Migrated, finding.MembersReady} {
			condition := c.condition(kind)
			if good := finding.Lookup(condition.Reason).Level == finding.Good; good != (condition.Status == metav1.ConditionTrue) {
				t.Errorf("the status does not match the reason: %+v", condition)
			}
			got[kind] = append(got[kind], condition.Reason)
		}
		if i%2 == 0 { // So that one reconciliation sees the running Job.
			c.settle()
		}
	}
	want := map[finding.ConditionType][]finding.Reason{
		finding.Migrated:     {finding.MigrationPending, finding.MigrationRunning, finding.MigrationComplete},
		finding.MembersReady: {finding.MembersMissing, finding.MembersListed},
	}
	for kind, reasons := range want {
		if diff := cmp.Diff(reasons, slices.Compact(got[kind])); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", kind, diff)
		}
	}
}

// TestAllowReset restarts the frontend alone.
func TestAllowReset(t *testing.T) {
	c := running(t, "52ce844")
	if got := c.condition(finding.ResetAllowed); got.Status != metav1.ConditionFalse {
		t.Errorf("by default no client can delete all data, got %+v", got)
	}
	frontend, query := c.Resource(workloadRole(chart.Frontend)).GetGeneration(), c.Resource(workloadRole(chart.QueryService)).GetGeneration()
	c.spec()["frontend"] = map[string]any{"allowReset": true}
	c.pass()
	if got := c.condition(finding.ResetAllowed); got.Status != metav1.ConditionTrue || got.Reason != finding.ResetEnabled {
		t.Errorf("the condition warns, got %+v", got)
	}
	object := c.Resource(workloadRole(chart.Frontend))
	containers, _, _ := unstructured.NestedSlice(object.Object, "spec", "template", "spec", "containers")
	variables := containers[0].(map[string]any)["env"].([]any)
	want := map[string]any{"name": "CHROMA_ALLOW_RESET", "value": "true"}
	if !slices.ContainsFunc(variables, func(one any) bool { return cmp.Equal(want, one) }) {
		t.Errorf("want %v in the variables of the frontend, got %v", want, variables)
	}
	if object.GetGeneration() == frontend || c.Resource(workloadRole(chart.QueryService)).GetGeneration() != query {
		t.Error("the frontend restarts, and no other component does")
	}
}

// TestStoppedComponent: with 0 replicas the other tiers continue.
func TestStoppedComponent(t *testing.T) {
	c := running(t, "52ce844")
	c.spec()["compactionService"] = map[string]any{"replicas": 0}
	for range 3 {
		c.pass()
		c.settle()
	}
	c.pass()
	if !c.Last.Ready || c.condition(finding.MembersReady).Status != metav1.ConditionTrue {
		t.Errorf("all replicas that the spec wants run, got %+v", c.Last.Conditions)
	}
}
