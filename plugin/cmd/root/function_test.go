package root_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/cmd/root"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// withFunction returns a cluster whose function has a version.
func withFunction(t *testing.T, version string) *fixture.Server {
	t.Helper()
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	setField("Function", "function-chroma", "registry.example.org/function-chroma:"+version, "spec", "package")(server)
	return server
}

// runRelease runs a plugin that has a version. The test can change its commands first.
func runRelease(t *testing.T, server *fixture.Server, release, line string, change func(*cobra.Command)) fixture.Result {
	t.Helper()
	streams, _, out, errOut := genericiooptions.NewTestIOStreams()
	plugin := root.NewRelease(streams, func(string) string { return "" }, fixture.Now, release)
	change(plugin)
	code := factory.Execute(t.Context(), plugin, append(strings.Fields(line), "--server", server.URL, "--kubeconfig", os.DevNull))
	return fixture.Result{Out: out.String(), Err: errOut.String(), Code: code}
}

func TestOlderFunctionIsRefused(t *testing.T) {
	const refusal = `error: the installed function v0.1.0 is older than this plugin v0.2.0, so nothing was changed. ` +
		`Upgrade the function first, or use the plugin v0.1.0.
If Helm has installed the function, use helm upgrade. Otherwise, add the options of your installation to this command:
  kubectl chroma install --version v0.2.0 --apply
`
	cases := map[string]struct {
		plugin  string
		fault   fixture.Fault
		refused bool
	}{
		"Older":        {plugin: "v0.2.0", refused: true},
		"Same":         {plugin: "v0.1.0"},
		"Development":  {plugin: ""},
		"NoPermission": {plugin: "v0.2.0", fault: fixture.Forbid("/functions")},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := withFunction(t, "v0.1.0")
			server.Fault = tc.fault
			got := runRelease(t, server, tc.plugin, "hibernate demo --yes", func(*cobra.Command) {})
			if !tc.refused {
				if got.Code != exit.Fine || len(server.Changes()) != 1 {
					t.Errorf("want one change, got %v:\n%s", server.Changes(), got)
				}
				return
			}
			if diff := cmp.Diff(fixture.Result{Err: refusal, Code: exit.Refused}, got); diff != "" || len(server.Changes()) > 0 {
				t.Errorf("want no change, got %v: -want, +got:\n%s", server.Changes(), diff)
			}
		})
	}
}

// A new command fails this test until its author has decided whether it depends on the function.
func TestCommandsThatWorkWithOlderFunction(t *testing.T) {
	want := []string{
		"backup create", "backup list", "check", "completion", "copy", "create", "delete", "explain", "history", "incident list", "incident show",
		"install", "install --apply", "lint", "logs", "options", "port-forward", "render", "report", "status", "token list", "token revoke",
		"uninstall", "upgrade check", "upgrade plan", "version", "volume list",
	}
	withoutWork := func(plugin *cobra.Command) {
		for _, command := range all(plugin) {
			command.Args, command.RunE = cobra.ArbitraryArgs, func(*cobra.Command, []string) error { return nil }
			command.Flags().VisitAll(func(flag *pflag.Flag) { flag.Annotations = nil }) // No flag is required.
		}
	}
	lines := []string{"copy --job", "create --apply", "install --apply"}
	for _, command := range all(newRoot()) {
		if !command.HasSubCommands() {
			lines = append(lines, strings.TrimPrefix(command.CommandPath(), "kubectl chroma "))
		}
	}
	server := withFunction(t, "v0.1.0")
	got := slices.DeleteFunc(lines, func(line string) bool { return runRelease(t, server, "v0.2.0", line, withoutWork).Code == exit.Refused })
	if diff := cmp.Diff(want, slices.Sorted(slices.Values(got))); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
