package distributed_test

import (
	"encoding/json"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/wire"
)

// order of the workloads by tier.
func order() [][]string {
	return [][]string{
		{workloadRole(chart.SysDB)},
		{workloadRole(chart.LogService), workloadRole(chart.WorkQueue)},
		{workloadRole(chart.QueryService), workloadRole(chart.CompactionService), workloadRole(chart.GarbageCollector), workloadRole(chart.FnConsumer)},
		{workloadRole(chart.Frontend)},
	}
}

// ready says that a workload runs its template on all replicas.
func (c *cluster) ready(role string) bool {
	object := c.Resource(role)
	if object == nil {
		return false
	}
	status, _ := object.Object["status"].(map[string]any)
	generation, _ := json.Marshal(status["observedGeneration"])
	current, _ := json.Marshal(object.GetGeneration())
	return string(generation) == string(current) && status["readyReplicas"] == status["replicas"]
}

// Random changes, slow workloads, failing checks and interrupted reconciliations never break the order of the tiers,
// and delete nothing that runs.
func TestTiersKeepTheirOrder(t *testing.T) {
	skip.Below(t, level.Merge)
	rapid.Check(t, func(rt *rapid.T) {
		c := newCluster(t, rapid.SampledFrom([]string{"93652ec", "52ce844"}).Draw(rt, "version"))
		seen := map[string]bool{}
		for range rapid.IntRange(3, 12).Draw(rt, "passes") {
			c.Lost = nil
			switch rapid.IntRange(0, 10).Draw(rt, "action") {
			case 0:
				c.spec()["version"] = rapid.SampledFrom([]string{"93652ec", "52ce844", "0123456"}).Draw(rt, "version")
			case 1:
				c.spec()["postgres"].(map[string]any)["database"] = rapid.SampledFrom([]string{"sysdb", "other"}).Draw(rt, "database")
			case 2:
				c.spec()["queryService"] = map[string]any{"replicas": rapid.IntRange(1, 4).Draw(rt, "replicas")}
			case 3:
				c.secret("pg", map[string]string{"username": "chroma", "password": rapid.SampledFrom([]string{"a", "b", "c d"}).Draw(rt, "password")})
			case 4:
				result := finding.Finding{Reason: finding.CheckPassed}
				if rapid.Bool().Draw(rt, "fails") {
					result = finding.Finding{Reason: finding.Timeout}
				}
				c.checks.ObjectStorage = result
			case 5:
				c.Now = c.Now.Add(time.Duration(rapid.IntRange(1, 300).Draw(rt, "seconds")) * time.Second)
			case 6:
				seed := rapid.Uint32().Draw(rt, "seed")
				c.Lost = func(role string) bool { return crc32.Update(seed, crc32.IEEETable, []byte(role))%2 == 0 }
			default:
				roles := slices.Sorted(maps.Keys(c.Resources()))
				if len(roles) > 0 {
					c.settleOne(rapid.SampledFrom(roles).Draw(rt, "role"))
				}
			}
			c.checkedPass(rt, seen)
		}
		c.Lost = nil
		c.spec()["version"] = "52ce844"
		c.secret("pg", map[string]string{"username": "chroma", "password": "a"})
		c.checks.ObjectStorage = finding.Finding{Reason: finding.CheckPassed}
		for range 20 {
			c.settle()
			if c.checkedPass(rt, seen); c.Last.Ready && len(c.Resources()) == 67 {
				break
			}
			// A user runs the command of the condition.
			switch c.condition(finding.UpgradeBlocked).Reason {
			case finding.Downgrade: // Both versions have migrated the database, this one first.
				c.annotate(v1alpha1.AnnotationAllowDowngrade, v1alpha1.AnnotationTrue)
			case finding.DataChange:
				c.allowDataChange()
			}
		}
		others := slices.DeleteFunc(roles(c), func(role string) bool { return strings.HasPrefix(role, "poddisruptionbudget-") })
		if !c.Last.Ready || len(others) != objectsOfNewest-2 { // The budgets depend on the replicas.
			rt.Errorf("without failures the system settles: %d objects, %+v", len(c.Resources()), c.Last.Conditions)
		}
	})
}

func (c *cluster) settleOne(role string) {
	held := c.held
	c.held = map[string]bool{}
	for other := range c.Resources() {
		c.held[other] = other != role
	}
	c.settle()
	c.held = held
}

// checkedPass holds the invariants over one reconciliation.
func (c *cluster) checkedPass(rt *rapid.T, seen map[string]bool) {
	ready, before := map[string]bool{}, map[string]string{}
	for _, tier := range order() {
		for _, role := range tier {
			ready[role] = c.ready(role)
			before[role] = c.template(role)
		}
	}
	c.pass()
	for i, tier := range order() {
		for _, role := range tier {
			if seen[role] && !c.has(role) {
				rt.Fatalf("%s was dropped", role)
			}
			seen[role] = seen[role] || c.has(role)
			if c.template(role) == before[role] || i == 0 {
				continue
			}
			for _, earlier := range order()[i-1] {
				if !ready[earlier] {
					rt.Fatalf("%s was changed while %s was not ready", role, earlier)
				}
			}
		}
	}
	raw, err := json.Marshal(c.Last)
	if err != nil {
		rt.Fatal(err)
	}
	for _, secret := range []string{"s3cret", "c d", "a/b+c", "AKIA"} {
		if strings.Contains(string(raw), `"`+secret) || strings.Contains(string(raw), secret+`"`) {
			rt.Fatalf("a credential is in the answer")
		}
	}
}

// template of a workload as text, without the time of a repair.
func (c *cluster) template(role string) string {
	if !c.has(role) {
		return ""
	}
	spec := c.Resource(role).Object["spec"].(map[string]any)
	template := wire.Object(spec["template"])
	if metadata, ok := template["metadata"].(map[string]any); ok {
		if annotations, ok := metadata["annotations"].(map[string]any); ok {
			delete(annotations, "chroma.chromadotnet.org/restarted-at")
		}
	}
	raw, _ := json.Marshal(template)
	return string(raw)
}
