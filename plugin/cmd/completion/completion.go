// Package completion is kubectl chroma completion.
package completion

import (
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/function-chroma/function-chroma/internal/exit"
)

// New command. The scripts come from the root command.
func New(streams genericiooptions.IOStreams, root *cobra.Command) *cobra.Command {
	scripts := map[string]func() error{
		"bash":       func() error { return root.GenBashCompletionV2(streams.Out, true) },
		"zsh":        func() error { return root.GenZshCompletion(streams.Out) },
		"fish":       func() error { return root.GenFishCompletion(streams.Out, true) },
		"powershell": func() error { return root.GenPowerShellCompletionWithDesc(streams.Out) },
		"kubectl": func() error {
			_, err := fmt.Fprintln(streams.Out, "#!/bin/sh\nexec kubectl-chroma __complete \"$@\"")
			return err
		},
	}
	return &cobra.Command{
		Use:   "completion bash|zsh|fish|powershell|kubectl",
		Short: "Print a script that completes commands, flags and names",
		Long: `Print a script that completes commands, flags and names. The scripts for shells complete kubectl-chroma. To complete
"kubectl chroma", save the script for kubectl as an executable kubectl_complete-chroma in your PATH.`,
		Example: `  # kubectl chroma <TAB>
  kubectl chroma completion kubectl > ~/.local/bin/kubectl_complete-chroma
  chmod +x ~/.local/bin/kubectl_complete-chroma

  # kubectl-chroma <TAB>
  source <(kubectl chroma completion bash)`,
		ValidArgs: []string{"bash", "zsh", "fish", "powershell", "kubectl"},
		Args: func(command *cobra.Command, args []string) error {
			return exit.With(exit.Usage, cobra.MatchAll(cobra.ExactArgs(1), cobra.OnlyValidArgs)(command, args))
		},
		DisableFlagsInUseLine: true,
		RunE:                  func(_ *cobra.Command, args []string) error { return scripts[args[0]]() },
	}
}
