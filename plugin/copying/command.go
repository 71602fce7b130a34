// Package copying is kubectl chroma copy.
package copying

import (
	"context"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job"
)

type options struct {
	change.Options

	source, target     *side
	engine             transfer.Options
	compareOnly        bool
	asJob              bool
	agentImage, output string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{Options: change.Options{Factory: f}, source: &side{role: "source"}, target: &side{role: "target"}}
	command := &cobra.Command{
		Use:   "copy SOURCE TARGET",
		Short: "Copy records from one Chroma to another, and verify them",
		Long: `Copy records from one Chroma to another, and verify them. Each side is the NAME or NAMESPACE/NAME of a Chroma
in any mode, or the URL of any Chroma server. Two URLs need no cluster.

The command compares both sides, writes what differs, and reads the result back. So a second run continues an
interrupted one. It asks before it overwrites or deletes anything, and never deletes a collection.

Chroma cannot list its tenants. Without --tenant, the command copies default_tenant, or the tenant of a limited
token.

A named Chroma is reached through a forwarded port, with a token from its own Secret. Other tokens come from
--source-token-file, --source-token-secret or the variable CHROMA_SOURCE_TOKEN, and likewise for the target.

With --job, a Job in the current namespace does the work, and goes on if you leave. The Job has no permissions,
and no Secret is copied. So a side in another namespace must be a URL, with a Secret for its token. The Job asks
no question: to overwrite or delete, it needs --yes.

The exit code is 3 if the target cannot hold a collection, and 4 if something is not verified.`,
		Example: `  kubectl chroma copy demo big/demo
  kubectl chroma copy http://localhost:8000 demo --dry-run
  kubectl chroma copy restored demo --collection orders --only-missing`,
		Args: factory.Arguments(2, 2, "a source and a target"),
		RunE: func(command *cobra.Command, args []string) error {
			if err := o.validate(command.Flags(), args); err != nil {
				return err
			}
			return o.run(command.Context())
		},
	}
	o.addFlags(command.Flags())
	for _, s := range o.sides() {
		command.MarkFlagsMutuallyExclusive(s.flag(flagTokenFile), s.flag(flagTokenSecret))
		command.MarkFlagsMutuallyExclusive(s.flag(flagCAFile), s.flag(flagCASecret))
	}
	return command
}

func (o *options) sides() []*side { return []*side{o.source, o.target} }

func (o *options) addFlags(flags *pflag.FlagSet) {
	chosen, rename := &o.engine.Selection, &o.engine.Rename
	flags.StringArrayVar(&chosen.Tenants, "tenant", nil, "copy the tenant with this `name`; repeatable")
	flags.StringArrayVar(&chosen.Databases, "database", nil, "copy only databases with this `name`; repeatable")
	flags.StringArrayVar(&chosen.Collections, "collection", nil, "copy only collections with this `name`; repeatable")
	flags.StringVar(&rename.Tenant, "to-tenant", "", "`name` of the tenant in the target")
	flags.StringVar(&rename.Database, "to-database", "", "`name` of the database in the target")
	flags.StringVar(&rename.Name, "to-collection", "", "`name` of the collection in the target")
	flags.BoolVar(&o.compareOnly, "dry-run", false, "only show the differences")
	flags.BoolVar(&o.engine.OnlyMissing, "only-missing", false, "overwrite no record")
	flags.BoolVar(&o.engine.Delete, "delete", false, "delete the records that only the target has")
	flags.BoolVarP(&o.Yes, "yes", "y", false, "overwrite and delete without a question")
	flags.BoolVar(&o.asJob, "job", false, "run in the cluster")
	flags.StringVar(&o.agentImage, "agent-image", "", job.ImageUsage)
	factory.OutputFlag(flags, &o.output)
	for _, s := range o.sides() {
		s.addFlags(flags)
	}
}

func (o *options) validate(flags *pflag.FlagSet, args []string) (err error) {
	// An empty variable of a script must not choose another collection, or another cluster.
	flags.Visit(func(flag *pflag.Flag) {
		list, isList := flag.Value.(pflag.SliceValue)
		empty := flag.Value.Type() == "string" && flag.Value.String() == "" || isList && slices.Contains(list.GetSlice(), "")
		if empty && flag.Name != "kubeconfig" {
			err = exit.Errorf(exit.Usage, "--%s is empty: give it a value, or omit it", flag.Name)
		}
	})
	switch {
	case err != nil:
		return err
	case o.engine.Rename.Name != "" && len(o.engine.Selection.Collections) != 1:
		return exit.Errorf(exit.Usage, "--to-collection needs exactly one --collection")
	case o.agentImage != "" && !o.asJob:
		return exit.Errorf(exit.Usage, "--agent-image is only for --job")
	}
	for i, s := range o.sides() {
		if err = s.parse(args[i]); err == nil && o.asJob {
			err = s.fitsJob(o.Factory)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (o *options) run(ctx context.Context) error {
	for _, s := range o.sides() {
		if err := s.find(ctx, o.Factory); err != nil {
			return err
		}
	}
	if sameServer(o.source, o.target) && overlaps(o.engine) {
		return exit.Errorf(exit.Refused, "the source and the target are the same server, and a collection could be its own target. "+
			"Choose one name and give it another, like --collection books --to-collection books-copy")
	}
	if o.asJob {
		return o.inCluster(ctx)
	}
	return o.here(ctx)
}

// overlaps says whether a chosen collection can be a target, if both sides are one server.
func overlaps(of transfer.Options) bool {
	can := func(chosen []string, renamed string) bool {
		return renamed == "" || len(chosen) == 0 || slices.Contains(chosen, renamed)
	}
	return can(of.Selection.Tenants, of.Rename.Tenant) && can(of.Selection.Databases, of.Rename.Database) && can(of.Selection.Collections, of.Rename.Name)
}
