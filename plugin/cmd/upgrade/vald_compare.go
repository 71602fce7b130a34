package upgrade

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/render"
)

// A valdDecider returns the function's conditions for the new manifest, with or without the permissions in it.
type valdDecider func(withPermissions bool) ([]v1.Condition, error)

// valdPlanOf reads the function's decision. It first asks without the permissions, so that the plan says what they give up.
func valdPlanOf(decide valdDecider) (v1.ChangePlan, error) {
	conditions, err := decide(false)
	if err != nil {
		return v1.ChangePlan{}, err
	}
	find := func(kind finding.ConditionType) v1.Condition { return live.Find(conditions, string(kind)) }
	plan, held := v1.ChangePlan{Verdict: v1.VerdictApplied}, find(finding.UpgradeBlocked)
	if ignored := find(finding.FieldsIgnored); ignored.Status == "True" {
		plan.Notes = append(plan.Notes, ignored.Message)
	}
	if find(finding.SwitchPending).Status == "True" {
		plan.Notes = append(plan.Notes, "the manifest no longer has the cluster of an existing Vald, and nothing copies its vectors")
	}
	if held.Status != "True" {
		for _, phase := range []v1.Condition{find("Synced"), find(finding.WaitingClusterCreate), find(finding.WaitingCreateVrs)} {
			if phase.Status == "False" || phase.Reason == string(finding.Pending) {
				return v1.ChangePlan{Verdict: v1.VerdictRefused, Reason: phase.Reason, Message: phase.Message}, nil
			}
		}
		return plan, nil
	}
	plan.Verdict, plan.Reason, plan.Message = v1.VerdictHeld, held.Reason, cmp.Or(held.Finding.Text(), held.Message)
	if ids := held.Finding.Facts["ids"]; ids != "" {
		plan.Annotation = valdv1.AnnotationAllowChange + "=" + ids
	}
	if conditions, err = decide(true); err == nil && find(finding.UpgradeBlocked).Status != "True" {
		plan.Verdict, plan.Annotation = v1.VerdictAllowed, ""
	}
	return plan, err
}

func withPrevious(change render.ValdChange) (v1.ChangePlan, error) {
	var effect render.Effect
	plan, err := valdPlanOf(func(withPermissions bool) (out []v1.Condition, err error) {
		effect, err = change.Simulate(withPermissions)
		for _, c := range effect.Conditions {
			out = append(out, v1.Condition{Type: string(c.Type), Status: string(c.Status), Reason: string(c.Reason), Message: c.Message})
		}
		return out, err
	})
	plan.Notes = append(plan.Notes, effect.Warnings...)
	if change.Previous() == nil {
		plan.Notes = append(plan.Notes, render.NoPrevious)
	}
	if plan.Verdict == v1.VerdictHeld {
		plan.Notes = append(plan.Notes, "the id of the change depends on the cluster: to get or verify it, omit --previous")
	}
	return plan, err
}

func withCluster(ctx context.Context, client *cluster.Client, change render.ValdChange, now time.Time) (v1.ChangePlan, error) {
	existing, err := client.Find(ctx, cluster.ValdOperatorRelease(), change.GetNamespace(), change.GetName())
	if err != nil {
		return v1.ChangePlan{}, err
	}
	v, err := live.Basis(ctx, client, cmp.Or(existing, change.Unstructured), now)
	if err != nil {
		return v1.ChangePlan{}, err
	}
	// Without the ValdRelease or the settings, every change would look safe.
	if existing != nil && len(v.Notes) > 0 && (v.Machinery.Step == nil || len(v.Observed) < len(live.References(existing, v.Namespace()))) {
		return v1.ChangePlan{}, fmt.Errorf("cannot compare %s with the cluster: %s", change.Title(), strings.Join(v.Notes, "; "))
	}
	v.Assume(change.ConfigMaps()...)
	wanted, used := live.CompositionOf(change.Unstructured).Name, v.Machinery.Composition.Name
	if input, found := change.InputOf(cmp.Or(wanted, used)); found && v.Machinery.Step != nil {
		v.Machinery.Step.Input = input
	} else if existing != nil && wanted != "" && wanted != used {
		v.Notes = append(v.Notes, "the plan uses the settings of the current Composition. To use those of "+wanted+", add it to -f")
	}
	plan, err := valdPlanOf(func(withPermissions bool) ([]v1.Condition, error) {
		answer, err := v.Ask(ctx, client, func(xr *unstructured.Unstructured) error {
			change.ApplyTo(xr, withPermissions)
			if !untyped.Same(xr.Object["spec"], v.XR.Object["spec"]) {
				xr.SetGeneration(xr.GetGeneration() + 1)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		return answer.Conditions, nil
	})
	plan.Notes = slices.Concat(plan.Notes, v.Notes, caveats(existing, change.Unstructured))
	if existing == nil {
		plan.Annotation = "" // The id depends on the UID that the object will get.
	}
	return plan, err
}

// caveats name what can make the function decide otherwise.
func caveats(existing, file *unstructured.Unstructured) (notes []string) {
	if existing == nil {
		return []string{"the cluster has no object with this name and namespace, so it counts as new"}
	}
	const key = valdv1.AnnotationDisposableData
	if existing.GetAnnotations()[key] == chroma.AnnotationTrue && file.GetAnnotations()[key] == "" {
		notes = append(notes, "the object in the cluster has the annotation "+key+". While it stays, the function holds nothing")
	}
	return notes
}
