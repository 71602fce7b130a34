package distributed_test

import (
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// converge returns the components whose Pod templates change on the way, in the order of their tiers.
func (c *cluster) converge() (restarted []string) {
	template := func(name string) string {
		of, _, _ := unstructured.NestedMap(c.Resource(workloadRole(name)).Object, "spec", "template")
		return protocol.Fingerprint(of)
	}
	components, before := distributed.Versions()[0].Components, map[string]string{}
	for _, component := range components {
		before[component.Name] = template(component.Name)
	}
	for range 12 {
		earlier := c.copyFor(c.t)
		c.pass()
		for _, component := range components {
			if template(component.Name) != before[component.Name] && !slices.Contains(restarted, component.Name) {
				restarted = append(restarted, component.Name)
			}
		}
		c.settle()
		if reflect.DeepEqual([]any{earlier.XR, earlier.Refs, earlier.Objects}, []any{c.XR, c.Refs, c.Objects}) {
			break // The clock stands still, so each further reconciliation would get the same request.
		}
	}
	return restarted
}

func TestWhatChangesRestart(t *testing.T) {
	skip.Below(t, level.Merge)
	all := []string{
		chart.SysDB, chart.LogService, chart.WorkQueue, chart.QueryService, chart.CompactionService, chart.GarbageCollector, chart.FnConsumer,
		chart.Frontend,
	}
	frontend := []string{chart.Frontend}
	set := func(value any, path ...string) func(*cluster) {
		return func(c *cluster) {
			if err := unstructured.SetNestedField(c.XR.Object, value, path...); err != nil {
				t.Fatal(err)
			}
		}
	}
	ofChart, tokens := set("Chart", "spec", "distributed", "profile"), set("tokens", "spec", "access", "tokensSecret", "name")
	withGateway, restart := set(map[string]any{}, "spec", "gateway"), set("1", "metadata", "annotations", v1alpha1.AnnotationRestart)
	allowFrom := set([]any{map[string]any{"podSelector": map[string]any{}}}, "spec", "access", "allowFrom")
	const policy = "networkpolicy-chroma-components"
	protections := []string{v1alpha1.RoleNetworkPolicy, policy, "poddisruptionbudget-compaction-service", "poddisruptionbudget-query-service"}
	ofGateway := []string{v1alpha1.RoleGateway, v1alpha1.RoleGatewayBudget, v1alpha1.RoleServerService}
	const binding = "-service-memberlist-readerwriter-binding"
	ofDefault := []string{
		"rolebinding-compaction" + binding, "rolebinding-garbage-collection" + binding, "rolebinding-query" + binding,
	}
	type effect struct{ Restarted, Added, Deleted []string }
	for name, tc := range map[string]struct {
		before, change func(*cluster)
		want           effect
	}{
		"Chart":            {nil, ofChart, effect{Restarted: all, Added: ofDefault, Deleted: protections}},
		"ChartRemoved":     {ofChart, func(c *cluster) { delete(c.spec(), "profile") }, effect{Restarted: all, Added: protections, Deleted: ofDefault}},
		"RequestLimit":     {nil, set(int64(500), "spec", "distributed", "frontend", "maxConcurrentRequests"), effect{Restarted: frontend}},
		"Access":           {nil, tokens, effect{Restarted: frontend, Deleted: []string{v1alpha1.RoleNetworkPolicy}}},
		"AccessWithChart":  {ofChart, tokens, effect{Restarted: frontend, Added: []string{policy}, Deleted: ofDefault}},
		"AllowFrom":        {tokens, allowFrom, effect{Added: []string{v1alpha1.RoleNetworkPolicy}}},
		"NewAgent":         {tokens, func(c *cluster) { c.Settings.Agent.Image = "agent:2" }, effect{}},
		"AgentDisabled":    {tokens, func(c *cluster) { c.Settings.Agent.Disabled = true }, effect{}},
		"Gateway":          {nil, withGateway, effect{Added: ofGateway}},
		"GatewayWithChart": {ofChart, withGateway, effect{Restarted: frontend, Added: ofGateway}},
		"Account":          {nil, set("cloud", "spec", "serviceAccountName"), effect{Restarted: all[:7]}},
		"Label":            {nil, set("b", "spec", "podMetadata", "labels", "a"), effect{Restarted: all}},
		"EmptyMetadata":    {nil, set(map[string]any{}, "spec", "podMetadata"), effect{}},
		"Restart":          {nil, restart, effect{Restarted: all}},
		"RestartPruned":    {restart, set(map[string]any{}, "metadata", "annotations"), effect{}},
	} {
		t.Run(name, func(t *testing.T) {
			c := running(t, "93652ec")
			c.Settings.Agent.Image = "agent:1"
			c.secret("tokens", map[string]string{"admin": "token"})
			c.annotate(v1alpha1.AnnotationRestart, "0") // It gives the frontends their proxy.
			if c.converge(); tc.before != nil {
				tc.before(c)
				c.converge()
			}
			before := slices.Sorted(maps.Keys(c.Resources()))
			tc.change(c)
			got := effect{Restarted: c.converge()}
			for _, role := range slices.Sorted(maps.Keys(c.Resources())) {
				if !slices.Contains(before, role) {
					got.Added = append(got.Added, role)
				}
			}
			if deleted := slices.DeleteFunc(before, c.has); len(deleted) > 0 {
				got.Deleted = deleted
			}
			if diff := cmp.Diff(tc.want, got); diff != "" || !c.Last.Ready {
				t.Errorf("Ready=%t, -want, +got:\n%s", c.Last.Ready, diff)
			}
		})
	}
}

func TestClientsFollowGateway(t *testing.T) {
	skip.Below(t, level.Merge)
	c := running(t, "93652ec")
	c.Settings.Agent.Image = "agent:1"
	spec := c.XR.Object["spec"].(map[string]any)
	wantSelector := func(when string, want map[string]string) {
		t.Helper()
		c.converge()
		got, _, _ := unstructured.NestedStringMap(c.Resource(distributed.ServiceRole).Object, "spec", "selector")
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("selector %s: -want, +got:\n%s", when, diff)
		}
	}
	direct := map[string]string{chart.LabelApp: chart.FrontendWorkload}
	spec["gateway"], c.held[v1alpha1.RoleGateway] = map[string]any{}, true
	wantSelector("while the gateway starts", direct)
	delete(c.held, v1alpha1.RoleGateway)
	wantSelector("with the gateway", gateway.Selector("demo"))
	for _, unready := range []bool{true, false} {
		for _, role := range []string{v1alpha1.RoleGateway, workloadRole(chart.Frontend)} {
			c.held[role] = unready
			delete(c.Resource(role).Object, "status")
		}
		wantSelector("with new Pods of the gateway", gateway.Selector("demo"))
		service := c.Resource(distributed.ServiceRole).Object
		if got, _, _ := unstructured.NestedBool(service, "spec", "publishNotReadyAddresses"); got != unready {
			t.Errorf("want publishNotReadyAddresses %t, got %t", unready, got)
		}
	}
	c.spec()["version"] = "abcdef0"
	wantSelector("with a refused spec", gateway.Selector("demo"))
	c.spec()["version"] = "93652ec"
	delete(spec, "gateway")
	wantSelector("without the gateway", direct)
	if c.has(v1alpha1.RoleGateway) {
		t.Error("the Deployment of the gateway stays")
	}
}

func TestAccessWithoutAgentStartsNothing(t *testing.T) {
	c := newCluster(t, "93652ec")
	c.XR.Object["spec"].(map[string]any)["access"] = map[string]any{"tokensSecret": map[string]any{"name": "tokens"}}
	c.pass()
	if got := c.condition(finding.ServerReady).Reason; got != finding.AccessNeedsAgent || len(c.Resources()) > 0 {
		t.Errorf("want AccessNeedsAgent and no objects, got %s and %d", got, len(c.Resources()))
	}
}

func TestLogWaitsForLeaseOfSysdb(t *testing.T) {
	c := running(t, "93652ec")
	c.annotate(v1alpha1.AnnotationRestart, "1")
	c.pass()
	c.settle()
	progressed := []any{map[string]any{"type": "Progressing", "status": "True", "lastUpdateTime": c.Now.Format(time.RFC3339)}}
	if err := unstructured.SetNestedSlice(c.Resource(workloadRole(chart.SysDB)).Object, progressed, "status", "conditions"); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, wait := range []time.Duration{0, 19 * time.Second, time.Second} {
		c.after(wait)
		log := c.Resource(workloadRole(chart.LogService)).Object
		restart, _, _ := unstructured.NestedString(log, "spec", "template", "metadata", "annotations", v1alpha1.AnnotationRestart)
		got = append(got, restart)
	}
	if diff := cmp.Diff([]string{"", "", "1"}, got); diff != "" {
		t.Errorf("the restart of the log after 0, 19 and 20 s: -want, +got:\n%s", diff)
	}
}
