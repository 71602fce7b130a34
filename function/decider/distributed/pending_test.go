package distributed_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestNewSettingsWaitForRestart(t *testing.T) {
	c := running(t, "52ce844")
	managed(t, c, workloadRole(chart.LogService), otherRelease(t), nil)
	const config = "configmap-rust-log-service-config"
	current, earlier := c.Resource(config).Object["data"], map[string]any{"config.yaml": "earlier"}
	managed(t, c, config, func(intent *unstructured.Unstructured) { intent.Object["data"] = earlier }, nil)
	state := func() []any {
		restarted := len(c.converge())
		return []any{restarted, c.Last.Ready, c.condition(finding.RestartPending).Reason, c.Resource(config).Object["data"]}
	}
	if diff := cmp.Diff([]any{0, true, finding.SettingsOutdated, earlier}, state()); diff != "" {
		t.Errorf("after the upgrade: -want, +got:\n%s", diff)
	}
	got := c.condition(finding.RestartPending)
	if !strings.Contains(got.Message, ": rust-log-service.") || !fixes(got, "kubectl chroma restart demo -n vectors") {
		t.Errorf("want the component and the command, got %s", got.Message)
	}
	c.annotate(v1alpha1.AnnotationRestart, "1")
	if diff := cmp.Diff([]any{8, true, finding.SettingsCurrent, current}, state()); diff != "" {
		t.Errorf("after the restart: -want, +got:\n%s", diff)
	}
}

// Each step waits for the sysdb at first, while the other components still run as before.
func TestBindingsFollowAccounts(t *testing.T) {
	c := running(t, "52ce844")
	c.spec()["profile"] = "Chart"
	c.converge()
	delete(c.spec(), "profile")
	bound := func() string {
		accounts := sets.New[string]()
		for _, object := range c.Resources() {
			for _, subject := range *reconcile.Convert[[]rbacv1.Subject](object.Object["subjects"]) {
				accounts.Insert(subject.Name)
			}
		}
		return strings.Join(sets.List(accounts.Intersection(sets.New("default", "a", "b"))), " ")
	}
	got := []string{bound()}
	for _, account := range []string{"a", "b", ""} {
		c.XR.Object["spec"].(map[string]any)["serviceAccountName"] = account
		c.pass()
		c.pass() // The first one can wait for the NetworkPolicy.
		got = append(got, bound())
		c.converge()
		got = append(got, bound())
	}
	if diff := cmp.Diff([]string{"default", "a", "a", "a b", "b", "b", ""}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
