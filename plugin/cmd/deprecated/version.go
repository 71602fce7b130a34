package deprecated

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// extendVersion with --output.
func extendVersion(f factory.Factory, command *cobra.Command) {
	withOutput(command, "Use: kubectl chroma version, or kubectl get functions -o json", func(ctx context.Context, _ []string, format string) error {
		out := v1.Version{Header: v1.HeaderOf(v1.KindVersion), ClientVersion: clientVersion()}
		var err error
		if clientOnly, _ := command.Flags().GetBool("client"); !clientOnly {
			out.Functions, err = installedFunctions(ctx, f)
		}
		// The version of the plugin is printed also without a cluster.
		return errors.Join(terminal.Document(f.Streams.Out, format, out), err)
	})
}

// clientVersion as the Go linker recorded it.
func clientVersion() v1.ClientVersion {
	out := v1.ClientVersion{Version: "(devel)", GoVersion: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return out
	}
	out.Version = cmp.Or(info.Main.Version, out.Version)
	for _, setting := range info.Settings {
		switch setting.Key {
		case "vcs.revision":
			out.Commit = setting.Value
		case "vcs.time":
			out.Time = setting.Value
		}
	}
	return out
}

func installedFunctions(ctx context.Context, f factory.Factory) ([]v1.InstalledFunction, error) {
	client, err := f.Client()
	if err != nil {
		return nil, err
	}
	functions, err := client.List(ctx, cluster.Function(), "", "")
	var out []v1.InstalledFunction
	for _, function := range functions {
		if pipeline.IsFunction(function.GetName()) {
			out = append(out, v1.InstalledFunction{
				Name: function.GetName(), Package: live.Text(function, "spec", "package"), Healthy: live.ConditionOf(function, "Healthy").Status,
			})
		}
	}
	return out, err
}
