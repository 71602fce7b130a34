// Package predict asks the plugin's copy of the function what it would decide. Each command predicts through this loop.
// They differ only in their Source: a real cluster, files, or a simulated cluster.
package predict

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// mostCalls is the number of calls after which Crossplane gives up in one reconciliation.
const mostCalls = 6

// Questions are the requirements of the function, by name.
type Questions = map[string]reconcile.Requirement

// A Source finds the objects that the function asks for.
type Source func(ctx context.Context, name string, wanted reconcile.Requirement) ([]*unstructured.Unstructured, error)

// A Prediction is one reconciliation that writes nothing.
type Prediction struct {
	Decide composition.Decider
	Source Source
	// Asked are the questions of an earlier reconciliation of the same object. They often save a call.
	Asked Questions
	// Enough says whether a result has what the caller needs, although the function has more questions. It can be nil.
	Enough func(reconcile.Result) bool
}

// Run calls the function as Crossplane does: again and again, until the function has had the answers to exactly its
// questions.
func (p Prediction) Run(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	asked := p.Asked
	for range mostCalls {
		request.Required = make(map[string]reconcile.Found, len(asked))
		for _, name := range slices.Sorted(maps.Keys(asked)) {
			objects, err := p.Source(ctx, name, asked[name])
			if err != nil {
				return reconcile.Result{}, err
			}
			request.Required[name] = reconcile.Found{Answered: true, Objects: objects}
		}
		result, err := p.Decide(ctx, request)
		if err != nil || maps.EqualFunc(asked, result.Requirements, sameQuestion) || p.Enough != nil && p.Enough(result) {
			return result, err
		}
		asked = result.Requirements
	}
	return reconcile.Result{}, fmt.Errorf("the function asked for other objects in each of %d calls", mostCalls)
}

func sameQuestion(a, b reconcile.Requirement) bool {
	return a.APIVersion == b.APIVersion && a.Kind == b.Kind && a.Namespace == b.Namespace && a.Name == b.Name &&
		maps.Equal(a.Labels, b.Labels)
}
