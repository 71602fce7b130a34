package root_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestExplainKnowsCodesAndFields(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	for argument, tc := range map[string]struct {
		code exit.Code
		want string
	}{
		"503":                          {exit.Fine, "troubleshooting.md#clients-get-503-or-502"},
		"VolumeOutdated":               {exit.Fine, "\nLimits\n  - The whole volume must go back."},
		"418":                          {exit.Fine, "troubleshooting.md\n"},
		"137":                          {exit.Fine, "OOMKilled"},
		"spec.backup":                  {exit.Fine, "kubectl explain chroma.spec.backup\n"},
		"chroma.spec.backup":           {exit.Fine, "kubectl explain chroma.spec.backup\n"},
		"storage.size":                 {exit.Fine, "kubectl explain chroma.spec.storage.size\n"},
		"spec.tolerations[0].key":      {exit.Fine, "kubectl explain chroma.spec.tolerations.key\n"},
		"spec.resources.limits.memory": {exit.Fine, "kubectl explain chroma.spec.resources.limits\n"},
		"spec.vectorEngine":            {exit.Fine, "kubectl explain valdoperatorrelease.spec.vectorEngine\n"},
		"spec.bakup":                   {exit.Usage, "Did you mean backup?"},
		"spec.replicas":                {exit.Usage, "has no replicas"},
	} {
		got := fixture.Run(t, nil, "", "explain", argument, "--kubeconfig", os.DevNull)
		if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
			t.Errorf("%s: want exit code %d and %q, got:\n%s", argument, tc.code, tc.want, got)
		}
		if diff := cmp.Diff(got.String(), fixture.Run(t, server, "", "explain", argument).String()); diff != "" {
			t.Errorf("%s: -without a cluster, +with one:\n%s", argument, diff)
		}
	}
}

func TestExplainNamesSectionsThatExist(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guides/troubleshooting.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, code := range []string{"400", "401", "403", "500", "502", "503"} {
		_, anchor, _ := strings.Cut(fixture.Run(t, nil, "", "explain", code, "--kubeconfig", os.DevNull).Out, ".md#")
		if heading := "## " + strings.ReplaceAll(anchor, "-", " "); anchor == "" || !strings.Contains(strings.ToLower(string(page)), heading) {
			t.Errorf("%s: Troubleshooting lacks the heading %q", code, heading)
		}
	}
}

func TestExplainLeadsToMemorySize(t *testing.T) {
	for _, reason := range []string{"OOMKilled", "RecentlyKilled", "ChromaOutOfMemory", "ChromaMemoryLimitTooLow"} {
		got := fixture.Run(t, nil, "", "explain", reason)
		advice := regexp.MustCompile(`need (\w+):\s+kubectl chroma (create .*)`).FindStringSubmatch(got.Out)
		if advice == nil {
			t.Fatalf("want a size and a command, got:\n%s", got)
		}
		if created := fixture.Run(t, nil, "", strings.Fields(advice[2])...); !strings.Contains(created.Out, "memory: "+advice[1]) {
			t.Errorf("%s: want %s, got:\n%s", reason, advice[1], created)
		}
	}
}
