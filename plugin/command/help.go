package command

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/deprecated"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// screen is the width of the help.
const screen = 80

// newHelp is the command that prints the whole help. --help prints one screen of it.
func newHelp(root *cobra.Command) *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND]",
		Short: "Print all details of a command",
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			var names []string
			if of, left, _ := root.Find(args); len(left) == 0 {
				for _, command := range of.Commands() {
					if command.IsAvailableCommand() {
						names = append(names, cobra.CompletionWithDesc(command.Name(), command.Short))
					}
				}
			}
			return names, cobra.ShellCompDirectiveNoFileComp
		},
		Hidden: true, // The last line of the help names it.
		RunE: func(c *cobra.Command, args []string) error {
			of, left, err := root.Find(args)
			if err != nil || len(left) > 0 {
				return exit.Errorf(exit.Usage, "unknown command %q", strings.Join(args, " "))
			}
			_, err = fmt.Fprint(c.OutOrStdout(), help(of, true))
			return err
		},
	}
}

// newOptions is the command that prints what the help of the others leaves out.
func newOptions(root *cobra.Command) *cobra.Command {
	return &cobra.Command{
		Use:     "options",
		Short:   "Print the flags and exit codes of all commands",
		Long:    "Print the flags that all commands take, like --namespace, --context and --as, and the exit codes.\n\n" + exit.Help,
		Example: `  kubectl chroma options`,
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			flags := root.PersistentFlags()
			flags.VisitAll(func(flag *pflag.Flag) { flag.Hidden = deprecated.Is(flag) })
			_, err := fmt.Fprintf(c.OutOrStdout(), "All commands take these flags:\n\n%s\n%s\n", flags.FlagUsagesWrapped(screen), exit.Help)
			return err
		},
	}
}

// help of a command: examples before flags. Without details it fits one screen.
func help(of *cobra.Command, details bool) string {
	parts := []string{of.Short}
	if details {
		parts = []string{of.Long}
	}
	if of.HasExample() {
		parts = append(parts, "Examples:\n"+of.Example)
	}
	if of.HasAvailableSubCommands() {
		parts = append(parts, "Commands:\n"+commandsOf(of, details))
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	of.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
		if _, rare := flag.Annotations[factory.AnnotationRare]; flag.Name != "help" && (details || !rare) {
			flags.AddFlag(flag)
		}
	})
	if flags.HasAvailableFlags() {
		parts = append(parts, "Flags:\n"+strings.TrimRight(flags.FlagUsagesWrapped(screen), "\n"))
	}
	path := strings.TrimPrefix(of.CommandPath(), of.Root().CommandPath())
	usage := "Usage: " + of.Root().CommandPath() + strings.TrimSuffix(path, of.Name()) + of.Use
	if !of.HasParent() {
		usage = "Usage: " + of.CommandPath() + " COMMAND"
	}
	if strings.Contains(of.Use, "vor/NAME") {
		usage += "\nvor/NAME is a ValdOperatorRelease."
	}
	return strings.Join(append(parts, usage+"\nMore: kubectl chroma help"+path+", kubectl chroma options\n"), "\n\n")
}

// commandsOf a command, with what they do. The root command has too many for one screen, so --help has only their names.
func commandsOf(of *cobra.Command, details bool) string {
	var lines []string
	for _, group := range append(of.Groups(), &cobra.Group{}) {
		var names []string
		for _, command := range of.Commands() {
			if !command.IsAvailableCommand() || command.GroupID != group.ID {
				continue
			}
			names = append(names, command.Name())
			if details || group.ID == "" {
				lines = append(lines, "  "+terminal.Pad(command.Name(), command.NamePadding())+" "+command.Short)
			}
		}
		if !details && group.ID != "" {
			lines = append(lines, "  "+terminal.Pad(group.Title+":", screen/4)+" "+strings.Join(names, ", "))
		}
	}
	return strings.Join(lines, "\n")
}
