package volume

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
)

func newAdopt(f factory.Factory) *cobra.Command {
	o := &change.Options{Factory: f}
	command := &cobra.Command{
		Use:   "adopt PVC",
		Short: "Label the PVC NAME-1, so that a new Chroma NAME uses its data",
		Long: `Label a PVC so that a new Chroma uses its data.

A Chroma uses only the PVC with its name and "-1": demo uses demo-1. To use a PVC with another name, clone it first
(https://kubernetes.io/docs/concepts/storage/volume-pvc-datasource). If the agent is disabled, also declare the version with
kubectl chroma incident declare, because the version record is not cloned.

The command refuses a PVC that is in use, because two servers on one volume damage the index.`,
		Example: `  kubectl chroma volume adopt demo-1`,
		Args:    factory.Arguments(1, 1, "the name of a PVC"),
		RunE: func(command *cobra.Command, args []string) error {
			return o.Run(command.Context(), func(ctx context.Context) (change.Action, error) { return adopt(ctx, o, args[0]) })
		},
	}
	o.AddFlags(command.Flags())
	o.AddForceFlag(command.Flags())
	return command
}

// adopt decides whether a new Chroma can use a PVC.
func adopt(ctx context.Context, o *change.Options, name string) (change.Action, error) {
	client, namespace, err := o.ClientAndNamespace()
	if err != nil {
		return change.Action{}, err
	}
	o.Cluster = client
	pvc, err := client.Get(ctx, cluster.PersistentVolumeClaim(), namespace, name)
	if err != nil {
		return change.Action{}, err
	}
	users, notes, err := usersIn(ctx, client, namespace)
	if err != nil {
		return change.Action{}, err
	}
	refuse := func(format string, args ...any) (change.Action, error) {
		return change.Action{}, exit.Errorf(exit.Refused, "cannot adopt PVC "+name+": "+format, args...)
	}
	of, named := strings.CutSuffix(name, "-1")
	switch used := users.of(namespace, name); {
	case !named || chroma.PVCName(of) != name:
		return refuse("a Chroma NAME uses only the PVC NAME-1. Clone the PVC to such a name first")
	case pvc.GetDeletionTimestamp() != nil:
		return refuse("it is being deleted")
	case len(used) > 0:
		return refuse("it is used by %s. Two servers on one volume damage the index", strings.Join(used, ", "))
	case len(pvc.GetOwnerReferences()) > 0:
		owner := pvc.GetOwnerReferences()[0]
		return refuse("it is deleted together with its owner, %s %s. Remove metadata.ownerReferences first", owner.Kind, owner.Name)
	}
	metadata := map[string]any{"labels": map[string]any{chroma.LabelChroma: of, chroma.LabelManagedBy: chroma.ManagedByOperator}}
	if pvc.GetLabels()[chroma.LabelChroma] != of { // No Chroma of this name has used the PVC, so the new one has no clients yet.
		metadata["annotations"] = map[string]any{chroma.AnnotationClosedByDefault: chroma.AnnotationTrue}
	}
	return o.WithEdit(change.Action{
		UID: pvc.GetUID(), Notes: notes,
		Question: fmt.Sprintf("Let a new Chroma %s/%s use the data of PVC %s?", namespace, of, name),
		Next:     fmt.Sprintf("create a Chroma %s in namespace %s", of, namespace),
	}, change.Edit{Object: pvc, Fields: map[string]any{"metadata": metadata}}), nil
}
