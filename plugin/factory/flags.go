package factory

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// Group is a command that only has subcommands.
func Group(command *cobra.Command, subcommands ...*cobra.Command) *cobra.Command {
	names := make([]string, 0, len(subcommands))
	for _, subcommand := range subcommands {
		names = append(names, subcommand.Name())
	}
	command.Args = Arguments(0, 0, strings.Join(names, " or "))
	command.RunE = func(command *cobra.Command, _ []string) error { return command.Help() }
	command.AddCommand(subcommands...)
	return command
}

// OneOf adds a flag that takes one of a few values. Another value is a usage error before the command starts.
func OneOf(flags *pflag.FlagSet, to *string, name, shorthand, usage string, values ...string) {
	flags.FuncP(name, shorthand, usage, func(value string) error {
		if value != "" && !slices.Contains(values, value) {
			return fmt.Errorf("must be %s", strings.Join(values, " or "))
		}
		*to = value
		return nil
	})
}

// OutputFlag adds --output to a command that prints text by default.
func OutputFlag(flags *pflag.FlagSet, output *string) {
	OneOf(flags, output, "output", "o", "print `json|yaml` instead of text", terminal.JSON, terminal.YAML)
}

// AllNamespacesFlag adds --all-namespaces.
func AllNamespacesFlag(flags *pflag.FlagSet, all *bool) {
	flags.BoolVarP(all, "all-namespaces", "A", false, "include all namespaces")
}

// Arguments checks the number of arguments. What they are is part of the error.
func Arguments(least, most int, what string) cobra.PositionalArgs {
	return func(command *cobra.Command, args []string) error {
		if most == 0 && len(args) > 0 {
			return exit.Errorf(exit.Usage, "unexpected argument %q: %s takes %s", args[0], command.CommandPath(), what)
		}
		if len(args) < least || len(args) > most {
			return exit.Errorf(exit.Usage, "%s takes %s, but got %d", command.CommandPath(), what, len(args))
		}
		return nil
	}
}
