package distributed_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const collectionID = "fb053487-7ba2-4a33-81c5-3339d662fd6e"

func TestReadyFollowsChecks(t *testing.T) {
	skip.Below(t, level.Merge)
	away := finding.Finding{Reason: finding.Unreachable}
	denied := finding.New(finding.HostNotAllowed, finding.Facts{"why": "a setting denies it"})
	postgresAway := func(c *cluster) { c.checks.Postgres = away }
	lasts := func(c *cluster) { c.Now = c.Now.Add(10 * time.Second) }
	functionRestarts := func(c *cluster) { c.checks = distributed.Checks{} }
	outdated := func(c *cluster) {
		c.checks.Catalog = &distributed.Catalog{Outdated: []string{collectionID}, Compared: true}
	}
	catalog := func(of distributed.Catalog) func(*cluster) { return func(c *cluster) { c.checks.Catalog = &of } }
	lost := catalog(distributed.Catalog{Lost: []string{collectionID}, Compared: true})
	for name, tc := range map[string]struct {
		steps []func(*cluster)
		want  finding.Reason
	}{
		"OneFailure":    {[]func(*cluster){postgresAway}, finding.ComponentsReady},
		"PostgresAway":  {[]func(*cluster){postgresAway, lasts}, finding.PostgresUnavailable},
		"StoreAway":     {[]func(*cluster){func(c *cluster) { c.checks.ObjectStorage = away }, lasts}, finding.ObjectStorageUnavailable},
		"Back":          {[]func(*cluster){postgresAway, lasts, func(c *cluster) { c.checks.Postgres.Reason = finding.CheckPassed }}, finding.ComponentsReady},
		"NoResult":      {[]func(*cluster){functionRestarts}, finding.ComponentsReady},
		"AwayNoResult":  {[]func(*cluster){postgresAway, lasts, functionRestarts}, finding.PostgresUnavailable},
		"Disabled":      {[]func(*cluster){postgresAway, lasts, func(c *cluster) { c.Settings.Checks.Disabled = true }}, finding.ComponentsReady},
		"HostDenied":    {[]func(*cluster){func(c *cluster) { c.checks.Postgres = denied }, lasts}, finding.ComponentsReady},
		"SecretDeleted": {[]func(*cluster){func(c *cluster) { delete(c.Objects, "Secret/pg") }, lasts}, finding.ComponentsReady},
		"NeverPassed": {[]func(*cluster){func(c *cluster) {
			unstructured.RemoveNestedField(c.XR.Object, "status", "passedChecks")
			postgresAway(c)
		}, lasts}, finding.ComponentsReady},
		"MistypedAddress": {[]func(*cluster){func(c *cluster) {
			c.spec()["postgres"].(map[string]any)["host"] = "other"
			postgresAway(c)
		}, lasts}, finding.ComponentsReady},
		"Restored":            {[]func(*cluster){outdated}, finding.PostgresOutdated},
		"RestoredNotCompared": {[]func(*cluster){outdated, catalog(distributed.Catalog{})}, finding.PostgresOutdated},
		"Emptied":             {[]func(*cluster){lost}, finding.BucketOutdated},
		"EmptiedNoResult":     {[]func(*cluster){lost, functionRestarts}, finding.BucketOutdated},
		"Refilled":            {[]func(*cluster){lost, catalog(distributed.Catalog{Compared: true})}, finding.ComponentsReady},
		"RestoredAgain":       {[]func(*cluster){outdated, catalog(distributed.Catalog{Compared: true})}, finding.ComponentsReady},
	} {
		t.Run(name, func(t *testing.T) {
			c := running(t, "93652ec")
			for _, step := range tc.steps {
				step(c)
				c.pass()
			}
			want := []any{tc.want, tc.want == finding.ComponentsReady}
			if diff := cmp.Diff(want, []any{c.condition(finding.ServerReady).Reason, c.Last.Ready}); diff != "" {
				t.Errorf("reason and Ready: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestCompactorsOfEarlierRelease: they keep running until the user restarts them, as the condition says.
func TestCompactorsOfEarlierRelease(t *testing.T) {
	skip.Below(t, level.Merge)
	c := running(t, "93652ec")
	compactor := c.Resource(workloadRole(chart.CompactionService))
	pod, _, _ := unstructured.NestedFieldNoCopy(compactor.Object, "spec", "template", "spec", "containers")
	delete(pod.([]any)[0].(map[string]any), "env")
	if err := unstructured.SetNestedField(compactor.Object, "earlier", "metadata", "annotations", chart.AnnotationRendering); err != nil {
		t.Fatal(err)
	}
	c.checks.Catalog = &distributed.Catalog{Stalled: []v1alpha1.CollectionReference{{ID: collectionID}}}
	c.converge()
	if got := c.condition(finding.Indexing); got.Reason != finding.IndexingAbandoned || !fixes(got, "kubectl chroma restart demo -n vectors") {
		t.Fatalf("want IndexingAbandoned with the command, got %+v", got)
	}
	c.annotate(v1alpha1.AnnotationRestart, "1")
	c.converge()
	if got := c.condition(finding.Indexing).Reason; got != finding.IndexingStalled {
		t.Errorf("want IndexingStalled after the restart, got %s", got)
	}
}

func TestCollectorRestartsOncePerIncident(t *testing.T) {
	c := running(t, "93652ec")
	garbage := &distributed.Catalog{HasGarbage: true}
	for i, step := range []struct {
		after     time.Duration
		postgres  finding.Reason
		catalog   *distributed.Catalog
		want      finding.Reason
		restarted string
	}{
		{0, finding.CheckPassed, garbage, finding.GarbageCollectionOverdue, ""},
		{179 * time.Second, finding.CheckPassed, garbage, finding.GarbageCollectionOverdue, ""},
		{time.Second, finding.CheckPassed, garbage, finding.GarbageCollectionOverdue, "2026-11-01T12:03:00Z"},
		{7 * time.Minute, finding.CheckPassed, garbage, finding.GarbageCollectionStalled, "2026-11-01T12:03:00Z"},
		{time.Minute, finding.Unreachable, garbage, finding.GarbageCollectionOverdue, "2026-11-01T12:03:00Z"},
		{time.Minute, finding.CheckPassed, garbage, finding.GarbageCollectionOverdue, "2026-11-01T12:03:00Z"},
		{3 * time.Minute, finding.CheckPassed, garbage, finding.GarbageCollectionOverdue, "2026-11-01T12:15:00Z"},
		{time.Minute, finding.CheckPassed, &distributed.Catalog{}, finding.GarbageCollectionWorks, "2026-11-01T12:15:00Z"},
	} {
		c.checks.Postgres.Reason, c.checks.Catalog = step.postgres, step.catalog
		c.after(step.after)
		c.settle()
		collector := c.Resource(workloadRole(chart.GarbageCollector)).Object
		restarted, _, _ := unstructured.NestedString(collector, "spec", "template", "metadata", "annotations", chart.AnnotationRestartedAt)
		if diff := cmp.Diff([]any{step.want, step.restarted}, []any{c.condition(finding.GarbageCollected).Reason, restarted}); diff != "" {
			t.Fatalf("step %d: -want, +got:\n%s", i, diff)
		}
	}
}
