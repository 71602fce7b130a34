package lifecycle

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestRandomChanges of the spec, the settings and the objects, with slow providers and operators. No reconciliation deletes the last Vald
// that is deployed, changes an object of another owner, or removes a condition. At the end exactly the wanted resources exist.
func TestRandomChanges(t *testing.T) {
	skip.Below(t, level.All)
	rapid.Check(t, func(t *rapid.T) {
		c := newCrossplane(object())
		c.RefsRaiseGeneration = true
		foreign := map[string]map[string]any{}
		var before []finding.ConditionType
		var serving []string

		check := func(answer reconcile.Result) {
			now := conditionTypes(answer)[:len(ofPhases(answer))-strings.Count(short(answer), "SwitchPending")-strings.Count(short(answer), "UpgradeBlocked")]
			if len(now) < len(before) || !slices.Equal(before, now[:len(before)]) {
				t.Fatalf("a condition disappeared: before %v, now %v", before, now)
			}
			before = now
			running := c.running()
			if len(running) == 0 && len(keys(c.Deleted)) > 0 && len(serving) > 0 {
				t.Fatalf("%v were deleted, of %v that ran: %s", keys(c.Deleted), serving, short(answer))
			}
			serving = running
			for name, want := range foreign {
				if object := c.Objects[name]; object != nil && cmp.Diff(want, object.Object) != "" {
					t.Fatalf("%s is another user's and was touched", name)
				}
			}
			progress := c.XR.Object["status"].(map[string]any)["progress"].(map[string]any)
			if want := int64(strings.Count(short(answer), "=True/Succeeded")); progress["completed"] != want {
				t.Fatalf("progress says %v of %s", progress, short(answer))
			}
		}

		for range rapid.IntRange(1, 25).Draw(t, "steps") {
			entry := rapid.IntRange(0, 2).Draw(t, "entry")
			name := rapid.SampledFrom([]string{"green-a", "green-b", "blue-a", "blue-b", "standby-a", "new"}).Draw(t, "cluster")
			kind := rapid.SampledFrom([]string{"ValdRelease", "Object"}).Draw(t, "kind")
			at := kind + "/search-prod-" + name
			switch rapid.SampledFrom([]string{
				"pass", "id", "active", "remove", "add", "overlay", "delivery", "delete", "finalize", "foreign", "provide", "config", "operator", "confirm",
			}).Draw(t, "step") {
			case "operator":
				c.clusters.reports = map[bool][]any{true: newClusters().reports}[rapid.Bool().Draw(t, "running")]
			case "confirm":
				if condition := ofPhases(c.pass(t)); len(condition) > 3 {
					c.annotate(valdv1.AnnotationConfirmSwitch, idIn(condition[3].Message))
				}
			case "id":
				id := rapid.SampledFrom([]string{"", "id"}).Draw(t, "id")
				c.edit(func(v *valdv1.ValdOperatorRelease) {
					for i := range v.Spec.Infrastructure[entry].Clusters {
						v.Spec.Infrastructure[entry].Clusters[i].ID = id
					}
				})
			case "active":
				c.edit(func(v *valdv1.ValdOperatorRelease) {
					v.Spec.Infrastructure[entry].Active = !v.Spec.Infrastructure[entry].Active
				})
			case "remove":
				c.edit(func(v *valdv1.ValdOperatorRelease) {
					if clusters := v.Spec.Infrastructure[entry].Clusters; len(clusters) > 0 {
						v.Spec.Infrastructure[entry].Clusters = clusters[1:]
					}
				})
			case "add":
				c.edit(func(v *valdv1.ValdOperatorRelease) {
					for _, other := range v.Spec.Infrastructure {
						for _, cluster := range other.Clusters {
							if cluster.Name == name {
								return
							}
						}
					}
					v.Spec.Infrastructure[entry].Clusters = append(v.Spec.Infrastructure[entry].Clusters, valdv1.Cluster{ID: "id", Name: name})
				})
			case "overlay":
				text := rapid.SampledFrom([]string{"{}", "[]", `{"spec":{"agent":1}}`, `{"spec":{"agent":{"minReplicas":5}}}`}).Draw(t, "overlay")
				c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.VectorEngine.Vald.Overlay = overlay(text) })
			case "delivery":
				c.Settings.Vald.DeliverObjects = !c.Settings.Vald.DeliverObjects
			case "delete":
				delete(foreign, at)
				c.remove(at)
			case "finalize":
				if object := c.Objects[at]; object != nil && foreign[at] == nil {
					if object.GetDeletionTimestamp() != nil {
						delete(c.Objects, at)
					} else {
						object.SetFinalizers([]string{"example.org/late"})
					}
				}
			case "foreign":
				// Crossplane never calls the function while a composed resource has been replaced by an object of another owner.
				if c.Objects[at] == nil && !slices.Contains(slices.Collect(maps.Values(c.Refs)), at) {
					apiVersion := map[string]string{"ValdRelease": "vald.vdaas.org/v1", "Object": "kubernetes.m.crossplane.io/v1alpha1"}[kind]
					c.put(fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: search-prod-%s, namespace: search-prod}, spec: {theirs: true}}", apiVersion, kind, name))
					foreign[at] = c.Objects[at].DeepCopy().Object
				}
			case "provide":
				c.provide(foreign)
			case "config":
				c.Settings.Vald.Config = map[string]any{"operator": rapid.SampledFrom([]any{map[string]any{}, map[string]any{"unknown": 1}}).Draw(t, "config")}
			default:
				check(c.pass(t))
			}
		}

		// The disturbances end.
		for name := range foreign {
			delete(c.Objects, name)
		}
		foreign = map[string]map[string]any{}
		c.Settings.Vald.Config = nil
		c.clusters.reports = newClusters().reports
		c.edit(func(v *valdv1.ValdOperatorRelease) {
			v.Spec = object().Spec
			v.Spec.VectorEngine.Vald.Indexer.Concurrency = 99
		})
		var answer reconcile.Result
		for range 12 {
			answer = c.pass(t)
			check(answer)
			if len(ofPhases(answer)) > 3 {
				c.annotate(valdv1.AnnotationConfirmSwitch, idIn(answer.Conditions[3].Message))
			}
			c.allowHeld(answer)
			c.provide(nil)
			for name, object := range c.Objects {
				if object.GetDeletionTimestamp() != nil {
					delete(c.Objects, name)
				}
			}
		}
		kind, other := "ValdRelease", "Object"
		if c.Settings.Vald.DeliverObjects {
			kind, other = other, kind
		}
		if !strings.HasPrefix(short(answer), atRest) || !answer.Ready || len(c.names(kind)) != 4 || len(c.names(other)) != 0 {
			t.Fatalf("want %s and four objects of kind %s, got %s and %v", atRest, kind, short(answer), c.snapshotOfObjects())
		}
		for name, object := range c.Objects {
			if object.GetKind() == kind && !isAuxiliaryObject(object) && !strings.Contains(fmt.Sprint(object.Object), "concurrency:99") {
				t.Fatalf("%s does not follow the object", name)
			}
		}
	})
}

func conditionTypes(answer reconcile.Result) []finding.ConditionType {
	out := make([]finding.ConditionType, 0, len(ofPhases(answer)))
	for _, condition := range answer.Conditions {
		out = append(out, condition.Type)
	}
	return out
}
