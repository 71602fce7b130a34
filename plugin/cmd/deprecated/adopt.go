package deprecated

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/cmd/volume"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func newAdopt(f factory.Factory, root *cobra.Command) *cobra.Command {
	o := &change.Options{Factory: f}
	var name string
	command := &cobra.Command{
		Use: "adopt PVC --as NAME",
		Long: `Label a PVC so that a new Chroma NAME uses its data. A Chroma NAME uses only the PVC NAME-1. For a PVC with another name,
the command prints the manifest of a clone, and exits with 3.`,
		Args: factory.Arguments(1, 1, "the name of a PVC"),
		RunE: func(command *cobra.Command, args []string) error {
			if problems := validation.IsDNS1123Label(name); len(problems) > 0 {
				return exit.Errorf(exit.Usage, "--as: %q cannot be the name of a Chroma: %s", name, strings.Join(problems, ", "))
			}
			if args[0] != chroma.PVCName(name) {
				return proposeClone(command.Context(), f, args[0], name)
			}
			// A label can be removed again, so scripts never needed --yes.
			o.Yes = o.Yes || !terminal.IsTerminal(f.Streams.In)
			return o.Run(command.Context(), func(ctx context.Context) (change.Action, error) { return volume.Adopt(ctx, o, args[0]) })
		},
	}
	flags := command.Flags()
	flags.StringVar(&name, "as", "", "the name of the Chroma")
	_ = command.MarkFlagRequired("as")
	flags.Var(root.PersistentFlags().Lookup("as").Value, "impersonate", "the user to impersonate, like --as of the other commands")
	o.AddFlags(flags)
	o.AddForceFlag(flags)
	return command
}

// proposeClone prints the manifest of a clone that a Chroma would use. The error is never nil: nothing was adopted.
func proposeClone(ctx context.Context, f factory.Factory, source, name string) error {
	client, namespace, err := f.ClientAndNamespace()
	if err != nil {
		return err
	}
	object, err := client.Get(ctx, cluster.PersistentVolumeClaim(), namespace, source)
	if err != nil {
		return err
	}
	clone := chroma.PVCName(name)
	users, err := volume.UsersOf(ctx, client, namespace, source, clone)
	switch {
	case err != nil:
		return err
	case object.GetDeletionTimestamp() != nil:
		return exit.Errorf(exit.Refused, "cannot adopt PVC %s: it is being deleted", source)
	case len(users[0]) > 0:
		return exit.Errorf(exit.Refused, "cannot adopt PVC %s: it is used by %s. Two servers on one volume damage the index", source, strings.Join(users[0], ", "))
	case len(users[1]) > 0:
		return exit.Errorf(exit.Refused, "a Chroma %s needs PVC %s, which is used by %s. Choose another name", name, clone, strings.Join(users[1], ", "))
	}
	pvc, err := volume.Describe(object)
	if err != nil {
		return err
	}
	spec := map[string]any{
		"accessModes": []any{"ReadWriteOnce"}, "dataSource": map[string]any{"kind": object.GetKind(), "name": source},
		"resources": map[string]any{"requests": map[string]any{"storage": pvc.Size}},
	}
	if class := live.Text(object, "spec", "storageClassName"); class != "" {
		spec["storageClassName"] = class
	}
	_, _ = fmt.Fprintf(f.Streams.Out, "# A clone needs a CSI driver that can clone volumes. The version record is not cloned. Its version: %s\n",
		cmp.Or(strings.TrimSpace(pvc.Product+" "+pvc.Version), "unknown"))
	if err := terminal.Document(f.Streams.Out, terminal.YAML, map[string]any{
		"apiVersion": object.GetAPIVersion(), "kind": object.GetKind(), "spec": spec,
		"metadata": map[string]any{
			"name": clone, "namespace": namespace, "labels": map[string]any{chroma.LabelChroma: name, chroma.LabelManagedBy: chroma.ManagedByOperator},
		},
	}); err != nil {
		return err
	}
	return exit.Errorf(exit.Refused, "a Chroma %s uses only PVC %s. To clone PVC %s, apply the manifest above", name, clone, source)
}
