package cluster

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/test/support/permission"
)

const valdRole = "function-chroma:edit-vald"

// rolesOf an installation by name.
func rolesOf(t *testing.T, with Parameters) map[string]rbacv1.ClusterRole {
	t.Helper()
	roles := map[string]rbacv1.ClusterRole{}
	for _, object := range objectsOf(t, with) {
		if object.GetKind() != "ClusterRole" {
			continue
		}
		var role rbacv1.ClusterRole
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &role); err != nil {
			t.Fatal(err)
		}
		roles[role.Name] = role
	}
	return roles
}

func TestRolesAggregateOnlyOnRequest(t *testing.T) {
	for name, tc := range map[string]struct {
		with Parameters
		want map[string]string
	}{
		"Default":    {want: map[string]string{}},
		"Aggregated": {with: Parameters{AggregateRoles: true}, want: map[string]string{"function-chroma:view": "view", EditRole: "edit"}},
	} {
		t.Run(name, func(t *testing.T) {
			got := map[string]string{}
			for name, role := range rolesOf(t, tc.with) {
				for label, value := range role.Labels {
					if into, is := strings.CutPrefix(label, rbacv1.GroupName+"/aggregate-to-"); is && value == "true" {
						got[name] += into
					}
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestOtherClustersGetTheSameDiscovererRole(t *testing.T) {
	delivered := reconcile.Convert[rbacv1.ClusterRole](values.NarrowRole())
	if diff := cmp.Diff(rolesOf(t, Parameters{})[delivered.Name].Rules, delivered.Rules); diff != "" {
		t.Errorf("-installed, +delivered:\n%s", diff)
	}
}

func TestUsersWriteOnlyOurKinds(t *testing.T) {
	roles := rolesOf(t, Parameters{})
	for name, want := range map[string][]string{
		"function-chroma:view": nil,
		ClusterViewRole:        nil,
		EditRole:               {"chromas", "memberlists"},
		valdRole:               {"valdoperatorreleases"},
	} {
		var got []string
		for _, rule := range roles[name].Rules {
			if slices.ContainsFunc(rule.Verbs, func(verb string) bool { return !slices.Contains([]string{"get", "list", "watch"}, verb) }) {
				got = append(got, rule.Resources...)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" || len(roles[name].Rules) == 0 {
			t.Errorf("%s has %d rules, and writes: -want, +got:\n%s", name, len(roles[name].Rules), diff)
		}
	}
}

// TestRolesCoverThePlugin for the custom resources in a namespace, which Kubernetes' role admin lacks.
func TestRolesCoverThePlugin(t *testing.T) {
	granted, roles := permissions{}, rolesOf(t, Parameters{})
	granted.grant(slices.Concat(roles[EditRole].Rules, roles[valdRole].Rules)...)
	namespaced := []string{"chromas", "valdoperatorreleases", "valdreleases", "memberlists", "objects"}
	for _, command := range permission.Commands() {
		for _, rule := range command.Rules {
			if slices.Contains(namespaced, rule.Resource) && !slices.Contains(granted[rule.Group+"/"+rule.Resource], rule.Verb) {
				t.Errorf("%s must %s %s, which no role allows", command.Name, rule.Verb, rule.Resource)
			}
		}
	}
}
