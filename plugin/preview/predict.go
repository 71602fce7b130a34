package preview

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/observe"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

// calls of the function after which Crossplane gives up in one reconciliation.
const calls = 6

// A Predictor asks the function about new Chromas directly. This takes a twentieth of the time of a simulation. It is not
// safe for concurrent use.
type Predictor struct {
	function *composition.Function
	now      time.Time
	// last distributed Chroma. Each call about one builds the whole chart, so it pays to guess the requirements of the next.
	last *asked
}

// asked are the requirements of a Chroma.
type asked struct {
	about        *unstructured.Unstructured
	requirements map[string]reconcile.Requirement
}

// guess the answers for another distributed Chroma: no name is taken, and the pool can have its Secrets.
func (a asked) guess(next *unstructured.Unstructured, others Pool) map[string]reconcile.Found {
	secrets := map[string]reconcile.Requirement{}
	for _, path := range []string{"spec.distributed.postgres.credentialsSecret.name", "spec.distributed.objectStorage.s3.credentialsSecret.name"} {
		fields := strings.Split(path, ".")
		for name, wanted := range a.requirements {
			if wanted.Kind == "Secret" && wanted.Name == store.Text(a.about, fields...) {
				wanted.Namespace, wanted.Name = next.GetNamespace(), store.Text(next, fields...)
				secrets[name] = wanted
			}
		}
	}
	out := answers(a.requirements)
	maps.Copy(out, answers(secrets, others))
	return out
}

// NewPredictor for any number of Chromas.
func NewPredictor() (Predictor, error) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	function, err := composition.New(logging.NewNopLogger(), Offline(), func() time.Time { return now })
	return Predictor{function: function, now: now, last: &asked{}}, err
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
	if store.Text(object, "spec", "mode") == string(chroma.ModeDistributed) {
		result, err := p.decide(ctx, request, p.last.guess(object, others), others, own)
		*p.last = asked{about: object, requirements: result.Requirements}
		return result.Conditions, err
	}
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
	result, err = p.decide(ctx, request, answers(result.Requirements, others, own), others, own)
	return result.Conditions, err
}

// answers to requirements. The first pool with an object counts.
func answers(requirements map[string]reconcile.Requirement, pools ...Pool) map[string]reconcile.Found {
	out := make(map[string]reconcile.Found, len(requirements))
	for name, wanted := range requirements {
		found := reconcile.Found{Answered: true}
		for _, pool := range pools {
			if found.Objects = pool.Find(wanted); len(found.Objects) > 0 {
				break
			}
		}
		out[name] = found
	}
	return out
}

// decide with a guess of the answers, and again until the function has got exactly the answers to its requirements.
func (p Predictor) decide(ctx context.Context, request reconcile.Request, guess map[string]reconcile.Found, pools ...Pool) (reconcile.Result, error) {
	for range calls {
		request.Required = guess
		result, err := p.function.Decide(ctx, request)
		right := answers(result.Requirements, pools...)
		if err != nil || maps.EqualFunc(guess, right, func(a, b reconcile.Found) bool { return slices.Equal(a.Objects, b.Objects) }) {
			return result, err
		}
		guess = right
	}
	return reconcile.Result{}, fmt.Errorf("the function asked for more objects in each of %d calls", calls)
}
