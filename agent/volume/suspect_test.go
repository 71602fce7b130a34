package volume_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func warns(t *testing.T, folder string, with prepare.Options) bool {
	t.Helper()
	status, err := prepare.Run(t.Context(), folder, with)
	must(t, err)
	return strings.Contains(string(report.Message(status)), "can be old or torn")
}

func TestWarningLastsUntilServerStarts(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	program := server.Require(t, testVersion)
	data, _ := documents(t, program, false)
	unkept := options()
	unkept.KeepLog = false
	for name, tc := range map[string]struct {
		options prepare.Options
		// endAt is the step at which SIGTERM arrives. Without it, the agent is killed before it reports.
		endAt report.Step
	}{
		"EndsInLog":      {options(), report.StepCompleteLog},
		"EndsInBuild":    {options(), report.StepBuildIndex},
		"Unreported":     {options: options()},
		"UnkeptLog":      {options: unkept},
		"UnknownVersion": {options: optionsFor(t, "chroma=1.6.0")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder, first := copyOf(t, data), tc.options
			must(t, os.Truncate(filepath.Join(indexOf(t, folder), "link_lists.bin"), 100))
			ctx, end := context.WithCancel(t.Context())
			defer end()
			first.Progress = func(now report.Progress) {
				if now.Step == tc.endAt {
					end()
				}
			}
			_, _ = prepare.Run(ctx, folder, first)
			if tc.endAt != "" && ctx.Err() == nil {
				t.Fatalf("the agent never reached the step %q", tc.endAt)
			}
			got := []bool{warns(t, folder, tc.options), warns(t, folder, tc.options)}
			server.StopClean(t, server.Start(t, program, server.Options{Volume: folder}))
			if diff := cmp.Diff([]bool{true, true, false}, append(got, warns(t, folder, tc.options))); diff != "" {
				t.Errorf("warnings before and after a server has started: -want, +got:\n%s", diff)
			}
		})
	}
}
