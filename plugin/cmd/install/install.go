// Package install is kubectl chroma install: what a Crossplane package cannot contain, and the packages.
package install

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/package/setup"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/manifest/inputfile"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

type options struct {
	change.Options
	with        cluster.Parameters
	apply, wait bool
	inputFile   string
	// choseRoles tells --aggregate-roles=false from a forgotten flag.
	choseRoles bool
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{Factory: f}
	command := &cobra.Command{
		Use:   "install",
		Short: "Print or apply the manifests of an installation",
		Long: `Print the manifests of an installation in the order in which to apply them: the permissions of Crossplane and
provider-kubernetes, the roles for users, the admission policies, the function's runtime settings, the MemberList definition, and the
provider's configuration. With --version, the command also prints the function and the Configuration.

With --apply, the command applies them, and overwrites the changes of other users in these objects. With --version, it then waits
until you can create a Chroma, and fails if the API server refuses a definition. An existing provider-kubernetes keeps its settings,
and an existing MemberList definition is unchanged. Repeat your flags for each upgrade.

--input takes the same files as in lint. If it has the values of the Helm chart, they are the defaults of the flags.
The command ignores monitoring and hooks, which only the chart has. Of an earlier output, it takes only the
settings, so repeat --registry and the other flags.`,
		Example: `  # In a clone, push the packages to a registry that the cluster can read
  make package push REGISTRY=$REGISTRY VERSION=v0.1.0

  # Print the manifests
  kubectl chroma install --registry $REGISTRY --version v0.1.0

  # Apply them, and wait
  kubectl chroma install --registry $REGISTRY --version v0.1.0 --apply`,
		Args: factory.Arguments(0, 0, "no arguments"),
		RunE: func(command *cobra.Command, _ []string) error {
			if err := o.readInput(command.Flags()); err != nil {
				return err
			}
			o.choseRoles = command.Flags().Changed("aggregate-roles")
			return o.run(command.Context())
		},
	}
	flags := command.Flags()
	flags.BoolVar(&o.with.AggregateRoles, "aggregate-roles", false, "let everyone with Kubernetes' roles view, edit or admin use Chromas")
	flags.BoolVar(&o.apply, "apply", false, "apply the manifests instead of printing them")
	flags.BoolVar(&o.with.Claims, "claims", false, "install the packages that use claims")
	flags.StringVar(&o.with.Namespace, "crossplane-namespace", cluster.DefaultNamespace, "the namespace of Crossplane")
	flags.StringVar(&o.inputFile, "input", "", inputfile.FlagHelp)
	flags.BoolVar(&o.with.KeepDefault, "keep-default", false, "add the provider's objects of earlier releases, so that GitOps tools do not prune them")
	flags.BoolVar(&o.with.OpenShift, "openshift", false, "let OpenShift assign the servers' user IDs")
	flags.BoolVar(&o.with.OpenShiftProvider, "openshift-provider", false, "replace the runtime settings of provider-kubernetes with those for OpenShift")
	flags.StringSliceVar(&o.with.PullSecrets, "pull-secret", nil, "the `name` of a Secret in Crossplane's namespace")
	flags.StringVar(&o.with.Registry, "registry", cluster.DefaultRegistry, "the registry of the packages")
	flags.BoolVar(&o.with.SkipProvider, "skip-provider", false,
		"do not install provider-kubernetes: the cluster has it from another registry, or in a newer version")
	flags.DurationVar(&o.Timeout, "timeout", 10*time.Minute, "how long --apply waits; 0 means no limit")
	flags.StringVar(&o.with.Version, "version", "", "the version of the packages, like v0.1.0; without it no package is installed")
	flags.BoolVar(&o.wait, "wait", true, "with --apply and --version, wait until the packages are healthy")
	o.AddFlags(flags)
	return command
}

func (o *options) run(ctx context.Context) error {
	manifests, err := cluster.Render(o.with)
	switch {
	case err != nil:
		return exit.With(exit.Usage, err)
	case o.apply:
		return o.Run(ctx, func(ctx context.Context) (change.Action, error) { return o.action(ctx, manifests) })
	case o.Dry():
		return exit.Errorf(exit.Usage, "--dry-run needs --apply: without it the command only prints")
	}
	_, err = o.Streams.Out.Write(slices.Concat(manifests.Before, manifests.After))
	return err
}

// readInput takes the parameters from the file of --input. A flag wins over a value of the chart.
func (o *options) readInput(flags *pflag.FlagSet) error {
	if o.inputFile == "" {
		return nil
	}
	file, err := inputfile.Read(o.Streams.In, o.inputFile)
	with := &o.with
	with.Input, with.ProviderRepository = file.Input, file.ProviderRepository
	setDefault(flags, "aggregate-roles", &with.AggregateRoles, file.AggregateRoles)
	setDefault(flags, "claims", &with.Claims, file.Claims)
	setDefault(flags, "crossplane-namespace", &with.Namespace, file.Namespace)
	setDefault(flags, "keep-default", &with.KeepDefault, file.KeepDefault)
	setDefault(flags, "openshift", &with.OpenShift, file.OpenShift)
	setDefault(flags, "openshift-provider", &with.OpenShiftProvider, file.OpenShiftProvider)
	setDefault(flags, "registry", &with.Registry, file.Registry)
	setDefault(flags, "skip-provider", &with.SkipProvider, file.SkipProvider)
	setDefault(flags, "version", &with.Version, file.Version)
	if len(file.PullSecrets) > 0 { // The chart's empty default must not remove the secrets of an installation.
		setDefault(flags, "pull-secret", &with.PullSecrets, file.PullSecrets)
	}
	return err
}

func setDefault[T any](flags *pflag.FlagSet, name string, variable *T, value T) {
	if !flags.Changed(name) {
		*variable = value
	}
}

func (o *options) action(ctx context.Context, manifests cluster.Manifests) (change.Action, error) {
	var err error
	o.Cluster, err = o.Client()
	if err != nil {
		return change.Action{}, err
	}
	if o.DryRun != "client" {
		if err := o.checkPrevious(ctx); err != nil {
			return change.Action{}, err
		}
		if err := o.checkPackages(ctx); err != nil {
			return change.Action{}, err
		}
		if err := o.checkRoles(ctx); err != nil {
			return change.Action{}, err
		}
	}
	progress := terminal.NewProgress(o.Streams.ErrOut, o.Now())
	installation, err := setup.New(o.Cluster, manifests, func(state string) { progress.Tell(o.Now(), state) })
	if err != nil {
		return change.Action{}, err
	}
	var names []string
	for _, object := range slices.Concat(installation.Before, installation.After) {
		names = append(names, change.Name(object))
	}
	return change.Action{
		Explanation: strings.Join(names, "\n"),
		Question:    fmt.Sprintf("Apply these %d objects, and overwrite what others have set in them?", len(names)),
		Write:       func(ctx context.Context) error { return o.write(ctx, installation) },
	}, nil
}

func (o *options) write(ctx context.Context, installation setup.Installation) error {
	refused := o.applyAll(ctx, installation.Before, "The installation needs Crossplane 2.3 or newer, in the namespace that --crossplane-namespace names")
	// Also after a refusal, the function may already use the ClusterProviderConfig.
	if refused != nil || !o.wait || o.with.Version == "" || o.Dry() {
		return errors.Join(refused, o.applyAll(ctx, installation.After, "Run the command again when provider-kubernetes is healthy"))
	}
	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}
	if err := installation.Finish(ctx, func(ctx context.Context, object *unstructured.Unstructured) error { return o.Apply(ctx, object, true) }); err != nil {
		return err
	}
	installation.Tell("function-chroma " + o.with.Version + " is ready")
	return nil
}

// applyOne object. A shared object is only created.
func (o *options) applyOne(ctx context.Context, object *unstructured.Unstructured) error {
	if !setup.Shared(object) || o.DryRun == "client" {
		return o.Apply(ctx, object, true)
	}
	existed, err := setup.CreateMissing(ctx, o.Cluster, object, func() error { return o.Apply(ctx, object, false) })
	if existed {
		_, _ = fmt.Fprintf(o.Streams.Out, "%s exists, and is unchanged\n", change.Name(object))
	}
	return err
}

// applyAll objects, also after a refusal. The advice is for a kind or a namespace that does not exist.
func (o *options) applyAll(ctx context.Context, objects []*unstructured.Unstructured, advice string) error {
	var refused []error
	for _, object := range objects {
		switch err := o.applyOne(ctx, object); {
		case err == nil:
		case apierrors.IsNotFound(err) && o.Dry() && object.GetKind() == "ClusterProviderConfig":
			_, _ = fmt.Fprintf(o.Streams.Out, "%s would be applied when provider-kubernetes runs\n", change.Name(object))
		default:
			refused = append(refused, err)
		}
	}
	if slices.ContainsFunc(refused, apierrors.IsNotFound) {
		refused = append(refused, errors.New(advice))
	}
	return errors.Join(refused...)
}
