// Package command has the root command of the plugin.
package command

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/allow"
	"github.com/function-chroma/function-chroma/plugin/backup"
	"github.com/function-chroma/function-chroma/plugin/check"
	"github.com/function-chroma/function-chroma/plugin/cmd/render"
	"github.com/function-chroma/function-chroma/plugin/cmd/status"
	"github.com/function-chroma/function-chroma/plugin/completion"
	"github.com/function-chroma/function-chroma/plugin/copying"
	"github.com/function-chroma/function-chroma/plugin/create"
	"github.com/function-chroma/function-chroma/plugin/deletion"
	"github.com/function-chroma/function-chroma/plugin/deprecated"
	"github.com/function-chroma/function-chroma/plugin/explain"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/history"
	"github.com/function-chroma/function-chroma/plugin/incident"
	"github.com/function-chroma/function-chroma/plugin/install"
	"github.com/function-chroma/function-chroma/plugin/lint"
	"github.com/function-chroma/function-chroma/plugin/logs"
	"github.com/function-chroma/function-chroma/plugin/portforward"
	"github.com/function-chroma/function-chroma/plugin/report"
	"github.com/function-chroma/function-chroma/plugin/restart"
	"github.com/function-chroma/function-chroma/plugin/token"
	"github.com/function-chroma/function-chroma/plugin/upgrade"
	"github.com/function-chroma/function-chroma/plugin/version"
	"github.com/function-chroma/function-chroma/plugin/volume"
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
		create.New(f), upgrade.New(f), restart.New(f), restart.NewRepair(f), restart.NewCompact(f), backup.NewHibernate(f), backup.NewWake(f), deletion.New(f))
	group("Protect its data", backup.New(f), backup.NewRestore(f), copying.New(f), allow.New(f), incident.New(f), volume.New(f), token.New(f))
	group("Without a cluster", lint.New(f), render.New(f))
	group("Set up", install.New(f), install.NewUninstall(f), version.New(f), completion.New(streams, plugin), newOptions(plugin))
	plugin.SetHelpCommand(newHelp(plugin))
	plugin.SetHelpFunc(func(of *cobra.Command, _ []string) { _, _ = fmt.Fprint(streams.Out, help(of)) })
	version.AddFlag(plugin)
	deprecated.Attach(plugin, f)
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
