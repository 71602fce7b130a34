package distributed_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// kill the container of a Pod now. It is ready again at once.
func (c *cluster) kill(workload, limit string) {
	pod := c.pod(workload+"-0", map[string]string{"app": workload}, true)
	pod.Object["spec"] = map[string]any{"containers": []any{
		map[string]any{"name": workload, "resources": map[string]any{"limits": map[string]any{"memory": limit}}},
	}}
	pod.Object["status"].(map[string]any)["containerStatuses"] = []any{map[string]any{
		"name": workload, "lastState": map[string]any{"terminated": map[string]any{"reason": "OOMKilled", "finishedAt": c.Now.Format(time.RFC3339)}},
	}}
}

// firstPatch returns the change of spec.distributed that a condition advises first, or its first advice.
func firstPatch(condition reconcile.Condition) string {
	fix := condition.Finding.Fixes()[0]
	if _, patch, found := strings.Cut(fix.Line(), `{"spec":{"distributed":`); found {
		return strings.TrimSuffix(patch, "}}'")
	}
	return fix.String()
}

func TestKillOfEachComponentShowsForAnHour(t *testing.T) {
	for _, component := range distributed.Versions()[0].Components {
		c := running(t, "93652ec")
		if got := c.condition(finding.CapacityAvailable); got.Type != "" {
			t.Fatalf("want no condition before a kill, got %+v", got)
		}
		c.kill(component.Workload, "1536Mi")
		c.after(59 * time.Minute)
		killed := c.condition(finding.CapacityAvailable)
		c.after(time.Minute)
		want := []any{finding.ComponentKilled, `{"` + component.Name + `":{"resources":{"limits":{"memory":"3Gi"}}}}`, finding.EnoughCapacity}
		if diff := cmp.Diff(want, []any{killed.Reason, firstPatch(killed), c.condition(finding.CapacityAvailable).Reason}); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}

func TestAdviceForBacklogFollowsThePod(t *testing.T) {
	collection := v1alpha1.CollectionReference{ID: collectionID, Name: "books"}
	for name, tc := range map[string]struct {
		profile, cpu, killed string
		want                 string
	}{
		"Killed":      {"Production", "", "compaction-service", `{"compactionService":{"resources":{"limits":{"memory":"8Gi"}}}}`},
		"OtherKilled": {"Production", "", "query-service", `{"compactionService":{"resources":{"requests":{"cpu":"1"}}}}`},
		"Throttled":   {"Chart", "", "", `{"compactionService":{"resources":{"limits":{"cpu":"2"}}}}`},
		"NoLimit":     {"Production", "20m", "", `{"compactionService":{"resources":{"requests":{"cpu":"1"}}}}`},
		"Enough":      {"Production", "1", "", "Slow down the import, or pause it. The backlog then shrinks by itself."},
	} {
		t.Run(name, func(t *testing.T) {
			c := running(t, "93652ec")
			c.spec()["profile"] = tc.profile
			if tc.cpu != "" {
				c.spec()[chart.CompactionService] = map[string]any{"resources": map[string]any{"requests": map[string]any{"cpu": tc.cpu}}}
			}
			c.converge()
			if tc.killed != "" {
				c.kill(tc.killed, "4Gi")
			}
			c.checks.Catalog = &distributed.Catalog{Backlogs: []distributed.CollectionBacklog{{CollectionReference: collection, Writes: 37_500}}}
			c.pass()
			got := c.condition(finding.Indexing)
			if diff := cmp.Diff([]any{finding.BacklogLarge, tc.want}, []any{got.Reason, firstPatch(got)}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if !strings.Contains(got.Message, "at least 35,000 in books") {
				t.Errorf("want the backlog in %q", got.Message)
			}
		})
	}
}
