package deprecated

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/plugin/cmd/incident"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// extendConnection with the flags that all commands took.
func extendConnection(f factory.Factory, flags *pflag.FlagSet) {
	// The plugin never used the discovery of the API server, which is all that the cache held.
	flags.String("cache-dir", "", "has no effect")
	mark(flags, "cache-dir", "Omit it: the plugin has no cache.")
	flags.Func("as-user-extra", "an extra attribute of the impersonated user, as key=value", func(pair string) error {
		// kubectl also ignores a value without a key.
		if key, value, found := strings.Cut(pair, "="); found {
			f.Connection.ImpersonateExtra(key, value)
		}
		return nil
	})
	mark(flags, "as-user-extra", "Use the field as-user-extra of the user in the kubeconfig.")
}

// newDeclare is incident declare with --force.
func newDeclare(f factory.Factory) *cobra.Command {
	var force bool
	command := incident.NewDeclare(f, &force)
	command.Flags().BoolVar(&force, "force", false, "write the annotation although it contradicts the version record")
	mark(command.Flags(), "force", "Use: kubectl annotate chroma NAME "+chroma.AnnotationDeclaredDataVersion+"=VERSION/INCIDENT")
	return command
}

// extendInstall with --output, and with --namespace for the namespace of Crossplane.
func extendInstall(f factory.Factory, command *cobra.Command) {
	const current = "crossplane-namespace"
	flags := command.Flags()
	factory.OneOf(flags, new(string), "output", "o", "print `yaml`", terminal.YAML)
	mark(flags, "output", "Omit it: install always prints YAML.")
	command.PreRunE = func(*cobra.Command, []string) error {
		if f.NamespaceFlag() == "" || flags.Changed(current) {
			return nil
		}
		warn(f, "--namespace of install", "Use: --"+current+" "+f.NamespaceFlag())
		return flags.Set(current, f.NamespaceFlag())
	}
}

// withOutput adds --output to a command. With the flag, the command runs another function.
func withOutput(command *cobra.Command, advice string, run func(ctx context.Context, args []string, format string) error) {
	var format string
	factory.OutputFlag(command.Flags(), &format)
	mark(command.Flags(), "output", advice)
	current := command.RunE
	command.RunE = func(c *cobra.Command, args []string) error {
		if format == "" {
			return current(c, args)
		}
		return run(c.Context(), args, format)
	}
}

// extendRestore with --as for the name of the new Chroma. If another flag names the target, --as is kubectl's flag.
func extendRestore(f factory.Factory, root, command *cobra.Command) {
	flags := command.Flags()
	as := flags.String("as", "", "the name of the new Chroma")
	flags.Lookup("as").Hidden = true
	// The hook of the root command requires --name or --into, so a PreRunE would be too late.
	command.PersistentPreRunE = func(c *cobra.Command, args []string) (err error) {
		switch {
		case !flags.Changed("as"):
		case flags.Changed("name"), flags.Changed("into"):
			err = root.PersistentFlags().Set("as", *as)
		default:
			warn(f, "--as of restore", "Use: --name")
			err = flags.Set("name", *as)
		}
		return errors.Join(err, root.PersistentPreRunE(c, args))
	}
}
