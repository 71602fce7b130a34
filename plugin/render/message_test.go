package render

import (
	"regexp"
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
		"kubectl create serviceaccount a -n namespace": "Act. To fix it: kubectl create serviceaccount a -n namespace",
	} {
		if got := fixInFile(finding.Fix{Purpose: "Act. To fix it", Command: strings.Fields(command)}); got != want {
			t.Errorf("%s: want %q, got %q", command, want, got)
		}
	}
}

func TestNoFixInFileNamesAnExistingObject(t *testing.T) {
	onObject := regexp.MustCompile(`kubectl .*<(name|target|pod|type/name)>`)
	for _, entry := range finding.Table() {
		for _, fix := range entry.Fixes {
			if got := fixInFile(fix); onObject.MatchString(got) {
				t.Errorf("%s: %s", entry.Reason, got)
			}
		}
	}
}
