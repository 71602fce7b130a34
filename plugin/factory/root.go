package factory

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// Execute the command that the arguments name, and print its error.
func Execute(ctx context.Context, root *cobra.Command, args []string) exit.Code {
	root.SetArgs(withDryRunValue(root, args))
	err := root.ExecuteContext(ctx)
	code := exit.CodeOf(err)
	if err == nil || err.Error() == "" {
		return code
	}
	_, _ = fmt.Fprintln(root.ErrOrStderr(), "error: "+err.Error())
	if code == exit.Usage {
		_, _ = fmt.Fprintln(root.ErrOrStderr(), "See --help.")
	}
	return code
}

// NewRoot returns a command with the common flags and no subcommands, and the Factory for them.
func NewRoot(streams genericiooptions.IOStreams, getenv func(string) string, now func() time.Time) (*cobra.Command, Factory) {
	color := terminal.Auto
	root := &cobra.Command{
		Use:   "kubectl-chroma",
		Short: "Manage Chroma and Vald on Crossplane",
		Long: `Manage Chroma and Vald on Crossplane.

The plugin uses the code of the composition function, so both decide the same if they have the same version.`,
		Example: `  kubectl chroma check                            # what the cluster lacks
  kubectl chroma create demo --apply              # a first Chroma
  kubectl chroma status                           # what runs, and what is wrong
  kubectl chroma explain demo                     # the cause, and how to fix it
  kubectl chroma upgrade plan demo --image 1.5.9  # preview an upgrade`,
		Annotations:       map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl chroma"},
		SilenceErrors:     true,
		SilenceUsage:      true,
		DisableAutoGenTag: true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return exit.With(exit.Usage, unknownCommand(c, args[0]))
		},
		SuggestionsMinimumDistance: 2,
		// Cobra checks these flags too, but without the exit code.
		PersistentPreRunE: func(c *cobra.Command, _ []string) error {
			return exit.With(exit.Usage, errors.Join(c.ValidateRequiredFlags(), explainGroup(c.ValidateFlagGroups())))
		},
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	root.SetIn(streams.In)
	root.SetOut(streams.Out)
	root.SetErr(streams.ErrOut)
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return exit.With(exit.Usage, explainValue(err)) })

	flags := root.PersistentFlags()
	connection := NewConnection(flags)
	// These would fill the page of each command.
	flags.VisitAll(func(flag *pflag.Flag) {
		flag.Hidden = !slices.Contains([]string{"namespace", "context", "kubeconfig", "request-timeout"}, flag.Name)
	})
	OneOf(flags, &color, "color", "", "color the output: `auto|always|never`; auto means on a terminal, unless NO_COLOR is set",
		terminal.Auto, terminal.Always, terminal.Never)

	return root, Factory{Streams: streams, Connection: connection, Color: &color, NoHeaders: new(bool), Getenv: getenv, Now: now}
}
