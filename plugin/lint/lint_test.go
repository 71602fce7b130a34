package lint

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/render"
)

func chromaWith(spec string) string {
	if !strings.Contains(spec, "storage:") {
		spec += ", storage: {size: 1Gi}"
	}
	if !strings.Contains(spec, "resources:") && !strings.Contains(spec, "distributed") {
		spec += ", resources: {limits: {memory: 1Gi}}"
	}
	return "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\nmetadata: {name: demo}\nspec: {" + spec + "}\n"
}

func lintOf(t *testing.T, file string) []v1.Finding {
	t.Helper()
	findings, err := Run(t.Context(), render.Files{Generated: []byte(file)})
	if err != nil {
		t.Fatal(err)
	}
	return findings
}

func TestExplainKnowsEachCheck(t *testing.T) {
	for _, stage := range checks() {
		for _, one := range stage {
			if finding.Lookup(one.reason).Message == "" {
				t.Errorf("the reason %q of a check has no entry in internal/finding", one.reason)
			}
		}
	}
}

// A file has no cluster in which a command could run.
func TestNoAdviceForFileHasCommand(t *testing.T) {
	command := regexp.MustCompile(`(kubectl|helm) [a-z]`)
	for _, entry := range finding.Table() {
		isOwn := slices.ContainsFunc(finding.Lint(), func(own finding.Entry) bool { return own.Reason == entry.Reason })
		if isOwn || slices.Contains(entry.Conditions, finding.DataRestored) {
			continue // Neither lint nor render prints these entries.
		}
		texts := []string{entry.Message}
		for _, fix := range entry.Fixes {
			texts = append(texts, fix.ForFile)
		}
		if at := slices.IndexFunc(texts, command.MatchString); at >= 0 {
			t.Errorf("%s: %s", entry.Reason, texts[at])
		}
	}
}

func TestErrorHidesNoOtherWarning(t *testing.T) {
	invalid := strings.Replace(chromaWith("hibernate: false"), "demo", "A_", 1)
	findings := lintOf(t, invalid+"---\n"+invalid)
	if !slices.ContainsFunc(findings, func(f v1.Finding) bool { return f.Reason == string(finding.DuplicateObject) }) {
		t.Errorf("want a warning of the duplicate, got %v", findings)
	}
}
