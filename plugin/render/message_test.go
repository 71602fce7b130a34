package render

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestFixInFile(t *testing.T) {
	for command, want := range map[string]string{
		"kubectl edit chroma a":                        "Act. To fix it, edit the file.",
		"kubectl chroma allow downgrade a":             `Act. To fix it, set the annotation chroma.chromadotnet.org/allow-downgrade in the file: use "true".`,
		"kubectl chroma upgrade apply a --image b":     "Act. To fix it, set spec.image to b.",
		"kubectl annotate chroma a b=c":                "Act. To fix it, set the annotation b=c in the file.",
		"kubectl annotate chroma a b-":                 "Act. To fix it, remove b from the file.",
		"kubectl describe pod a":                       "Act.",
		"kubectl create serviceaccount a -n namespace": "Act.",
	} {
		if got := fixInFile(finding.Fix{Purpose: "Act. To fix it", Command: strings.Fields(command)}); got != want {
			t.Errorf("%s: want %q, got %q", command, want, got)
		}
	}
}

func TestNoAdviceForFileHasCommand(t *testing.T) {
	command := regexp.MustCompile(`(kubectl|helm) [a-z]`)
	for _, entry := range finding.Table() {
		if slices.Contains(entry.Conditions, finding.DataRestored) {
			continue // Neither lint nor render shows this condition.
		}
		for _, fix := range entry.Fixes {
			if got := fixInFile(fix); command.MatchString(got) {
				t.Errorf("%s: %s", entry.Reason, got)
			}
		}
		if command.MatchString(entry.Message) {
			t.Errorf("%s: %s", entry.Reason, entry.Message)
		}
	}
}
