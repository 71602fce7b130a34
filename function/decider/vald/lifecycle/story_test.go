package lifecycle

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// ofPhases leaves out the conditions about Pods and saves, which have their own tests.
func ofPhases(answer reconcile.Result) []reconcile.Condition {
	return slices.DeleteFunc(slices.Clone(answer.Conditions), func(c reconcile.Condition) bool {
		return c.Type == finding.ServerReady || c.Type == finding.VectorsSaved
	})
}

// short form of an answer's conditions: Type=Status/Reason.
func short(answer reconcile.Result) string {
	var out []string
	for _, c := range ofPhases(answer) {
		out = append(out, fmt.Sprintf("%s=%s/%s", c.Type, c.Status, c.Reason))
	}
	return strings.Join(out, " ")
}

const (
	provisioned = "WaitingClusterCreate=True/Succeeded"
	atRest      = provisioned + " WaitingCreateVrs=True/Succeeded Completed=True/Succeeded"
)

// TestCreationAndDeletion: ValdReleases are created, observed, and created again after a deletion.
func TestCreationAndDeletion(t *testing.T) {
	c := newCrossplane(object())

	answer := c.pass(t)
	if want := provisioned + " WaitingCreateVrs=Unknown/Progressing"; short(answer) != want || answer.Ready || len(keys(c.Created)) != 4 {
		t.Fatalf("first reconciliation: want %s and four ValdReleases, got %s and %v", want, short(answer), keys(c.Created))
	}
	if status := c.status(t); status.Phase != "WaitingCreateVrs" || *status.Progress != (valdv1.Progress{Total: 3, Completed: 1}) {
		t.Fatalf("first reconciliation: got phase %s, progress %+v", status.Phase, status.Progress)
	}
	answer = c.pass(t)
	if short(answer) != atRest || !answer.Ready || len(keys(c.Created)) != 0 {
		t.Fatalf("second reconciliation: want %s, got %s, created %v", atRest, short(answer), keys(c.Created))
	}
	if status := c.status(t); status.Phase != "Completed" || *status.Progress != (valdv1.Progress{Total: 3, Completed: 3}) {
		t.Fatalf("second reconciliation: got phase %s, progress %+v", status.Phase, status.Progress)
	}

	c.remove("ValdRelease/search-prod-green-a")
	answer = c.pass(t)
	want := provisioned + " WaitingCreateVrs=False/Failed Completed=Unknown/Progressing"
	if short(answer) != want || answer.Ready {
		t.Fatalf("the reconciliation that notices: want %s, got %s", want, short(answer))
	}
	if diff := cmp.Diff([]string{"ValdRelease/search-prod-green-a"}, keys(c.Created)); diff != "" {
		t.Fatalf("the reconciliation that notices: created: -want, +got:\n%s", diff)
	}
	if status := c.status(t); status.Phase != "WaitingCreateVrs" || *status.Progress != (valdv1.Progress{Total: 3, Completed: 1}) {
		t.Fatalf("the reconciliation that notices: got phase %s, progress %+v", status.Phase, status.Progress)
	}
	if message := answer.Conditions[1].Message; message != "failed: these were deleted and are created again: search-prod-green-a" {
		t.Fatalf("the reconciliation that notices: got %q", message)
	}
	if answer = c.pass(t); short(answer) != atRest || !answer.Ready {
		t.Fatalf("recovered: want %s, got %s", atRest, short(answer))
	}
}

// TestNewClusterIsProgressing and not failed: its ValdRelease was not deleted.
func TestNewClusterIsProgressing(t *testing.T) {
	c := newCrossplane(object())
	c.settle(t)
	c.edit(func(v *valdv1.ValdOperatorRelease) {
		v.Spec.Infrastructure[0].Clusters = append(v.Spec.Infrastructure[0].Clusters, valdv1.Cluster{ID: "id", Name: "green-c"})
	})
	answer := c.pass(t)
	if want := provisioned + " WaitingCreateVrs=Unknown/Progressing Completed=Unknown/Progressing"; short(answer) != want {
		t.Errorf("want %s, got %s", want, short(answer))
	}
	if answer = c.pass(t); short(answer) != atRest {
		t.Errorf("want %s, got %s", atRest, short(answer))
	}
}

// TestFailureKeepsValdReleases: nothing is written or deleted until the cause is fixed. Then the spec takes effect.
func TestFailureKeepsValdReleases(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		reason string
		change func(*crossplane)
		// want is the condition that says so.
		want string
	}{
		"NoID": {"One new cluster without an id holds back all.", edited(func(v *valdv1.ValdOperatorRelease) {
			v.Spec.Infrastructure[2].Clusters[0] = valdv1.Cluster{Name: "new"}
		}), "WaitingClusterCreate=Unknown/Pending"},
		"NoName": {
			"A missing name is pending like a missing id.",
			edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[2].Clusters[0].Name = "" }), "WaitingClusterCreate=Unknown/Pending",
		},
		"NothingActive": {"Pending, because a user can activate one later.", edited(func(v *valdv1.ValdOperatorRelease) {
			v.Spec.Infrastructure[0].Active, v.Spec.Infrastructure[2].Active = false, false
		}), "WaitingClusterCreate=Unknown/Pending"},
		"Nothing": {
			"Failed, since nothing will fill it in.", edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure = nil }), "WaitingClusterCreate=False/Failed",
		},
		"NoClusters": {"Failed.", edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters = nil }), "WaitingClusterCreate=False/Failed"},
		"Inactive": {
			"The build looks at inactive entries too.",
			edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[1].Clusters = nil }), "WaitingCreateVrs=False/Failed",
		},
		"TooLongName": {"The build refuses it.", edited(func(v *valdv1.ValdOperatorRelease) {
			v.Spec.Infrastructure[0].Clusters[0].Name = strings.Repeat("a", 60)
		}), "WaitingCreateVrs=False/Failed"},
		"Config": {
			"A configuration that cannot be read.",
			func(c *crossplane) { c.Settings.Vald.Config = map[string]any{"operator": map[string]any{"x": 1}} }, "WaitingCreateVrs=False/Failed",
		},
		"Template": {
			"A template that cannot be read.", func(c *crossplane) { c.Settings.Vald.DefaultTemplate = map[string]any{"spec": 1} }, "WaitingCreateVrs=False/Failed",
		},
		"TemplateFile": {
			"A template that cannot be read.", func(c *crossplane) { c.Settings.Vald.DefaultTemplateFile = []byte("{") }, "WaitingCreateVrs=False/Failed",
		},
		"NoConfigMap": {"A template that is not there.", func(c *crossplane) { c.Settings.Vald.DefaultTemplateFrom.Name = "gone" }, "WaitingCreateVrs=False/Failed"},
		"NoGeneralNode": {
			"Matching finds no node.", func(c *crossplane) { c.Settings.Vald.Environment.RequireNodePoolMatch = "true" }, "WaitingCreateVrs=False/Failed",
		},
		"ProviderConfig": {"An id that names no ProviderConfig.", func(c *crossplane) {
			c.Settings.Vald.DeliverObjects, c.Settings.Vald.ProviderConfigName = true, "{nothing}"
		}, "WaitingCreateVrs=False/Failed"},
		"NobodysOverlay": {"An overlay of a wrong type.", edited(func(v *valdv1.ValdOperatorRelease) {
			v.Spec.VectorEngine.Vald.Overlay = overlay(`{"spec":{"agent":1}}`)
		}), "WaitingCreateVrs=False/Failed"},
		"OverlayNoObject": {
			"An overlay of a wrong root.", edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.VectorEngine.Vald.Overlay = overlay(`[]`) }),
			"WaitingCreateVrs=False/Failed",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCrossplane(object())
			c.settle(t)
			before := c.snapshotOfObjects()
			good, settings := c.XR.DeepCopy(), c.Settings.Vald

			tc.change(c)
			// Beside what makes it wait, a change that would change every ValdRelease.
			c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.VectorEngine.Vald.Indexer.Concurrency = 3 })
			answer := c.settle(t)
			if !strings.Contains(short(answer), tc.want) || answer.Ready || len(ofPhases(answer)) != 3 {
				t.Errorf("\n%s\nwant %s among three conditions, not ready; got %s", tc.reason, tc.want, short(answer))
			}
			if diff := cmp.Diff(before, c.snapshotOfObjects()); diff != "" {
				t.Errorf("\n%s\nobjects: -before, +after:\n%s", tc.reason, diff)
			}

			c.Settings.Vald = settings
			c.XR.Object["spec"] = good.Object["spec"]
			c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.VectorEngine.Vald.Indexer.Concurrency = 4 })
			if answer = c.settle(t); short(answer) != atRest || !answer.Ready {
				t.Errorf("\n%s\nafterwards: want %s, got %s", tc.reason, atRest, short(answer))
			}
			for _, object := range c.Objects {
				if object.GetKind() == "ValdRelease" && !strings.Contains(fmt.Sprint(object.Object), "concurrency:4") {
					t.Errorf("\n%s\nafterwards: %s is not changed", tc.reason, object.GetName())
				}
			}
		})
	}
}

// TestDeletedValdReleaseIsCreatedAgain after the Helm operator has uninstalled it.
func TestDeletedValdReleaseIsCreatedAgain(t *testing.T) {
	c := newCrossplane(object())
	c.settle(t)
	const name = "ValdRelease/search-prod-green-a"
	c.Objects[name].SetFinalizers([]string{"helm.sdk.operatorframework.io/uninstall-release"})
	c.remove(name)
	for range 3 {
		answer := c.pass(t)
		if _, ok := c.Refs["valdrelease-green-a"]; ok {
			t.Fatalf("it is composed while it is being deleted")
		}
		if want := provisioned + " WaitingCreateVrs=False/Failed Completed=Unknown/Progressing"; short(answer) != want || answer.TTL != ttlDeleting {
			t.Fatalf("want %s and to reconcile again soon, got %s after %s", want, short(answer), answer.TTL)
		}
	}
	delete(c.Objects, name)
	if answer := c.settle(t); short(answer) != atRest || c.Objects[name] == nil {
		t.Errorf("want %s and the release, got %s", atRest, short(answer))
	}
}

// TestMissingIDKeepsLast: a user applies a manifest without the ids that another system wrote. Updates continue.
func TestMissingIDKeepsLast(t *testing.T) {
	c := newCrossplane(object())
	c.settle(t)
	c.edit(func(v *valdv1.ValdOperatorRelease) {
		for _, entry := range v.Spec.Infrastructure {
			entry.Clusters[0].ID = ""
		}
		v.Spec.VectorEngine.Vald.Indexer.Concurrency = 99
	})
	answer := c.settle(t)
	const want = "Waiting for Cluster Creation. " +
		"These clusters have no id in the spec, so the function uses their last ids: green-a (id-green-a), blue-a (id-blue-a)"
	if short(answer) != atRest || answer.Conditions[0].Message != want {
		t.Errorf("want %s, %q\ngot  %s, %q", atRest, want, short(answer), answer.Conditions[0].Message)
	}
	if spec := fmt.Sprint(c.Objects["ValdRelease/search-prod-green-a"].Object["spec"]); !strings.Contains(spec, "concurrency:99") {
		t.Errorf("the ValdRelease does not follow the object: %s", spec)
	}
	if got := c.status(t).Clusters[0].ID; got != "id-green-a" {
		t.Errorf("want the last id in the status, got %q", got)
	}
}

// TestForeignReasonsAreReplaced: Crossplane sets the reason FatalError when it cannot reconcile.
func TestForeignReasonsAreReplaced(t *testing.T) {
	c := newCrossplane(object())
	c.settle(t)
	for _, item := range c.XR.Object["status"].(map[string]any)["conditions"].([]any) {
		condition := item.(map[string]any)
		condition["status"], condition["reason"], condition["message"] = "Unknown", "FatalError", "A fatal error occurred"
	}
	c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].Name = "" })
	answer := c.pass(t)
	if want := "WaitingClusterCreate=Unknown/Pending WaitingCreateVrs=Unknown/Progressing Completed=Unknown/Progressing"; short(answer) != want {
		t.Errorf("want %s, got %s", want, short(answer))
	}
}

func TestEventsForTransitions(t *testing.T) {
	c := newCrossplane(object())
	c.Settings.Vald.Config = map[string]any{"version": "v0", "operator": map[string]any{"controller": map[string]any{}}}
	events := func(answer reconcile.Result) (out []finding.Reason) {
		for _, event := range answer.Events {
			out = append(out, event.Reason)
		}
		return out
	}
	steps := []struct {
		name   string
		change func(*crossplane)
		want   []finding.Reason
	}{
		{"first", func(*crossplane) {}, []finding.Reason{finding.ConfigWithoutMeaning}},
		{"complete", func(*crossplane) {}, []finding.Reason{finding.Succeeded}},
		{"at rest", func(*crossplane) {}, nil},
		{"deleted", func(c *crossplane) { c.remove("ValdRelease/search-prod-green-a") }, []finding.Reason{finding.Failed}},
		{"recovered", func(*crossplane) {}, []finding.Reason{finding.Succeeded}},
		{"emptied", edited(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure = nil }), []finding.Reason{finding.Failed}},
		{"still empty", func(*crossplane) {}, nil},
	}
	for _, step := range steps {
		step.change(c)
		if diff := cmp.Diff(step.want, events(c.pass(t))); diff != "" {
			t.Errorf("%s: events: -want, +got:\n%s", step.name, diff)
		}
	}
}
