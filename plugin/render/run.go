// Package render says what the function makes of files, without a cluster: its objects and its objections.
package render

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	yaml "go.yaml.in/yaml/v2"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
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

// Run simulates the files until nothing changes any more.
func Run(ctx context.Context, files Files, with Details, warnings io.Writer) (Result, error) {
	if len(files.observed) > 0 {
		_, _ = fmt.Fprintln(warnings, "warning: --observed is deprecated. Use --required with the output of kubectl get -o yaml --show-managed-fields.")
	}
	s, err := files.scene()
	if err != nil {
		return Result{}, err
	}
	if err := s.validate(warnings); err != nil { //nolint:contextcheck // Validator.Validate is a released name without a context. Its rules have a cost limit.
		return Result{}, err
	}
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

// validate the files as the API server would, and print the warnings.
func (s *scene) validate(warnings io.Writer) error {
	findings := s.findings
	for _, object := range s.objects {
		problems, err := s.problems(object)
		if err != nil {
			return err
		}
		findings = append(findings, problems...)
	}
	var refused []error
	for _, finding := range findings {
		if finding.Level == v1.LevelError {
			refused = append(refused, errors.New(Text(finding)))
		} else {
			_, _ = fmt.Fprintln(warnings, "warning: "+Text(finding))
		}
	}
	if s.incomplete != nil {
		return s.incomplete
	}
	for _, object := range s.observed {
		if object.GetAnnotations()[annotationRole] == "" {
			refused = append(refused, fmt.Errorf("%s: a composed object needs the annotation %s. Give other objects with --required", object, annotationRole))
		}
	}
	return exit.With(exit.Refused, errors.Join(refused...))
}

// PrintYAML prints what kubectl's printer would. That printer converts each object to JSON and back, which takes twice as long.
func PrintYAML(to io.Writer, objects []*unstructured.Unstructured) error {
	separator := ""
	for _, object := range objects {
		text, err := yaml.Marshal(object.Object)
		if err != nil {
			return fmt.Errorf("cannot encode %s %s: %w", object.GetKind(), object.GetName(), err)
		}
		if _, err := fmt.Fprintf(to, "%s%s", separator, text); err != nil {
			return err
		}
		separator = "---\n"
	}
	return nil
}
