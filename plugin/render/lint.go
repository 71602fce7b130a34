package render

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/settings"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

const conditionSynced finding.ConditionType = "Synced"

// Lint files: find what the API server would refuse, and then what the function would refuse.
func Lint(ctx context.Context, files Files) ([]v1.Finding, error) {
	s, err := files.scene()
	if err != nil {
		return nil, err
	}
	s.allowAnyNodes()
	predictor, err := preview.NewPredictor()
	if err != nil {
		return nil, err
	}
	findings := append([]v1.Finding{}, s.warnings...)
	for _, object := range s.objects {
		problems, err := s.problems(object)
		if err != nil {
			return nil, err
		}
		findings = append(findings, problems...)
		if !object.Composite() || hasErrors(problems) {
			continue
		}
		conditions, err := s.conditions(ctx, predictor, object)
		if ctx.Err() != nil {
			return nil, errInterrupted
		}
		if err != nil {
			conditions = []reconcile.Condition{{Type: conditionSynced, Status: metav1.ConditionFalse, Reason: "ReconcileError", Message: err.Error()}}
		}
		findings = append(findings, objections(object, conditions)...)
	}
	return findings, nil
}

// Text of a finding, without its level.
func Text(of v1.Finding) string {
	parts := []string{of.Source, of.Object, of.Field, of.Reason, of.Message}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}

// allowAnyNodes changes settings that require Nodes with certain labels: files do not have the Nodes.
func (s *scene) allowAnyNodes() {
	for _, input := range s.inputs {
		if with, err := settings.Parse(input, preview.Offline()); err == nil && !with.Vald.DeliverObjects {
			unstructured.RemoveNestedField(input, "vald", "config", "operator", "node_pool", "require_match")
		}
	}
}

// conditions that the function gives a composite that is alone with the other objects of the files.
func (s *scene) conditions(ctx context.Context, predictor preview.Predictor, object manifest.Object) ([]reconcile.Condition, error) {
	if object.GetKind() == vald.Kind || s.hasState(object) {
		return s.simulatedConditions(object)
	}
	with, err := s.settings(object)
	if err != nil {
		return nil, err
	}
	return predictor.Conditions(ctx, asNew(object.Unstructured), s.isClaim(object), with, s.others)
}

func (s *scene) simulatedConditions(object manifest.Object) ([]reconcile.Condition, error) {
	run, err := s.prepare([]manifest.Object{object}, false)
	if err == nil {
		err = run.Run()
	}
	if err != nil {
		return nil, fmt.Errorf("cannot simulate the object: %s", wrongValue.ReplaceAllString(err.Error(), ""))
	}
	return conditionsOf(run.Store().Peek(store.KeyOf(object.Unstructured))), nil
}

func conditionsOf(composite *unstructured.Unstructured) []reconcile.Condition {
	var out []reconcile.Condition
	for condition := range store.Items(composite, "status", "conditions") {
		text := func(field string) string { value, _ := condition[field].(string); return value }
		out = append(out, reconcile.Condition{
			Type: finding.ConditionType(text("type")), Status: metav1.ConditionStatus(text("status")), Reason: finding.Reason(text("reason")), Message: text("message"),
		})
	}
	return out
}

// objections in the conditions of a composite: the first refusal, or else a warning.
func objections(object manifest.Object, conditions []reconcile.Condition) []v1.Finding {
	for _, kind := range []finding.ConditionType{finding.UpgradeBlocked, conditionSynced, finding.ServerReady, finding.WaitingClusterCreate, finding.WaitingCreateVrs, finding.FieldsIgnored} {
		for _, c := range conditions {
			if level := levelOf(c); c.Type == kind && level != "" {
				return []v1.Finding{{Source: object.Source, Object: object.Title(), Reason: string(c.Reason), Message: c.Message, Level: level}}
			}
		}
	}
	return nil
}

// levelOf a condition. Empty: it objects to nothing in the files.
func levelOf(c reconcile.Condition) string {
	is, isNot := c.Status == metav1.ConditionTrue, c.Status == metav1.ConditionFalse
	switch {
	case c.Type == finding.UpgradeBlocked && is, c.Type == conditionSynced && isNot, c.Reason == finding.UnknownFields:
		return v1.LevelError
	case c.Type == finding.FieldsIgnored && is:
		return v1.LevelWarning
	// A server can also wait for something that an empty cluster does not have.
	case isNot && (c.Reason == finding.InvalidSpec || c.Reason == finding.Failed || c.Reason == finding.ClaimRequired):
		return v1.LevelError
	}
	return ""
}
