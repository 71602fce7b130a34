package preview

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/observe"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/settings"
)

// calls of the function after which Crossplane gives up in one reconciliation.
const calls = 6

// A Predictor asks the function about new Chromas directly. This takes a twentieth of the time of a simulation.
type Predictor struct {
	function *composition.Function
	now      time.Time
}

// NewPredictor for any number of Chromas.
func NewPredictor() (Predictor, error) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	function, err := composition.New(logging.NewNopLogger(), Offline(), func() time.Time { return now })
	return Predictor{function: function, now: now}, err
}

// Conditions of a new Chroma or claim, as soon as the function has judged its spec. The pool has the other objects of the cluster.
func (p Predictor) Conditions(ctx context.Context, object *unstructured.Unstructured, isClaim bool, with settings.Settings, others Pool) ([]reconcile.Condition, error) {
	xr := object.DeepCopy()
	xr.SetUID("composite")
	if isClaim {
		xr.SetKind(chroma.KindXChroma)
		xr.SetNamespace("")
		reference := map[string]any{"apiVersion": object.GetAPIVersion(), "kind": object.GetKind(), "namespace": object.GetNamespace(), "name": object.GetName()}
		if err := unstructured.SetNestedMap(xr.Object, reference, "spec", "claimRef"); err != nil {
			return nil, err
		}
	}
	own := Pool{}
	own.Add(Furniture(object)...)
	request := observe.New(xr, with, p.now)
	result, err := p.decide(ctx, request, nil, others, own)
	if err != nil || !slices.ContainsFunc(result.Conditions, func(c reconcile.Condition) bool { return c.Reason == finding.PVCPending }) {
		return result.Conditions, err
	}
	// The function judges the settings of the Pod only when the PVC exists.
	for _, resource := range result.Resources {
		if resource.Role != chroma.RolePVC {
			continue
		}
		content, isPlain := resource.Manifest.(map[string]any)
		if !isPlain {
			if content, err = runtime.DefaultUnstructuredConverter.ToUnstructured(resource.Manifest); err != nil {
				return nil, fmt.Errorf("cannot read the Object of the PVC: %w", err)
			}
		}
		pvc := protocol.Manifest(&unstructured.Unstructured{Object: content})
		pvc.SetUID("pvc")
		pvc.SetCreationTimestamp(metav1.NewTime(p.now))
		own.Add(pvc)
	}
	result, err = p.decide(ctx, request, result.Requirements, others, own)
	return result.Conditions, err
}

// decide with the answers to some requirements, and again until the function has no others. The first pool with an answer counts.
func (p Predictor) decide(ctx context.Context, request reconcile.Request, requirements map[string]reconcile.Requirement, pools ...Pool) (reconcile.Result, error) {
	for range calls {
		request.Required = make(map[string]reconcile.Found, len(requirements))
		for name, wanted := range requirements {
			found := reconcile.Found{Answered: true}
			for _, pool := range pools {
				if found.Objects = pool.Find(wanted); len(found.Objects) > 0 {
					break
				}
			}
			request.Required[name] = found
		}
		result, err := p.function.Decide(ctx, request)
		if err != nil || maps.EqualFunc(result.Requirements, requirements, func(_, _ reconcile.Requirement) bool { return true }) {
			return result, err
		}
		requirements = result.Requirements
	}
	return reconcile.Result{}, fmt.Errorf("the function asked for more objects in each of %d calls", calls)
}
