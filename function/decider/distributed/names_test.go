package distributed_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func ownedBy(kind, name, uid string) []metav1.OwnerReference {
	controller := true
	apiVersion := v1alpha1.GroupVersion().String()
	if kind == "ReplicaSet" {
		apiVersion = "apps/v1"
	}
	return []metav1.OwnerReference{{APIVersion: apiVersion, Kind: kind, Name: name, UID: types.UID(uid), Controller: &controller}}
}

func TestOneChromaPerNamespace(t *testing.T) {
	cases := map[string]struct {
		reason string
		owners []metav1.OwnerReference
		labels map[string]string
		going  bool
		want   finding.Reason
		takes  bool
	}{
		"Taken":       {reason: "one distributed Chroma per namespace", owners: ownedBy("Chroma", "other", "2"), want: finding.DistributedNamespaceTaken},
		"TakenBehind": {reason: "the other one stands behind a claim", owners: ownedBy("XChroma", "other-x7", "2"), want: finding.DistributedNamespaceTaken},
		"Stranger":    {reason: "an account of another user is not taken over", want: finding.NameConflict},
		"Controlled":  {reason: "nor is one of another controller", owners: ownedBy("ReplicaSet", "a", "2"), want: finding.NameConflict},
		"Predecessor": {
			reason: "a Chroma of this name that is gone leaves its account to the garbage collector",
			owners: ownedBy("Chroma", "demo", "2"), want: finding.WaitingForPredecessor,
		},
		"Going": {
			reason: "an account that is being deleted is waited for",
			labels: map[string]string{v1alpha1.LabelChroma: "demo"}, going: true, want: finding.WaitingForPredecessor,
		},
		"Orphan": {
			reason: "what kubectl delete --cascade=orphan left behind is ours again",
			labels: map[string]string{v1alpha1.LabelChroma: "demo"}, want: finding.FoundationPending, takes: true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, "52ce844")
			account := c.add("v1", "ServiceAccount", "sysdb-serviceaccount", nil)
			account.SetOwnerReferences(tc.owners)
			account.SetLabels(tc.labels)
			if tc.going {
				now := metav1.NewTime(c.Now)
				account.SetDeletionTimestamp(&now)
			}
			c.pass()
			if got := c.condition(finding.ServerReady); got.Reason != tc.want {
				t.Errorf("\n%s\nServerReady: want %s, got %+v", tc.reason, tc.want, got)
			}
			if (len(c.Resources()) > 0) != tc.takes {
				t.Errorf("\n%s\ncomposed: %v", tc.reason, roles(c))
			}
		})
	}
}

func TestNameConflictCreatesNothing(t *testing.T) {
	cases := map[string]struct{ reason, apiVersion, kind, name string }{
		"Service":    {"server-side apply would take over the Service of another user", "v1", "Service", "sysdb"},
		"Deployment": {"a name is asked for before its tier is reached", "apps/v1", "Deployment", "rust-frontend-service"},
		"Object":     {"the Object of a MemberList has a name too", "kubernetes.m.crossplane.io/v1alpha1", "Object", "query-service-memberlist"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, "52ce844")
			c.add(tc.apiVersion, tc.kind, tc.name, nil)
			for range 4 {
				c.pass()
				c.settle()
			}
			got := c.condition(finding.ServerReady)
			if got.Reason != finding.NameConflict || got.Finding.Object != (finding.Object{Kind: tc.kind, Name: tc.name}) {
				t.Errorf("\n%s\nServerReady: got %+v", tc.reason, got)
			}
			if diff := cmp.Diff([]string{"serviceaccount-sysdb-serviceaccount"}, roles(c)); diff != "" {
				t.Errorf("\n%s\nnothing more is created: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// The advice for a taken namespace is to delete this Chroma, which would be wrong here.
func TestNameOfSingleNodeChroma(t *testing.T) {
	c := newCluster(t, "52ce844")
	c.add("v1", "ConfigMap", "query-service-config", nil).SetOwnerReferences(ownedBy("Chroma", "query-service", "2"))
	for range 4 {
		c.pass()
		c.settle()
	}
	if got := c.condition(finding.ServerReady); got.Reason != finding.NameConflict {
		t.Errorf("ServerReady: want %s, got %+v", finding.NameConflict, got)
	}
}

func TestNameConflictKeepsRunningSystem(t *testing.T) {
	c := running(t, "93652ec")
	c.add("rbac.authorization.k8s.io/v1", "Role", "fn-consumer-memberlist-reader", nil)
	before := generationsOf(c)
	c.spec()["version"] = "52ce844"
	c.pass()
	c.pass()
	if diff := cmp.Diff(before, generationsOf(c)); diff != "" {
		t.Errorf("-before, +after:\n%s", diff)
	}
	if got := c.condition(finding.UpgradeBlocked); got.Reason != finding.NameConflict || !c.Last.Ready {
		t.Errorf("it is told, and the system is ready: ready %t, %+v", c.Last.Ready, got)
	}
}

// MemberLists have no owner, so that an existing one is no conflict.
func TestExistingMemberListIsNotEmptied(t *testing.T) {
	c := newCluster(t, "52ce844")
	members := []any{map[string]any{"member_id": "query-service-0"}}
	c.add("chroma.cluster/v1", "MemberList", "query-service-memberlist", map[string]any{"spec": map[string]any{"members": members}})
	for range 4 { // ServiceAccount, Roles, RoleBindings, Job.
		c.pass()
	}
	if !c.has(job) {
		t.Errorf("the system is created, got %v", c.condition(finding.ServerReady))
	}
	object := c.Resource("memberlist-query-service-memberlist")
	if diff := cmp.Diff([]any{"Observe", "Create"}, object.Object["spec"].(map[string]any)["managementPolicies"]); diff != "" {
		t.Errorf("Update would empty the list, and Delete would hold the namespace: -want, +got:\n%s", diff)
	}
}

// While it is being deleted, the function leaves it out.
func TestDeletedObjectIsCreatedAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, role := range []string{
		workloadRole(chart.QueryService), "service-sysdb", "memberlist-query-service-memberlist", "serviceaccount-sysdb-serviceaccount",
	} {
		t.Run(role, func(t *testing.T) {
			c := running(t, "52ce844")
			now := metav1.NewTime(c.Now)
			c.Resource(role).SetDeletionTimestamp(&now)
			c.pass()
			if c.has(role) {
				t.Error("an intent that is kept would make it again the moment it is gone")
			}
			if len(c.Resources()) != 66 {
				t.Errorf("everything else stays, got %d objects", len(c.Resources()))
			}
			for range 4 {
				c.pass()
				c.settle()
			}
			if !c.has(role) || len(c.Resources()) != 67 || !c.Last.Ready {
				t.Errorf("it comes again: %d objects, ready %t, %+v", len(c.Resources()), c.Last.Ready, c.condition(finding.ServerReady))
			}
		})
	}
}

// Otherwise the provider looks at the list only every ten minutes.
func TestMissingMemberListChangesItsObject(t *testing.T) {
	c := running(t, "52ce844")
	role := "memberlist-query-service-memberlist"
	c.Resource(role).Object["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Synced", "status": "True"}}}
	delete(c.Objects, "MemberList/query-service-memberlist")
	again := func() string {
		c.pass()
		delete(c.Objects, "MemberList/query-service-memberlist")
		return c.Resource(role).GetAnnotations()["chroma.chromadotnet.org/reconcile-request"]
	}
	first := again()
	if first == "" {
		t.Fatal("the Object of a missing list is changed")
	}
	if second := again(); second != first {
		t.Errorf("but not in every reconciliation, which would never end: %s, then %s", first, second)
	}
	c.Now = c.Now.Add(11e9)
	if third := again(); third == first {
		t.Errorf("again after ten seconds")
	}
	if got := c.condition(finding.ServerReady); got.Reason != finding.MemberListPending {
		t.Errorf("ServerReady: got %+v", got)
	}
}

// The other Chroma does not create its ServiceAccount again while its spec is refused.
func TestNamespaceWithoutAccount(t *testing.T) {
	c := newCluster(t, "52ce844")
	c.add("v1", "ServiceAccount", "query-service-serviceaccount", nil).SetOwnerReferences(ownedBy("Chroma", "other", "2"))
	for range 3 {
		c.pass()
	}
	got := c.condition(finding.ServerReady)
	if got.Reason != finding.DistributedNamespaceTaken || got.Finding.Facts["owner"] != "other" || len(c.Resources()) > 0 {
		t.Errorf("it is waited for, got %v, %+v", roles(c), got)
	}
	delete(c.Objects, "ServiceAccount/query-service-serviceaccount")
	c.pass()
	if !c.has("serviceaccount-sysdb-serviceaccount") {
		t.Errorf("the namespace is free, got %+v", c.condition(finding.ServerReady))
	}
}
