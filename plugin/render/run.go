// Package render says what the function makes of files, without a real cluster. Package lint judges the result.
package render

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/render/crossplane"
)

// A Result is what the function has composed.
type Result struct {
	Objects []*unstructured.Unstructured
	// Traces has the steps of each simulation.
	Traces [][]v1.PlanStep
	// Cases are for Crossplane's CLI.
	Cases []crossplane.Case
	// Verdict says why a composite would not become ready.
	Verdict error
}

// Details that a result has beside the objects. They need a slower simulation.
type Details struct {
	// Steps of each simulation.
	Steps bool
	// CasesAt is the time at which Crossplane's CLI renders the cases. Zero: the result has no cases.
	CasesAt time.Time
}

// Run simulates the cluster until nothing changes any more. Call lint.Validate first.
func (s *Cluster) Run(ctx context.Context, with Details) (Result, error) {
	outcomes, err := s.render(ctx, with)
	if err != nil {
		return Result{}, err
	}
	result := Result{Objects: objectsOf(outcomes), Verdict: verdictOf(outcomes)}
	for _, one := range outcomes {
		result.Traces, result.Cases = append(result.Traces, one.steps), append(result.Cases, one.cases...)
	}
	return result, nil
}
