// Package uninstall has the command that removes the installation.
package uninstall

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/package/setup"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

type options struct {
	change.Options
	namespace string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{Factory: f}
	command := &cobra.Command{
		Use:   "uninstall",
		Short: "Remove the installation from a cluster",
		Long: `Remove what install has applied: the packages, the permissions, the admission policies and the function's settings.
The command removes nothing while a Chroma or a ValdOperatorRelease exists, or if Helm has installed function-chroma.

The PVCs, provider-kubernetes and the definition of MemberLists stay. So do the objects of --keep-default and
--openshift-provider, which belong to the provider. After an interruption, run the command again.`,
		Example: `  kubectl chroma uninstall --dry-run client  # print what would be deleted
  kubectl chroma uninstall`,
		Args: factory.Arguments(0, 0, "no arguments"),
		RunE: func(command *cobra.Command, _ []string) error { return o.Run(command.Context(), o.decide) },
	}
	flags := command.Flags()
	flags.StringVar(&o.namespace, "crossplane-namespace", "", "the namespace of Crossplane; without it, that of the installation")
	flags.DurationVar(&o.Timeout, "timeout", 10*time.Minute, "how long to wait for the deletions; 0 means no limit")
	o.AddFlags(flags)
	return command
}

func (o *options) decide(ctx context.Context) (change.Action, error) {
	var err error
	if o.Cluster, err = o.Client(); err != nil {
		return change.Action{}, err
	}
	progress := terminal.NewProgress(o.Streams.ErrOut, o.Now())
	installation, err := setup.Installed(ctx, o.Cluster, o.namespace, func(state string) { progress.Tell(o.Now(), state) })
	if err != nil {
		return change.Action{}, fmt.Errorf("nothing was removed: %w", err)
	}
	objects := installation.Removable()
	if len(objects) == 0 {
		return change.Action{Explanation: "function-chroma is not installed, so nothing was removed."}, nil
	}
	users, err := installation.Users(ctx)
	if err != nil {
		return change.Action{}, err
	}
	if err := errors.Join(inUse(users), ofHelm(objects)); err != nil {
		return change.Action{}, exit.With(exit.Refused, err)
	}
	if err := o.ownsPackages(ctx, objects); err != nil {
		return change.Action{}, err
	}
	action := change.Action{
		Question: fmt.Sprintf("Delete these %d objects?", len(objects)),
		Write:    func(ctx context.Context) error { return o.remove(ctx, installation) },
	}
	if !o.Dry() { // A dry run prints each object itself.
		action.Explanation = strings.Join(namesOf(objects), "\n")
	}
	return action, nil
}

func (o *options) remove(ctx context.Context, installation setup.Installation) error {
	if o.Dry() {
		var refused []error
		for _, object := range installation.Removable() {
			refused = append(refused, o.Delete(ctx, object))
		}
		return errors.Join(refused...)
	}
	if o.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, o.Timeout)
		defer cancel()
	}
	return installation.RemoveUnused(ctx)
}

// ownsPackages refuses the removal if a function would stay, and lose its permissions and policies.
func (o *options) ownsPackages(ctx context.Context, removable []*unstructured.Unstructured) error {
	functions, err := o.Cluster.List(ctx, cluster.Function(), "", "")
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("nothing was removed: %w", err)
	}
	for _, function := range functions {
		if pipeline.IsFunction(function.GetName()) && !slices.Contains(namesOf(removable), change.Name(function)) {
			return exit.Errorf(exit.Refused, "nothing was removed, because install has not created %s. Delete it and its Configuration first. "+
				"To list them: kubectl get configurations.pkg.crossplane.io,functions.pkg.crossplane.io", change.Name(function))
		}
	}
	return nil
}

// inUse refuses the removal while the installation has users.
func inUse(users []*unstructured.Unstructured) error {
	if len(users) == 0 {
		return nil
	}
	return fmt.Errorf("nothing was removed, because these objects need function-chroma: %s. Delete them first, unless another operator manages them: "+
		"kubectl chroma check tells you. To list all: kubectl chroma status -A",
		finding.Few(namesOf(users)))
}

// ofHelm refuses the removal of objects that a Helm release would still count as its own.
func ofHelm(objects []*unstructured.Unstructured) error {
	for _, object := range objects {
		if annotations := object.GetAnnotations(); annotations[setup.AnnotationHelmRelease] != "" {
			return fmt.Errorf("nothing was removed, because Helm has installed function-chroma. If the release is gone, install the chart again. "+
				"To remove it: helm uninstall %s -n %s", finding.Quote(annotations[setup.AnnotationHelmRelease]), finding.Quote(annotations[setup.AnnotationHelmNamespace]))
		}
	}
	return nil
}

func namesOf(objects []*unstructured.Unstructured) []string {
	names := make([]string, 0, len(objects))
	for _, object := range objects {
		names = append(names, change.Name(object))
	}
	return names
}
