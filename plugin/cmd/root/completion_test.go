package root_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestCompletion(t *testing.T) {
	cases := map[string]struct {
		reason string
		args   []string
		code   exit.Code
		want   string
	}{
		"Bash": {reason: "The script completes the plugin's own name.", args: []string{"completion", "bash"}, want: "kubectl-chroma"},
		"Zsh":  {reason: "The script completes the plugin's own name.", args: []string{"completion", "zsh"}, want: "#compdef kubectl-chroma"},
		"Fish": {reason: "The script completes the plugin's own name.", args: []string{"completion", "fish"}, want: "kubectl-chroma"},
		"Kubectl": {
			reason: "kubectl runs kubectl_complete-chroma with what is typed.", args: []string{"completion", "kubectl"}, want: "exec kubectl-chroma __complete \"$@\"",
		},
		"Unknown":   {reason: "Another shell is a usage error.", args: []string{"completion", "tcsh"}, code: exit.Usage},
		"Nothing":   {reason: "Without a shell it is a usage error.", args: []string{"completion"}, code: exit.Usage},
		"Completes": {reason: "What kubectl asks for is answered.", args: []string{"__complete", "ren"}, want: "render"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, nil, "", tc.args...)
			if got.Code != tc.code || !strings.Contains(got.Out, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
		})
	}
}
