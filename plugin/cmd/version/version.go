// Package version is kubectl chroma version.
package version

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/function-chroma/function-chroma/internal/cluster"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
)

// New command.
func New(f factory.Factory) *cobra.Command {
	var clientOnly bool
	command := &cobra.Command{
		Use:     "version",
		Short:   "Print the versions of the plugin and of the function",
		Long:    "Print the version of the plugin, and the versions of the functions in the cluster.",
		Example: `  kubectl chroma version --client`,
		Args:    factory.Arguments(0, 0, "no arguments"),
		RunE: func(command *cobra.Command, _ []string) error {
			if err := printClient(f.Streams.Out); err != nil || clientOnly {
				return err
			}
			return functions(command.Context(), f)
		},
	}
	command.Flags().BoolVar(&clientOnly, "client", false, "print only the version of the plugin, without a cluster")
	return command
}

// AddFlag --version to the root command. Cobra's own flag needs templates, which make the program larger.
func AddFlag(root *cobra.Command) {
	wanted := root.Flags().Bool("version", false, "print the version of the plugin")
	run := root.RunE
	root.RunE = func(command *cobra.Command, args []string) error {
		if *wanted {
			return printClient(command.OutOrStdout())
		}
		return run(command, args)
	}
}

func printClient(to io.Writer) error {
	version := "(devel)"
	if info, ok := debug.ReadBuildInfo(); ok {
		version = cmp.Or(info.Main.Version, version)
	}
	_, err := fmt.Fprintf(to, "kubectl-chroma %s (%s/%s, %s)\n", version, runtime.GOOS, runtime.GOARCH, runtime.Version())
	return err
}

// functions of this project in the cluster.
func functions(ctx context.Context, f factory.Factory) error {
	client, err := f.Client()
	if err != nil {
		return err
	}
	objects, err := client.List(ctx, cluster.Function(), "", "")
	if apierrors.IsForbidden(err) {
		const note = "note: to see the version of the function, you need the role " + manifests.ClusterViewRole
		_, _ = fmt.Fprintln(f.Streams.ErrOut, note)
		return nil
	}
	for _, object := range objects {
		if pipeline.IsFunction(object.GetName()) {
			_, _ = fmt.Fprintln(f.Streams.Out, object.GetName(), live.Text(object, "spec", "package"))
		}
	}
	return err
}
