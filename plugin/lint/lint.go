package lint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/plugin/render"
)

// Run all checks. If some files cannot be read, there is an error beside the findings.
func Run(ctx context.Context, files render.Files) ([]v1.Finding, error) {
	cluster, err := files.Read()
	if err != nil {
		return nil, err
	}
	cluster.AllowAnyNodes()
	function, err := preview.NewFunction()
	if err != nil {
		return nil, err
	}
	findings := run(ctx, cluster, func(object manifest.Object) render.Prediction { return cluster.Predict(ctx, function, object) })
	if ctx.Err() != nil {
		return nil, errors.New("interrupted")
	}
	return findings, cluster.Incomplete
}

// Validate runs the checks that need no prediction, before a command simulates the files. It prints the warnings.
func Validate(ctx context.Context, cluster *render.Cluster, warnings io.Writer) error {
	var refused []error
	for _, found := range run(ctx, cluster, nil) {
		if found.Level == v1.LevelError {
			refused = append(refused, errors.New(Text(found)))
		} else {
			_, _ = fmt.Fprintln(warnings, "warning: "+Text(found))
		}
	}
	return cmp.Or(cluster.Incomplete, exit.With(exit.Refused, errors.Join(refused...)))
}

// run the checks on each object. Without predict, the later stages are left out.
func run(ctx context.Context, cluster *render.Cluster, predict func(manifest.Object) render.Prediction) []v1.Finding {
	findings, before := append([]v1.Finding{}, cluster.Findings...), newNeighbours(cluster)
	for _, object := range cluster.Objects {
		var problems []manifest.Problem
		of := subject{Object: object, cluster: cluster, before: before}
		for at := anyObject; at <= acceptedComposite && !manifest.HasErrors(problems); at++ {
			if at == validComposite && !object.Composite() || at == predicted && (predict == nil || ctx.Err() != nil) {
				break
			}
			if at == predicted {
				of.expected = predict(object)
			}
			for _, one := range checks()[at] {
				problems = one.addTo(problems, of)
			}
		}
		for _, problem := range problems {
			findings = append(findings, render.FindingOf(object, problem))
		}
	}
	return findings
}

// addTo earlier problems what a check finds. That replaces a warning with the same reason and field: for example, a wrong schedule is
// only a warning until a CronJob uses it.
func (c check) addTo(earlier []manifest.Problem, of subject) []manifest.Problem {
	found := c.find(of)
	for i, problem := range found {
		found[i].Reason = cmp.Or(problem.Reason, c.reason)
		isRepeated := func(old manifest.Problem) bool { return old.Reason == found[i].Reason && old.Field == problem.Field }
		earlier = slices.DeleteFunc(earlier, func(old manifest.Problem) bool { return old.Warning && old.Field != "" && isRepeated(old) })
	}
	return append(earlier, found...)
}

// Text of a finding, without its level.
func Text(of v1.Finding) string {
	parts := []string{manifest.Position(of.Source, of.Line), of.Object, of.Reason, of.Field, of.Message}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}
