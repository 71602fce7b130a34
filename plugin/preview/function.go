package preview

import (
	"context"
	"slices"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/predict"
)

// simulated is the function in a simulation. It answers its own questions, so the simulated Crossplane calls it once in
// a reconciliation.
type simulated struct {
	function *composition.Function
	in       *Simulation
}

// RunFunction answers one call, and keeps the result for Conditions.
func (f simulated) RunFunction(ctx context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	return f.function.RunWith(ctx, req, func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		key := store.Key{GVK: request.XR.GroupVersionKind(), Namespace: request.Namespace, Name: request.Name}
		prediction := predict.Prediction{Decide: f.function.Decide, Source: f.in.find, Asked: f.in.results[key].Requirements}
		result, err := prediction.Run(ctx, request)
		f.in.results[key] = reconcile.Result{Requirements: result.Requirements, Conditions: result.Conditions}
		result.Requirements = nil
		return result, err
	}), nil
}

// find returns objects of the simulated cluster. Those of the files enter the cluster when the function first asks for
// them.
func (s *Simulation) find(
	_ context.Context,
	_ string,
	wanted reconcile.Requirement,
) ([]*unstructured.Unstructured, error) {
	for _, object := range s.others.Find(wanted) {
		s.supply(object)
	}
	found := s.Find(wanted)
	if s.quick && wanted.Kind == "Pod" && wanted.Name == "" {
		// The function lists Pods to find others that mount its PVC. The server of another composite has its own PVC.
		found = slices.DeleteFunc(found, simulator.IsComposed)
	}
	return found, nil
}

// Conditions returns those of a composite or a claim. The function's own conditions also have their findings.
func (s *Simulation) Conditions(object *unstructured.Unstructured) []reconcile.Condition {
	var conditions []reconcile.Condition
	for stored := range untyped.Items(object, "status", "conditions") {
		text := func(field string) string { value, _ := stored[field].(string); return value }
		conditions = append(conditions, reconcile.Condition{
			Type: finding.ConditionType(text("type")), Status: metav1.ConditionStatus(text("status")),
			Reason: finding.Reason(text("reason")), Message: text("message"),
		})
	}
	for _, result := range s.results {
		for _, decided := range result.Conditions {
			same := func(c reconcile.Condition) bool { return c.Type == decided.Type && c.Message == decided.Message }
			if at := slices.IndexFunc(conditions, same); at >= 0 {
				conditions[at].Finding = decided.Finding
			}
		}
	}
	return conditions
}
