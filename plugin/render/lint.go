package render

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	runner "github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

// Crossplane reports a failed function with this condition and reason.
const (
	conditionSynced      finding.ConditionType = "Synced"
	reasonReconcileError finding.Reason        = "ReconcileError"
)

// Lint files: find what the API server would refuse, and then what the function would refuse. If some files cannot be read, there
// is an error beside the findings.
func Lint(ctx context.Context, files Files) ([]v1.Finding, error) {
	s, err := files.scene()
	if err != nil {
		return nil, err
	}
	s.allowAnyNodes()
	function, err := preview.NewFunction()
	if err != nil {
		return nil, err
	}
	findings, before := append([]v1.Finding{}, s.findings...), newNeighbours(s)
	for _, object := range s.objects {
		problems, err := s.problems(object) //nolint:contextcheck // Validator.Validate is a released name without a context. Its rules have a cost limit.
		if err != nil {
			return nil, err
		}
		findings = append(findings, problems...)
		if !object.Composite() || hasErrors(problems) {
			continue
		}
		expected, err := s.predict(ctx, function, object)
		if ctx.Err() != nil {
			return nil, errInterrupted
		}
		if err != nil {
			expected.conditions = []reconcile.Condition{
				{Type: conditionSynced, Status: metav1.ConditionFalse, Reason: reasonReconcileError, Message: err.Error()},
			}
		}
		objected := objections(object, expected.conditions)
		findings = append(findings, objected...)
		if !hasErrors(objected) {
			findings = append(findings, slices.Concat(before.admit(object, expected), s.unprotected(object))...)
			findings = superseded(append(findings, s.heldChange(object)...), valdFindings(object, expected))
		}
		if chosen := s.valdSettingsOf(object); chosen.checksWrongNodes && object.GetKind() == vald.Kind {
			findings = append(findings, findingFor(object, v1.LevelWarning, finding.Finding{Reason: finding.NodesNotVisible, Detail: "Set require_match to false in " + chosen.String()}))
		}
	}
	return findings, s.incomplete
}

// Text of a finding, without its level.
func Text(of v1.Finding) string {
	parts := []string{manifest.Position(of.Source, of.Line), of.Object, of.Field, of.Reason, of.Message}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}

// A prediction for a composite that is alone with the other objects of the files.
type prediction struct {
	conditions []reconcile.Condition
	// composed objects, if a simulation has shown them.
	composed []store.Key
	// releases are the values of the ValdReleases among them.
	releases []values.Values
}

func (s *scene) predict(ctx context.Context, function *runner.Function, object manifest.Object) (prediction, error) {
	if object.GetKind() == vald.Kind || s.hasState(object) {
		return s.predictBySimulation(object)
	}
	with, err := s.settings(object)
	if err != nil {
		return prediction{}, err
	}
	conditions, err := preview.NewChroma{
		Object: asNew(object.Unstructured), IsClaim: s.isClaim(object), Settings: with, Others: s.others,
	}.FirstConditions(ctx, function)
	return prediction{conditions: conditions}, err
}

func (s *scene) predictBySimulation(object manifest.Object) (prediction, error) {
	run, err := s.prepare([]manifest.Object{object}, Details{})
	if err == nil {
		err = run.Run()
	}
	if err != nil {
		return prediction{}, fmt.Errorf("cannot simulate the object: %s", wrongValue.ReplaceAllString(err.Error(), ""))
	}
	live := run.Store().Peek(store.KeyOf(object.Unstructured))
	out := prediction{conditions: run.Conditions(live)}
	for _, composed := range run.Objects() {
		if live != nil && metav1.IsControlledBy(composed, live) {
			out.composed = append(out.composed, store.KeyOf(composed))
			if release := valuesOf(composed); release != nil {
				out.releases = append(out.releases, release)
			}
		}
	}
	return out, nil
}

// objections in the conditions of a composite: the first refusal, or else a warning.
func objections(object manifest.Object, conditions []reconcile.Condition) []v1.Finding {
	for _, kind := range []finding.ConditionType{
		finding.UpgradeBlocked, conditionSynced, finding.ServerReady, finding.WaitingClusterCreate, finding.WaitingCreateVrs, finding.Compacted,
		finding.FieldsIgnored, finding.HistoryKept,
	} {
		for _, c := range conditions {
			if level := levelOf(c); c.Type == kind && level != "" {
				return []v1.Finding{findingIn(object, level, c)}
			}
		}
	}
	return nil
}

func findingIn(object manifest.Object, level string, c reconcile.Condition) v1.Finding {
	return findingWith(object, level, c.Reason, messageInFile(c))
}

// findingFor a file. It has no fixes of the function, which are for a cluster.
func findingFor(object manifest.Object, level string, found finding.Finding) v1.Finding {
	return findingWith(object, level, found.Reason, manifest.MaskCredentials(found.Text()))
}

func findingWith(object manifest.Object, level string, reason finding.Reason, message string) v1.Finding {
	return v1.Finding{
		Source: object.Source, Line: object.Line(fieldAtFault(reason, message)), Object: object.Title(),
		Reason: string(reason), Message: message, Level: level,
	}
}

// levelOf a condition. Empty: it objects to nothing in the files.
func levelOf(c reconcile.Condition) string {
	is, isNot := c.Status == metav1.ConditionTrue, c.Status == metav1.ConditionFalse
	switch {
	case c.Type == finding.UpgradeBlocked && is, c.Type == conditionSynced && isNot, c.Reason == finding.UnknownFields, c.Reason == finding.CompactInvalid:
		return v1.LevelError
	case c.Type == finding.FieldsIgnored && is, c.Type == finding.HistoryKept && isNot:
		return v1.LevelWarning
	// A server can also wait for something that an empty cluster does not have.
	case isNot && (c.Reason == finding.InvalidSpec || c.Reason == finding.Failed || c.Reason == finding.ClaimRequired):
		return v1.LevelError
	}
	return ""
}
