// Package copying is kubectl chroma copy.
package copying

import (
	"cmp"
	"context"
	"fmt"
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

	source, target                                             *side
	choice                                                     job.Choice
	onlyMissing, deleteSurplus, compareOnly, allTenants, asJob bool
	agentImage, output                                         string

	// restores says that the command restore runs the copy, and has asked its own question.
	restores    bool
	choiceFlags []string
	tenants     knownTenants
	// typed has the words after the name of the command.
	typed []string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{Factory: f, source: &side{role: roleSource}, target: &side{role: "target"}}
	command := &cobra.Command{
		Use:   "copy SOURCE TARGET",
		Short: "Copy records between two Chromas or two Valds, and verify them",
		Long: `kubectl chroma copy old new copies the records of the Chroma old into the Chroma new. It reads them back, and
compares some searches. It writes only what differs, so a second run continues an interrupted one. It asks before it
overwrites or deletes anything. It never deletes a collection. If a record fails, it deletes nothing in that collection.
If a collection of the source shows damage, the command only adds its missing records, and does not verify the copy.

Sides: each is the NAME or NAMESPACE/NAME of a Chroma in any mode, or the URL of any Chroma server. Two URLs need
no cluster.

Tenants: without --all-tenants or --tenant, the command copies default_tenant, or the tenant of a limited token.
If it would leave out collections of other tenants, it writes nothing, and asks you to choose. Only a named Chroma can
list its tenants. For a distributed one, a short Job does that.

Tokens: a named Chroma is reached through a forwarded port, with a token from its own Secret. Other tokens come from
--source-token-file, --source-token-secret or the variable CHROMA_SOURCE_TOKEN, and likewise for the target.

In the cluster: with --job, a Job in the current namespace does the work, and goes on if you leave. The Job has no
permissions, and no Secret is copied. So a side in another namespace must be a URL, with a Secret for its token.
The Job asks no question: to overwrite or delete, it needs --yes.

Vald: both sides can be a Vald, as vor/NAME or NAMESPACE/vor/NAME. vrs/NAME is one ValdRelease. With delivery: Objects,
--source-context and --target-context choose the clusters in which the Valds run. The agents of the source first index
their new vectors, one at a time and also in a dry run. The target indexes and saves. Vald has no tenants, collections
or tokens, so a Job also reaches other namespaces.

The exit code is 3 if the target cannot hold a collection, and 4 if something is not verified.`,
		Example: `  kubectl chroma copy old new --all-tenants
  kubectl chroma copy http://localhost:8000 big/demo --dry-run
  kubectl chroma copy restored demo --collection orders --only-missing
  kubectl chroma copy blue/vor/search green/vor/search
  kubectl chroma copy vor/old vor/new --source-context a --target-context b`,
		Args: factory.Arguments(2, 2, "a source and a target"),
		RunE: func(command *cobra.Command, args []string) error {
			if err := o.validate(command.Context(), command.Flags(), args); err != nil {
				return err
			}
			o.typed = typedWords(command.Flags(), args)
			return o.run(command.Context())
		},
	}
	o.addFlags(command.Flags())
	command.MarkFlagsMutuallyExclusive("tenant", "all-tenants")
	for _, s := range o.sides() {
		command.MarkFlagsMutuallyExclusive(s.flag(flagTokenFile), s.flag(flagTokenSecret))
		command.MarkFlagsMutuallyExclusive(s.flag(flagCAFile), s.flag(flagCASecret))
	}
	return command
}

func (o *options) sides() []*side { return []*side{o.source, o.target} }

func (o *options) addFlags(flags *pflag.FlagSet) {
	o.choiceFlags = o.choice.AddFlags(flags, "copy")
	flags.BoolVar(&o.allTenants, "all-tenants", false, "copy each tenant of a named Chroma")
	flags.BoolVar(&o.compareOnly, "dry-run", false, "only show the differences")
	flags.BoolVar(&o.onlyMissing, "only-missing", false, "overwrite no record")
	flags.BoolVar(&o.deleteSurplus, "delete", false, "delete the records that only the target has")
	flags.BoolVarP(&o.Yes, "yes", "y", false, "overwrite and delete without a question")
	flags.BoolVar(&o.asJob, "job", false, "run in the cluster")
	flags.StringVar(&o.agentImage, "agent-image", "", job.ImageUsage)
	factory.OutputFlag(flags, &o.output)
	factory.Arrange(flags,
		factory.Section{Title: "What to copy", Flags: append([]string{"all-tenants"}, o.choiceFlags...)},
		factory.Section{Title: "Records that the target has", Flags: []string{"only-missing", "delete", "yes"}},
		factory.Section{Title: "In the cluster", Flags: []string{"job", "agent-image"}},
		factory.Section{Title: "Reach the source", Flags: o.source.addFlags(flags)},
		factory.Section{Title: "Reach the target", Flags: o.target.addFlags(flags)},
	)
}

func (o *options) validate(ctx context.Context, flags *pflag.FlagSet, args []string) (err error) {
	if err := cmp.Or(job.RefuseEmpty(flags), o.choice.Validate()); err != nil {
		return err
	}
	if o.agentImage != "" && !o.asJob && !o.allTenants {
		return exit.Errorf(exit.Usage, "--agent-image is only for --job and --all-tenants")
	}
	o.source.parseVald(ctx, o.Factory, args[0])
	o.target.parseVald(ctx, o.Factory, args[1])
	if o.source.vald != nil || o.target.vald != nil {
		return o.validateValds(flags)
	}
	for i, s := range o.sides() {
		if err = s.parse(args[i]); err == nil && o.asJob {
			err = s.fitsJob(o.Factory)
		}
		if err != nil {
			return err
		}
	}
	if o.allTenants && o.source.url != nil {
		return exit.Errorf(exit.Usage, "--all-tenants needs the NAME of a Chroma as the source, "+
			"because the API cannot list tenants. Name each with --tenant")
	}
	return nil
}

// engine returns the options of the engine.
func (o *options) engine() transfer.Options {
	engine, _ := transfer.OptionsOf(o.choice.Choice) // It is validated.
	engine.OnlyMissing, engine.Delete, engine.DryRun, engine.Confirmed = o.onlyMissing, o.deleteSurplus, o.compareOnly, o.Yes || o.restores
	engine.Suspicion = reportedDamage(o.source.view)
	if o.source.vald != nil {
		engine.Suspicion = o.source.vald.suspicion()
	}
	return engine
}

func (o *options) run(ctx context.Context) error {
	if o.source.vald != nil {
		return o.runValds(ctx)
	}
	for _, s := range o.sides() {
		if err := s.find(ctx, o.Factory); err != nil {
			return err
		}
	}
	if sameServer(o.source, o.target) && overlaps(o.engine()) {
		return exit.Errorf(exit.Refused, "the source and the target are the same server, and a collection could be its own target. "+
			"Choose one name and give it another, like --collection books --to-collection books-copy")
	}
	if !o.asJob { // A Job waits for a server that starts.
		if err := o.unready(ctx); err != nil {
			return err
		}
	}
	o.warnOfDamage()
	if o.tenants = o.listTenants(ctx); o.allTenants {
		if o.tenants.err != nil {
			return cmp.Or(o.unready(ctx), fmt.Errorf("%w\nYou can also name each tenant with --tenant", o.tenants.err))
		}
		o.choice.Tenants = o.tenants.all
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
