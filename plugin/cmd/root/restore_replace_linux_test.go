package root_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/replace"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// With the old choice, the same command would return to the data of yesterday.
func TestDeclinedReplacementForgetsItsChoice(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newReplacing(t, "backup")
	r.failing = "backup"
	r.CatchUp()
	answers := []string{"y", "n"}
	got := fixture.AtTerminal(t, r.Server, func() (next string) {
		next, answers = answers[0], answers[1:]
		return next
	}, strings.Fields(intoDemo+"--replace --at 10m -n default")...)
	if got.Code != exit.Error || len(answers) > 0 || r.demo().GetAnnotations()[replace.AnnotationIntent] != "" {
		t.Errorf("want two questions and no stored choice, got the annotations %q after:\n%s", r.demo().GetAnnotations(), got)
	}
	r.wantPolicies("Retain")
}
