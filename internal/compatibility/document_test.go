package compatibility_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

// TestDocumentIsCurrent compares docs/reference/compatibility.md with the tables in the code. UPDATE=1 writes it.
func TestDocumentIsCurrent(t *testing.T) {
	document, err := template.New("compatibility.md.tmpl").Funcs(template.FuncMap{"spans": spans, "number": number}).ParseFiles("testdata/compatibility.md.tmpl")
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	err = document.Execute(&out, map[string]any{
		"Formats":              compatibility.Formats(),
		"Steps":                compatibility.Steps(),
		"Compared":             compared(),
		"Passages":             compatibility.Passages(),
		"WaysBack":             compatibility.WaysBack(),
		"AllowDowngrade":       v1alpha1.AnnotationAllowDowngrade,
		"AllowFormatDowngrade": v1alpha1.AnnotationAllowFormatDowngrade,
		"AllowUntestedUpgrade": v1alpha1.AnnotationAllowUntestedUpgrade,
		"AllowProductChange":   v1alpha1.AnnotationAllowProductChange,
	})
	if err != nil {
		t.Fatal(err)
	}
	golden.CompareFile(t, "../../docs/reference/compatibility.md", out.String())
}

// compared returns what the trials compared, each once.
func compared() []string {
	var texts []string
	add := func(trial compatibility.Trial) {
		if !slices.Contains(texts, trial.Compared) {
			texts = append(texts, trial.Compared)
		}
	}
	for _, step := range compatibility.Steps() {
		add(step.Trial)
	}
	for _, passage := range append(compatibility.Passages(), compatibility.WaysBack()...) {
		add(passage.Trial)
	}
	return texts
}

// number of what a trial compared, from 1.
func number(trial compatibility.Trial) int { return slices.Index(compared(), trial.Compared) + 1 }

// spans writes "1.0.0 to 1.0.21, 1.1.0 to 1.1.1".
func spans(list []compatibility.Span) string {
	parts := make([]string, 0, len(list))
	for _, span := range list {
		versions := span.Versions()
		part := versions[0].String()
		if len(versions) > 1 {
			part += " to " + versions[len(versions)-1].String()
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}
