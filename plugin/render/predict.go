package render

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	runner "github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/preview"
)

// reasonReconcileError is how Crossplane reports a failed function.
const reasonReconcileError finding.Reason = "ReconcileError"

// A Prediction for a composite that is alone with the other objects of the files.
type Prediction struct {
	Conditions []reconcile.Condition
	// Composed objects, if a simulation has shown them.
	Composed []store.Key
	// Releases are the values of the ValdReleases among them.
	Releases []values.Values
}

// Predict what the function makes of a composite. If it fails, the conditions say so, as Crossplane would.
func (s *Cluster) Predict(ctx context.Context, function *runner.Function, object manifest.Object) Prediction {
	out, err := s.predict(ctx, function, object)
	if err != nil {
		out.Conditions = []reconcile.Condition{{Type: finding.Synced, Status: metav1.ConditionFalse, Reason: reasonReconcileError, Message: err.Error()}}
	}
	return out
}

func (s *Cluster) predict(ctx context.Context, function *runner.Function, object manifest.Object) (Prediction, error) {
	if object.GetKind() == vald.Kind || s.hasState(object) {
		return s.predictBySimulation(object)
	}
	with, err := s.Settings(object)
	if err != nil {
		return Prediction{}, err
	}
	conditions, err := preview.NewChroma{
		Object: AsNew(object.Unstructured), IsClaim: s.isClaim(object), Settings: with, Others: s.Others,
	}.FirstConditions(ctx, function)
	return Prediction{Conditions: conditions}, err
}

func (s *Cluster) predictBySimulation(object manifest.Object) (Prediction, error) {
	run, err := s.prepare([]manifest.Object{object}, Details{})
	if err == nil {
		err = runWithProviderConfigs(run)
	}
	if err != nil {
		return Prediction{}, fmt.Errorf("cannot simulate the object: %s", manifest.WithoutValues(err))
	}
	live := run.Store().Peek(store.KeyOf(object.Unstructured))
	out := Prediction{Conditions: run.Conditions(live)}
	for _, composed := range run.Objects() {
		if live != nil && metav1.IsControlledBy(composed, live) {
			out.Composed = append(out.Composed, store.KeyOf(composed))
			if release := valuesOf(composed); release != nil {
				out.Releases = append(out.Releases, release)
			}
		}
	}
	return out, nil
}

// valuesOf returns the values of a composed ValdRelease, also inside an Object. It returns nil for other resources.
func valuesOf(composed *unstructured.Unstructured) values.Values {
	if composed.GetKind() == protocol.ObjectKind {
		composed = protocol.Manifest(composed)
	}
	if composed.GetKind() != vald.KindValdRelease {
		return nil
	}
	return values.Of(composed.Object)
}

// ConditionIn returns the condition of a type, or the zero value.
func ConditionIn(conditions []reconcile.Condition, kind finding.ConditionType) reconcile.Condition {
	if at := slices.IndexFunc(conditions, func(c reconcile.Condition) bool { return c.Type == kind }); at >= 0 {
		return conditions[at]
	}
	return reconcile.Condition{}
}

// worst returns the first of the conditions that a function selects. A refusal comes before all others, because a file can
// correct it: the server of a refused spec is not ready either.
func worst(conditions []reconcile.Condition, selects func(c reconcile.Condition) bool) reconcile.Condition {
	for _, known := range slices.Insert(finding.Conditions(), 0, finding.Condition{Type: finding.UpgradeBlocked}) {
		if c := ConditionIn(conditions, known.Type); selects(c) {
			return c
		}
	}
	return reconcile.Condition{}
}

func fails(c reconcile.Condition) bool { return c.Type.Fails(string(c.Status), c.Reason) }

// Objection is the worst condition that a file causes: a refusal, or else a warning. A server can also wait for something that
// an empty cluster does not have.
func Objection(conditions []reconcile.Condition) []manifest.Problem {
	refusals := []finding.Reason{finding.InvalidSpec, finding.Failed, finding.ClaimRequired, finding.UnknownFields, finding.CompactInvalid}
	refuses := func(c reconcile.Condition) bool {
		return c.Type == finding.UpgradeBlocked || c.Type == finding.Synced || slices.Contains(refusals, c.Reason)
	}
	found := worst(conditions, func(c reconcile.Condition) bool {
		warns := c.Type == finding.FieldsIgnored || c.Type == finding.HistoryKept
		return fails(c) && (refuses(c) || warns)
	})
	if found.Type == "" {
		return nil
	}
	return []manifest.Problem{{Reason: found.Reason, Message: MessageOf(found), Warning: !refuses(found)}}
}

// MessageOf a condition, for an object that is only in a file. Crossplane's own conditions have no finding.
func MessageOf(c reconcile.Condition) string {
	return manifest.MaskCredentials(cmp.Or(c.Finding.MessageForFile(), c.Message))
}
