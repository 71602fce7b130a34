// Package root has the root command of the plugin.
package root

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/cmd/allow"
	"github.com/function-chroma/function-chroma/plugin/cmd/backup"
	"github.com/function-chroma/function-chroma/plugin/cmd/check"
	"github.com/function-chroma/function-chroma/plugin/cmd/compact"
	"github.com/function-chroma/function-chroma/plugin/cmd/completion"
	"github.com/function-chroma/function-chroma/plugin/cmd/copying"
	"github.com/function-chroma/function-chroma/plugin/cmd/create"
	"github.com/function-chroma/function-chroma/plugin/cmd/deletion"
	"github.com/function-chroma/function-chroma/plugin/cmd/explain"
	"github.com/function-chroma/function-chroma/plugin/cmd/hibernate"
	"github.com/function-chroma/function-chroma/plugin/cmd/history"
	"github.com/function-chroma/function-chroma/plugin/cmd/incident"
	"github.com/function-chroma/function-chroma/plugin/cmd/install"
	"github.com/function-chroma/function-chroma/plugin/cmd/lint"
	"github.com/function-chroma/function-chroma/plugin/cmd/logs"
	"github.com/function-chroma/function-chroma/plugin/cmd/portforward"
	"github.com/function-chroma/function-chroma/plugin/cmd/render"
	"github.com/function-chroma/function-chroma/plugin/cmd/repair"
	"github.com/function-chroma/function-chroma/plugin/cmd/report"
	"github.com/function-chroma/function-chroma/plugin/cmd/restart"
	"github.com/function-chroma/function-chroma/plugin/cmd/restore"
	"github.com/function-chroma/function-chroma/plugin/cmd/status"
	"github.com/function-chroma/function-chroma/plugin/cmd/token"
	"github.com/function-chroma/function-chroma/plugin/cmd/uninstall"
	"github.com/function-chroma/function-chroma/plugin/cmd/upgrade"
	"github.com/function-chroma/function-chroma/plugin/cmd/version"
	"github.com/function-chroma/function-chroma/plugin/cmd/volume"
	"github.com/function-chroma/function-chroma/plugin/cmd/wake"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// Execute the plugin with arguments.
func Execute(ctx context.Context, streams genericiooptions.IOStreams, getenv func(string) string, args []string) exit.Code {
	return ExecuteAt(ctx, streams, getenv, time.Now, args)
}

// ExecuteAt is Execute with a clock.
func ExecuteAt(ctx context.Context, streams genericiooptions.IOStreams, getenv func(string) string, now func() time.Time, args []string) exit.Code {
	return factory.Execute(ctx, New(streams, getenv, now), args)
}

// New plugin with all commands.
func New(streams genericiooptions.IOStreams, getenv func(string) string, now func() time.Time) *cobra.Command {
	return newRelease(streams, getenv, now, live.PluginRelease())
}

// newRelease is New for a version of the plugin.
func newRelease(streams genericiooptions.IOStreams, getenv func(string) string, now func() time.Time, release string) *cobra.Command {
	plugin, f := factory.NewRoot(streams, getenv, now)
	group := func(title string, commands ...*cobra.Command) {
		plugin.AddGroup(&cobra.Group{ID: title, Title: title})
		for _, command := range commands {
			command.GroupID = title
		}
		plugin.AddCommand(commands...)
	}
	group("See what is running", status.New(f), explain.New(f), check.New(f), logs.New(f), history.New(f), portforward.New(f), report.New(f))
	group("Create and change a Chroma",
		create.New(f), upgrade.New(f), restart.New(f), repair.New(f), compact.New(f), hibernate.New(f), wake.New(f), deletion.New(f))
	group("Protect its data", backup.New(f), restore.New(f, copying.Back), copying.New(f), allow.New(f), incident.New(f), volume.New(f), token.New(f))
	group("Without a cluster", lint.New(f), render.New(f))
	group("Set up", install.New(f), uninstall.New(f), version.New(f), completion.New(streams, plugin), newOptions(plugin))
	plugin.SetHelpCommand(newHelp(plugin))
	plugin.SetHelpFunc(func(of *cobra.Command, _ []string) { _, _ = fmt.Fprint(streams.Out, help(of)) })
	version.AddFlag(plugin)
	refuseOlderFunction(plugin, f, release)
	complete(plugin, f)
	return plugin
}

// below a command, all of them.
func below(of *cobra.Command) []*cobra.Command {
	var out []*cobra.Command
	for _, command := range of.Commands() {
		out = append(append(out, command), below(command)...)
	}
	return out
}
