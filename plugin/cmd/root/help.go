package root

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// screen is the width of the help.
const screen = 80

// newHelp is the command that prints the same as --help.
func newHelp(root *cobra.Command) *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND]",
		Short: "Print the help of a command",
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
		Hidden: true, // --help does the same.
		RunE: func(c *cobra.Command, args []string) error {
			of, left, err := root.Find(args)
			if err != nil || len(left) > 0 {
				return exit.Errorf(exit.Usage, "unknown command %q", strings.Join(args, " "))
			}
			_, err = fmt.Fprint(c.OutOrStdout(), help(of))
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
			flags.VisitAll(func(flag *pflag.Flag) { flag.Hidden = false })
			_, err := fmt.Fprintf(c.OutOrStdout(), "All commands take these flags:\n\n%s\n%s\n", usages(flags), exit.Help)
			return err
		},
	}
}

// usages of flags. pflag would add [=true|false] to each switch, which leaves little room for the text.
func usages(flags *pflag.FlagSet) string {
	shown := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.VisitAll(func(flag *pflag.Flag) {
		plain := *flag
		if flag.Value.Type() == "bool" {
			plain.Value = struct{ pflag.Value }{flag.Value} // This hides the method IsBoolFlag.
		}
		shown.AddFlag(&plain)
	})
	return shown.FlagUsagesWrapped(screen)
}

// help of a command: its description, and examples before flags.
func help(of *cobra.Command) string {
	parts := []string{reflow(cmp.Or(of.Long, of.Short))}
	if of.HasExample() {
		parts = append(parts, "Examples:\n"+of.Example)
	}
	parts = append(parts, commandsOf(of)...)
	own := of.LocalNonPersistentFlags()
	for _, section := range factory.Sections(own) {
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		for _, name := range section.Flags {
			flags.AddFlag(own.Lookup(name))
		}
		parts = append(parts, section.Title+":\n"+strings.TrimRight(usages(flags), "\n"))
	}
	usage := of.CommandPath() + strings.TrimPrefix(of.Use, of.Name())
	if !of.HasParent() {
		usage = of.CommandPath() + " COMMAND"
	}
	if strings.Contains(of.Use, "vor/NAME") {
		usage += "\nvor/NAME is a ValdOperatorRelease."
	}
	return strings.Join(append(parts, "Usage: "+usage+"\nFlags of all commands, and exit codes: kubectl chroma options\n"), "\n\n")
}

// reflow a description for the screen. An indented line and an item of a list begin a new line.
func reflow(text string) string {
	var blocks []string
	for line := range strings.SplitSeq(text, "\n") {
		last := len(blocks) - 1
		if last < 0 || line == "" || blocks[last] == "" || blocks[last][0] == ' ' || line[0] == ' ' || line[0] == '-' && line[1] == ' ' {
			blocks = append(blocks, line)
			continue
		}
		blocks[last] += " " + line
	}
	for i, block := range blocks {
		if !strings.HasPrefix(block, " ") {
			blocks[i] = strings.Join(terminal.Wrap(block, screen), "\n")
		}
	}
	return strings.Join(blocks, "\n")
}

// commandsOf a command with what they do, one text for each group.
func commandsOf(of *cobra.Command) []string {
	width := 0
	for _, command := range of.Commands() {
		if command.IsAvailableCommand() {
			width = max(width, len(command.Name()))
		}
	}
	indent := strings.Repeat(" ", width+4)
	var groups []string
	for _, group := range append(of.Groups(), &cobra.Group{Title: "Commands"}) {
		text := ""
		for _, command := range of.Commands() {
			if command.IsAvailableCommand() && command.GroupID == group.ID {
				text += "\n  " + terminal.Pad(command.Name(), width+2) + strings.Join(terminal.Wrap(command.Short, screen-len(indent)), "\n"+indent)
			}
		}
		if text != "" {
			groups = append(groups, group.Title+":"+text)
		}
	}
	return groups
}
