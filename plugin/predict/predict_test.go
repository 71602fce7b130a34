package predict

import (
	"context"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

func TestRunEndsWhenQuestionsAreAnswered(t *testing.T) {
	// Each answer leads to one more question, until there are three.
	decide := func(_ context.Context, request reconcile.Request) (reconcile.Result, error) {
		result := reconcile.Result{Requirements: Questions{}}
		for i := range min(3, len(request.Required)+1) {
			result.Requirements[strconv.Itoa(i)] = reconcile.Requirement{Name: strconv.Itoa(i)}
		}
		return result, nil
	}
	restless := func(_ context.Context, request reconcile.Request) (reconcile.Result, error) {
		return reconcile.Result{Requirements: Questions{"0": {Name: strconv.Itoa(len(request.Required["0"].Objects))}}}, nil
	}
	type outcome struct {
		Reads int
		Fails bool
	}
	all := Questions{"0": {Name: "0"}, "1": {Name: "1"}, "2": {Name: "2"}}
	for name, tc := range map[string]struct {
		prediction Prediction
		want       outcome
	}{
		"New":        {Prediction{Decide: decide}, outcome{Reads: 1 + 2 + 3}},
		"Remembered": {Prediction{Decide: decide, Asked: all}, outcome{Reads: 3}},
		"Enough":     {Prediction{Decide: decide, Enough: func(r reconcile.Result) bool { return len(r.Requirements) == 2 }}, outcome{Reads: 1}},
		"Restless":   {Prediction{Decide: restless}, outcome{Reads: mostCalls - 1, Fails: true}},
	} {
		var got outcome
		tc.prediction.Source = func(context.Context, string, reconcile.Requirement) ([]*unstructured.Unstructured, error) {
			got.Reads++
			return make([]*unstructured.Unstructured, got.Reads), nil
		}
		_, err := tc.prediction.Run(t.Context(), reconcile.Request{})
		got.Fails = err != nil
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
