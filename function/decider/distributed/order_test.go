package distributed_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestTiersStartInOrder(t *testing.T) {
	c := newCluster(t, "52ce844")
	tiers := [][]string{
		{"job-sysdb-migration-52ce844"},
		{workloadRole(chart.SysDB)},
		{workloadRole(chart.WorkQueue), "configmap-work-queue-service-config", workloadRole(chart.LogService), "configmap-rust-log-service-config"},
		{workloadRole(chart.QueryService), workloadRole(chart.CompactionService), workloadRole(chart.GarbageCollector),
			workloadRole(chart.FnConsumer)},
		{workloadRole(chart.Frontend), "configmap-rust-frontend-service-config"},
	}
	c.pass()
	if diff := cmp.Diff([]string{"serviceaccount-sysdb-serviceaccount"}, roles(c)); diff != "" {
		t.Fatalf("\nthe ServiceAccount that decides who has the namespace comes alone and first: -want, +got:\n%s", diff)
	}
	c.pass()
	if slices.ContainsFunc(roles(c), func(role string) bool { return strings.HasPrefix(role, "rolebinding-") }) || !c.has("role-pod-watcher") {
		t.Fatalf("the API server refuses a RoleBinding whose Role is not there: Roles come a reconciliation before, got %v", roles(c))
	}
	c.pass()
	if len(c.Resources()) != 51 {
		t.Errorf("the foundation has 51 objects (5 lists, 8 Roles, 23 bindings, 6 Services, 8 accounts, 1 policy), got %d: %v", len(c.Resources()), roles(c))
	}
	for i, tier := range tiers {
		c.pass()
		for _, role := range tier {
			if !c.has(role) {
				t.Fatalf("%s is not composed, although the tiers before are ready: %v", role, c.Last.Conditions[0])
			}
		}
		for _, later := range tiers[i+1:] {
			for _, role := range later {
				if c.has(role) {
					t.Fatalf("%s is composed before its tier", role)
				}
			}
		}
		if c.Last.Ready || c.Last.TTL != 3e9 {
			t.Errorf("while a tier rolls the system is not ready and looked at every 3 s, got ready %t and %s", c.Last.Ready, c.Last.TTL)
		}
		want := v1alpha1.PhaseCreating
		if i == 0 {
			want = v1alpha1.PhaseMigrating
		}
		if got := c.status().Phase; got != want {
			t.Errorf("phase at tier %d: want %s, got %s", i, want, got)
		}
		c.settle()
	}
	c.pass()
	status := c.status()
	if !c.Last.Ready || status.Phase != v1alpha1.PhaseReady || status.Version != "52ce844" ||
		status.Endpoint != "http://rust-frontend-service.vectors.svc:8000" || len(c.Resources()) != 67 {
		t.Errorf("all runs and is told so, got ready %t, %d objects, status %+v, %v", c.Last.Ready, len(c.Resources()), status, c.Last.Conditions)
	}
	if diff := cmp.Diff([]string{"52ce844"}, status.VersionHistory); diff != "" || status.MigratedVersion != "52ce844" {
		t.Errorf("migratedVersion %q, versionHistory: -want, +got:\n%s", status.MigratedVersion, diff)
	}
	component := func(name string, replicas int32, members bool) v1alpha1.ComponentStatus {
		out := v1alpha1.ComponentStatus{Name: name, Replicas: replicas, Ready: replicas}
		if members {
			out.Members = &replicas
		}
		return out
	}
	components := []v1alpha1.ComponentStatus{
		component("rust-frontend-service", 1, false), component("sysdb", 1, false), component("rust-log-service", 1, true),
		component("query-service", 2, true), component("compaction-service", 2, true), component("garbage-collector", 1, true),
		component("work-queue-service", 1, false), component("fn-consumer", 1, true),
	}
	if diff := cmp.Diff(components, status.Components); diff != "" {
		t.Errorf("components: -want, +got:\n%s", diff)
	}
}

func TestTiersUpdateInOrder(t *testing.T) {
	c := running(t, "93652ec")
	if len(c.Resources()) != 62 {
		t.Fatalf("version 93652ec has 62 objects, got %d", len(c.Resources()))
	}
	c.spec()["version"] = "52ce844"
	order := []string{chart.SysDB, chart.LogService, chart.QueryService, chart.Frontend}

	for range 3 { // The added MemberList and Roles, their RoleBindings, and the Job.
		c.pass()
	}
	if !c.has("job-sysdb-migration-52ce844") || !c.has("job-sysdb-migration-93652ec") {
		t.Fatalf("the Job of the earlier version stays until the new one is done: %v", roles(c))
	}
	if got := c.status().Phase; got != v1alpha1.PhaseMigrating {
		t.Errorf("phase: want Migrating, got %s", got)
	}
	for i, name := range order {
		c.settle()
		c.pass() // The tier's ConfigMaps.
		c.pass()
		for j, other := range order {
			want := "93652ec"
			if j <= i {
				want = "52ce844"
			}
			if got := c.commit(workloadRole(other)); got != want {
				t.Fatalf("at the tier of %s, %s runs %s instead of %s", name, other, got, want)
			}
		}
		if len(c.Resources()) < 62 {
			t.Fatalf("something was dropped: %v", roles(c))
		}
		if c.status().Phase != v1alpha1.PhaseUpdating || c.status().Version == "52ce844" {
			t.Errorf("at the tier of %s: phase %s, version %q", name, c.status().Phase, c.status().Version)
		}
	}
	if c.has("job-sysdb-migration-93652ec") {
		t.Errorf("the Job of the earlier version goes when the new one is done")
	}
	c.settle()
	c.pass()
	if diff := cmp.Diff([]string{"93652ec", "52ce844"}, c.status().VersionHistory); diff != "" || !c.Last.Ready {
		t.Errorf("ready %t, versionHistory: -want, +got:\n%s", c.Last.Ready, diff)
	}
}

func TestSettledSystemChangesNothing(t *testing.T) {
	c := running(t, "52ce844")
	before := c.Last
	generations := generationsOf(c)
	c.pass()
	if diff := cmp.Diff(before.Conditions, c.Last.Conditions); diff != "" {
		t.Errorf("conditions of a settled system stay: -before, +after:\n%s", diff)
	}
	if diff := cmp.Diff(generations, generationsOf(c)); diff != "" {
		t.Errorf("objects of a settled system stay: -before, +after:\n%s", diff)
	}
	if len(c.Last.Events) > 0 || c.Last.TTL != 30e9 {
		t.Errorf("a settled system has no events and is looked at every 30 s, got %v and %s", c.Last.Events, c.Last.TTL)
	}
}

func TestRefusedSpecChangesNothing(t *testing.T) {
	cases := map[string]struct {
		reason string
		change func(*cluster)
		want   finding.Reason
		status metav1.ConditionStatus
	}{
		"VersionNotKnown": {
			reason: "another version than the known ones changes nothing",
			change: func(c *cluster) { c.spec()["version"] = "0123456" },
			want:   finding.VersionNotKnown, status: metav1.ConditionTrue,
		},
		"ImageNotAllowed": {
			reason: "every image that imageRegistry yields must be allowed",
			change: func(c *cluster) { c.spec()["imageRegistry"] = "evil.example.com/chroma" },
			want:   finding.ImageNotAllowed, status: metav1.ConditionTrue,
		},
		"RequestAboveLimit": {
			reason: "the API server would refuse the object",
			change: func(c *cluster) {
				c.spec()["queryService"] = map[string]any{"resources": map[string]any{"requests": map[string]any{"memory": "64Gi"}}}
			},
			want: finding.RequestAboveLimit, status: metav1.ConditionTrue,
		},
		"InvalidSpec": {
			reason: "a host that a shell would act on",
			change: func(c *cluster) { c.spec()["postgres"].(map[string]any)["host"] = "a$(reboot)" },
			want:   finding.InvalidSpec, status: metav1.ConditionTrue,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for start, c := range map[string]*cluster{"running": running(t, "93652ec"), "new": newCluster(t, "93652ec")} {
				before := generationsOf(c)
				tc.change(c)
				c.pass()
				c.pass()
				got := c.condition(finding.UpgradeBlocked)
				if got.Reason != tc.want || got.Status != tc.status {
					t.Errorf("\n%s\n%s: want UpgradeBlocked %s %s, got %+v", tc.reason, start, tc.status, tc.want, got)
				}
				if diff := cmp.Diff(before, generationsOf(c)); diff != "" {
					t.Errorf("\n%s\n%s: nothing is created or changed: -before, +after:\n%s", tc.reason, start, diff)
				}
				if c.Last.Ready != (start == "running") {
					t.Errorf("\n%s\n%s: ready is %t", tc.reason, start, c.Last.Ready)
				}
			}
		})
	}
}

func TestConfigChangeRestartsItsReaders(t *testing.T) {
	c := running(t, "52ce844")
	before := generationsOf(c)
	c.spec()["objectStorage"].(map[string]any)["s3"].(map[string]any)["bucket"] = "other"
	c.allowDataChange()
	for range 10 {
		c.pass()
		c.settle()
	}
	after := generationsOf(c)
	for _, name := range []string{
		chart.SysDB, chart.LogService, chart.QueryService, chart.CompactionService, chart.GarbageCollector, chart.WorkQueue, chart.FnConsumer,
	} {
		if role := workloadRole(name); before[role] == after[role] {
			t.Errorf("%s reads the bucket and does not roll", name)
		}
	}
	if role := workloadRole(chart.Frontend); before[role] != after[role] {
		t.Errorf("the frontend has no bucket and rolls")
	}
}

func TestSecretChangeRestartsItsReaders(t *testing.T) {
	c := running(t, "52ce844")
	before := generationsOf(c)
	c.secret("pg", map[string]string{"username": "chroma", "password": "other", "comment": "not read"})
	for range 10 {
		c.pass()
		c.settle()
	}
	after := generationsOf(c)
	changed := []string{}
	for role, generation := range after {
		if before[role] != generation {
			changed = append(changed, role)
		}
	}
	if diff := cmp.Diff([]string{workloadRole(chart.SysDB)}, changed); diff != "" {
		t.Errorf("only the sysdb reads the credentials of Postgres, and the completed Job is frozen: -want, +got:\n%s", diff)
	}
	before = after
	delete(c.Objects, "Secret/pg")
	c.pass()
	if diff := cmp.Diff(before, generationsOf(c)); diff != "" {
		t.Errorf("a Secret that is gone rolls nothing: -before, +after:\n%s", diff)
	}
	if got := c.condition(finding.PostgresReady); got.Reason != finding.SecretNotFound || !c.Last.Ready {
		t.Errorf("it is told, and the system goes on running: got %+v, ready %t", got, c.Last.Ready)
	}
}

func roles(c *cluster) []string { return slices.Sorted(maps.Keys(c.Resources())) }

// generationsOf the objects by role: what changes and what stays.
func generationsOf(c *cluster) map[string]int64 {
	out := map[string]int64{}
	for role, object := range c.Resources() {
		out[role] = object.GetGeneration()
	}
	return out
}

// Crossplane applies objects in any order, and a Pod reads its config file only once.
func TestConfigMapIsUpdatedBeforePods(t *testing.T) {
	c := running(t, "52ce844")
	c.spec()["objectStorage"].(map[string]any)["s3"].(map[string]any)["bucket"] = "other"
	c.allowDataChange()
	c.pass() // The sysdb, which has flags instead.
	c.settle()
	config, set := "configmap-rust-log-service-config", workloadRole(chart.LogService)
	before := c.template(set)
	c.pass()
	data, _, _ := unstructured.NestedString(c.Resource(config).Object, "data", "config.yaml")
	if !strings.Contains(data, "other") || c.template(set) != before {
		t.Errorf("first the file, while no Pod starts")
	}
	c.pass()
	if c.template(set) == before {
		t.Errorf("then the Pods")
	}
}

func TestOpenCircuitBreakerShortensTTL(t *testing.T) {
	c := running(t, "52ce844")
	status := c.XR.Object["status"].(map[string]any)
	status["conditions"] = append(status["conditions"].([]any), map[string]any{
		"type": "Responsive", "status": "False", "reason": "WatchCircuitOpen", "lastTransitionTime": "2026-11-01T00:00:00Z",
	})
	c.pass()
	if c.Last.TTL != 10*time.Second {
		t.Errorf("the next reconciliation does not come by an event, got a time to live of %s", c.Last.TTL)
	}
}

// Other components do not find them.
func TestReadyPodsAreInMemberList(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Run("Update", func(t *testing.T) {
		c := running(t, "52ce844")
		c.spec()["logService"] = map[string]any{"resources": map[string]any{"limits": map[string]any{"memory": "2Gi"}}}
		c.spec()["queryService"] = map[string]any{"replicas": 3}
		c.pass() // The config file comes first.
		c.pass()
		c.settle()
		c.unlist("rust-log-service-memberlist")
		c.pass()
		c.pass()
		got := c.condition(finding.ServerReady)
		if got.Reason != finding.ComponentsStarting || !strings.Contains(got.Message, "MemberList rust-log-service-memberlist lacks a ready Pod") {
			t.Errorf("it says what is waited for, got %+v", got)
		}
		if got := c.replicas(workloadRole(chart.QueryService)); got != 2 || c.Last.TTL != 3*time.Second {
			t.Errorf("the workers wait for the log, got %d replicas, the next reconciliation in %s", got, c.Last.TTL)
		}
		c.listMembers()
		c.pass()
		if got := c.replicas(workloadRole(chart.QueryService)); got != 3 {
			t.Errorf("the list is complete, got %d replicas", got)
		}
	})
	for component, waits := range map[string]bool{
		chart.LogService: true, chart.QueryService: true, chart.CompactionService: true, chart.GarbageCollector: true,
		// Its Pods are ready without, and so is the work queue.
		chart.FnConsumer: false,
	} {
		for spec, version := range map[string]string{"OfAnAllowedSpec": "52ce844", "OfARefusedSpec": "0123456"} {
			t.Run(component+spec, func(t *testing.T) {
				c := running(t, "52ce844")
				c.spec()["version"] = version
				of, _ := distributed.Versions()[1].Component(component)
				c.unlist(of.MemberList)
				c.pass()
				if got := c.condition(finding.ServerReady); c.Last.Ready == waits || strings.Contains(got.Message, of.MemberList) != waits {
					t.Errorf("ready is %t, %+v", c.Last.Ready, got)
				}
				// The repair ends the wait, once.
				c.after(180 * time.Second)
				if got := c.condition(finding.Repaired); got.Reason != finding.SysdbLeaderLost {
					t.Fatalf("the sysdb is restarted, got %+v", got)
				}
				c.rollOut(c.Resource(workloadRole(chart.SysDB)))
				c.unlist(of.MemberList)
				c.after(180 * time.Second)
				if got := c.condition(finding.ServerReady); strings.HasSuffix(got.Message, "kubectl rollout restart deployment/sysdb -n vectors") != waits {
					t.Errorf("a restart that did not help is told, got %+v", got)
				}
				c.listMembers()
				if c.after(time.Second); !c.Last.Ready {
					t.Errorf("the list is complete, got %+v", c.condition(finding.ServerReady))
				}
			})
		}
	}
}

// unlist all members, as they are unknown to a sysdb that leads no more.
func (c *cluster) unlist(list string) {
	_ = unstructured.SetNestedSlice(c.Objects["MemberList/"+list].Object, []any{}, "spec", "members")
}

func TestImagesPinnedByWebhookGetReady(t *testing.T) {
	skip.Below(t, level.Merge)
	c := newCluster(t, "93652ec")
	c.Admit = func(object *unstructured.Unstructured) {
		path := []string{"spec", "template", "spec", "containers"}
		containers, found, _ := unstructured.NestedSlice(object.Object, path...)
		if !found || object.GetKind() == "Job" {
			return
		}
		ours := containers[0].(map[string]any)
		repository, tag, _ := strings.Cut(ours["image"].(string), ":")
		ours["image"] = repository + "@sha256:" + strings.Repeat(tag+"0", 8)
		mesh := map[string]any{"name": "mesh", "image": "mesh.example.com/proxy:1.2.3"}
		_ = unstructured.SetNestedSlice(object.Object, []any{mesh, ours}, path...)
	}
	for _, version := range []string{"93652ec", "52ce844"} {
		c.spec()["version"] = version
		for range 20 {
			if c.pass(); c.Last.Ready && c.status().Version == version {
				break
			}
			if c.status().Version == version {
				t.Errorf("version %s does not run on all", version)
			}
			c.settle()
		}
		if !c.Last.Ready || c.status().Version != version {
			t.Errorf("ready %t, version %q, %+v", c.Last.Ready, c.status().Version, c.condition(finding.ServerReady))
		}
	}
}

// Crossplane gives up if the questions of a reconciliation keep changing.
func TestQuestionsIgnoreReadinessDuringRollout(t *testing.T) {
	c := running(t, "52ce844")
	c.unready(workloadRole(chart.QueryService), "Pod/query-service-0")
	var asked [2][]string
	for i, isReady := range []bool{false, true} {
		c.pod("query-service-0", map[string]string{"app": "query-service"}, isReady).Object["spec"] = map[string]any{"nodeName": "a"}
		c.pass()
		asked[i] = slices.Sorted(maps.Keys(c.Last.Requirements))
	}
	if diff := cmp.Diff(asked[0], asked[1]); diff != "" || !slices.Contains(asked[0], "node-a") {
		t.Errorf("want the Node in %v: -unready, +ready:\n%s", asked[0], diff)
	}
}
