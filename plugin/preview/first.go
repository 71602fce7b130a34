package preview

import (
	"context"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/composition/observe"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/plugin/predict"
)

// NewFunction returns a function for FirstConditions, which connects to nothing.
func NewFunction() (*composition.Function, error) {
	return composition.New(logging.NewNopLogger(), Offline(), firstTime)
}

func firstTime() time.Time { return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC) }

// A NewChroma is only in a file.
type NewChroma struct {
	Object   *unstructured.Unstructured
	IsClaim  bool
	Settings settings.Settings
	// Others are the other objects of its cluster.
	Others Pool
}

// FirstConditions returns the conditions as soon as the function has judged the spec. That needs no controllers, so it
// takes a twentieth of the time of a simulation.
func (c NewChroma) FirstConditions(ctx context.Context, function *composition.Function) ([]reconcile.Condition, error) {
	xr := c.Object.DeepCopy()
	xr.SetUID("composite")
	if c.IsClaim {
		reference := map[string]any{
			"apiVersion": xr.GetAPIVersion(),
			"kind":       xr.GetKind(),
			"namespace":  xr.GetNamespace(),
			"name":       xr.GetName(),
		}
		xr.SetKind(chroma.KindXChroma)
		xr.SetNamespace("")
		if err := unstructured.SetNestedMap(xr.Object, reference, "spec", "claimRef"); err != nil {
			return nil, err
		}
	}
	assumed := Pool{}
	assumed.Add(Prerequisites(c.Object)...)
	prediction := predict.Prediction{
		Decide: function.Decide,
		Source: func(_ context.Context, _ string, wanted reconcile.Requirement) ([]*unstructured.Unstructured, error) {
			if found := c.Others.Find(wanted); len(found) > 0 {
				return found, nil
			}
			return assumed.Find(wanted), nil
		},
	}
	request := observe.New(xr, c.Settings, firstTime())
	result, err := prediction.Run(ctx, request)
	if err != nil ||
		!slices.ContainsFunc(result.Conditions, func(c reconcile.Condition) bool { return c.Reason == finding.PVCPending }) {
		return result.Conditions, err
	}
	// The function judges the settings of the Pod only when the PVC that it has asked for exists.
	for _, resource := range result.Resources {
		if resource.Role == chroma.RolePVC {
			pvc := protocol.Manifest(&unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](resource.Manifest)})
			pvc.SetUID("pvc")
			pvc.SetCreationTimestamp(metav1.NewTime(firstTime()))
			assumed.Add(pvc)
		}
	}
	prediction.Asked = result.Requirements
	result, err = prediction.Run(ctx, request)
	return result.Conditions, err
}
