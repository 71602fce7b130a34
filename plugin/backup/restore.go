package backup

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/cluster"
	"github.com/function-chroma/function-chroma/plugin/exit"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

type restoreOptions struct {
	change.Options
	as, of, secret, size string
}

// NewRestore command.
func NewRestore(f factory.Factory) *cobra.Command {
	o := &restoreOptions{Options: change.Options{Factory: f}}
	command := &cobra.Command{
		Use:   "restore SNAPSHOT --as NAME",
		Short: "Create a Chroma from a backup",
		Long: `Create a Chroma from a backup. Existing data is never overwritten.

If the Chroma of the backup is still in the namespace, the new Chroma gets its settings, except for
spec.service and spec.backup. Otherwise it gets the defaults.

With --wait, the command shows how far the agent is with the download and with each index.`,
		Example: `  kubectl chroma restore latest --of demo --as demo-copy --wait

  # After the namespace was lost. Create the Secret demo-backup first.
  kubectl chroma restore latest --of apps/demo --as demo -n new`,
		Args: factory.Arguments(1, 1, "the ID of a snapshot, or latest"),
		RunE: func(command *cobra.Command, args []string) error {
			return o.Run(command.Context(), func(ctx context.Context) (change.Action, error) { return o.decide(ctx, args[0]) })
		},
	}
	flags := command.Flags()
	flags.StringVar(&o.as, "as", "", "`name` of the new Chroma")
	flags.StringVar(&o.of, "of", "", "`Chroma` of the backup, as NAME or NAMESPACE/NAME; the default is the new name")
	flags.StringVar(&o.secret, "secret", "", "`Secret` of the repository; the default is NAME-backup")
	flags.StringVar(&o.size, "size", "", "`size` of the new volume, like 10Gi")
	_ = command.MarkFlagRequired("as")
	o.AddFollowFlags(flags)
	o.AddFlags(flags)
	return command
}

func (o *restoreOptions) decide(ctx context.Context, snapshot string) (change.Action, error) {
	client, namespace, err := o.ClientAndNamespace()
	if err != nil {
		return change.Action{}, err
	}
	o.Cluster = client
	of := cmp.Or(o.of, o.as)
	from, name, qualified := strings.Cut(of, "/")
	if !qualified {
		from, name = namespace, of // If it is still there.
	}
	object := named(cluster.Chroma(), o.as)
	object.SetNamespace(namespace)
	for _, taken := range []*unstructured.Unstructured{named(cluster.Chroma(), o.as), named(cluster.PersistentVolumeClaim(), chroma.PVCName(o.as))} {
		found, err := client.Find(ctx, taken.GroupVersionKind(), namespace, taken.GetName())
		if err != nil {
			return change.Action{}, err
		}
		if found != nil {
			return change.Action{}, exit.Errorf(exit.Refused, "%s %s exists, and a backup is never restored over existing data: choose another name with --as", taken.GetKind(), taken.GetName())
		}
	}
	if from == namespace {
		original, err := client.Find(ctx, cluster.Chroma(), namespace, name)
		if err != nil {
			return change.Action{}, err
		}
		if original != nil {
			of, object.Object["spec"] = from+"/"+name, settingsOf(original)
			o.secret = cmp.Or(o.secret, live.Text(original, "spec", "backup", "repositorySecret", "name"))
		}
	}
	source := map[string]any{"repositorySecret": map[string]any{"name": cmp.Or(o.secret, chroma.BackupName(name))}, "of": of, "snapshot": snapshot}
	if err := unstructured.SetNestedMap(object.Object, source, "spec", "storage", "source", "backup"); err != nil {
		return change.Action{}, fmt.Errorf("cannot create the Chroma: %w", err)
	}
	size := cmp.Or(o.size, live.Text(object, "spec", "storage", "size"), "10Gi")
	_ = unstructured.SetNestedField(object.Object, size, "spec", "storage", "size") // storage is a map.
	return change.Action{Chroma: object, Write: func(ctx context.Context) error { return o.Create(ctx, object) }}, nil
}

func named(kind schema.GroupVersionKind, name string) *unstructured.Unstructured {
	out := &unstructured.Unstructured{}
	out.SetGroupVersionKind(kind)
	out.SetName(name)
	return out
}

// settingsOf a Chroma for a copy, which has no backups of its own yet. The Service can have a DNS name or an address: with them, the copy
// would get requests of the original's clients.
func settingsOf(of *unstructured.Unstructured) map[string]any {
	spec, _, _ := unstructured.NestedMap(of.Object, "spec")
	for _, field := range []string{"backup", "hibernate", "service", "crossplane", "resourceRef", "compositeDeletePolicy"} {
		delete(spec, field)
	}
	return spec
}
