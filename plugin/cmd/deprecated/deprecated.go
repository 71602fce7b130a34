// Package deprecated keeps the commands, flags and names of reasons that an earlier release had. The help does not show them.
// Each one prints its replacement on standard error, and keeps its standard output and exit codes for scripts.
package deprecated

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/plugin/factory"
)

// replacement is the key of a flag's annotation that says what to use instead.
const replacement = "deprecated"

// Attach the old commands and flags to the root command, which has all current commands.
func Attach(root *cobra.Command, f factory.Factory) {
	for _, old := range []struct {
		command *cobra.Command
		instead string
	}{
		{newAcceptClaim(f), "kubectl chroma volume accept NAME"},
		{newAdopt(f, root), "kubectl chroma volume adopt PVC"},
		{newClaims(f), "kubectl chroma volume list"},
		{newEndpoint(f), "kubectl get chroma NAME -o jsonpath={.status.endpoint}"},
		{newEvents(f), "kubectl chroma status NAME --verbose"},
		{newTree(f), "kubectl chroma status NAME --verbose"},
	} {
		old.command.Hidden = true
		old.command.Short = "Deprecated. Use: " + old.instead
		old.command.Long = old.command.Short + "\n\n" + old.command.Long
		old.command.PreRun = func(c *cobra.Command, _ []string) { warn(f, "the command "+c.Name(), "Use: "+old.instead) }
		root.AddCommand(old.command)
	}
	replace(root, newCheck(f))
	replace(root, newExplain(f))
	replace(root, newReport(f))
	replace(root, newRestart(f))
	replace(child(root, "incident"), newDeclare(f))
	extendInstall(f, child(root, "install"))
	extendRestore(f, root, child(root, "restore"))
	extendStatus(f, child(root, "status"))
	extendVersion(f, child(root, "version"))
	extendConnection(f, root.PersistentFlags())

	validate := root.PersistentPreRunE
	root.PersistentPreRunE = func(c *cobra.Command, args []string) error {
		c.Flags().Visit(func(flag *pflag.Flag) {
			if Is(flag) {
				warn(f, "--"+flag.Name, flag.Annotations[replacement][0])
			}
		})
		return validate(c, args)
	}
}

// Is a flag deprecated?
func Is(flag *pflag.Flag) bool { return flag.Annotations[replacement] != nil }

// mark a flag as deprecated. With pflag's own mark, Cobra would print the warning on standard output.
func mark(flags *pflag.FlagSet, name, advice string) {
	flag := flags.Lookup(name)
	flag.Hidden, flag.Annotations = true, map[string][]string{replacement: {advice}}
}

func warn(f factory.Factory, what, advice string) {
	_, _ = fmt.Fprintf(f.Streams.ErrOut, "warning: %s is deprecated. %s\n", what, advice)
}

func child(parent *cobra.Command, name string) *cobra.Command {
	commands := parent.Commands()
	return commands[slices.IndexFunc(commands, func(c *cobra.Command) bool { return c.Name() == name })]
}

// replace a current command with the same command that also has old flags.
func replace(parent, with *cobra.Command) {
	current := child(parent, with.Name())
	with.GroupID = current.GroupID
	parent.RemoveCommand(current)
	parent.AddCommand(with)
}
