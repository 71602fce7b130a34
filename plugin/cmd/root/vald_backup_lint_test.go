package root_test

import (
	"os"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestLintRefusesImpossibleValdBackup(t *testing.T) {
	skip.Below(t, level.Merge)
	const backup = "\nspec:\n  backup: {schedule: '@daily', repositorySecret: {name: a}}\n"
	for name, tc := range map[string]struct {
		example, old, changed, want string
		flags                       []string
	}{
		"Objects": {
			example: "vald-clusters.yaml", old: "\nspec:\n", changed: backup, want: "BackupNeedsLocalVald",
			flags: []string{"--composition", "../../../examples/settings/vald-delivery.yaml"},
		},
		"TLS": {
			example: "vald-single.yaml", old: "grpc:", changed: "server_config: {tls: {enabled: true}}\n            grpc:",
			want: "BackupCannotReachVald: A backup cannot read this Vald: it uses TLS",
		},
		"Schedule": {example: "vald-single.yaml", old: "0 3 * * *", changed: "0 25 * * *", want: "spec.backup.schedule"},
	} {
		t.Run(name, func(t *testing.T) {
			example, err := os.ReadFile("../../../examples/" + tc.example)
			if err != nil {
				t.Fatal(err)
			}
			got := fixture.Run(t, nil, strings.Replace(string(example), tc.old, tc.changed, 1), append([]string{"lint", "-f", "-"}, tc.flags...)...)
			if got.Code == exit.Fine || !strings.Contains(got.Out, tc.want) {
				t.Errorf("want an error with %q, got %s", tc.want, got)
			}
		})
	}
}
