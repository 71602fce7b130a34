// Package deletion is kubectl chroma delete.
package deletion

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
)

type options struct {
	change.Options
	keep, lose bool
	wait       bool
	timeout    time.Duration
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{Factory: f}
	command := &cobra.Command{
		Use:   "delete NAME --keep-data|--delete-data",
		Short: "Delete a Chroma, and keep or delete its data",
		Long: `Delete a Chroma, and keep or delete its PVC.

The command first sets spec.pvcDeletionPolicy and waits until it is in effect. If it fails before the deletion, it prints
how to restore the policy. Whether the volume of a deleted PVC is deleted too depends on the reclaim policy of the
StorageClass. Secrets, like those with the tokens, always stay.

The data of a distributed Chroma is in Postgres and a bucket, and is always kept. The command also deletes its
MemberLists, which kubectl delete leaves behind. Before you delete its namespace, delete the Chroma with --wait.
Otherwise the namespace stays Terminating.`,
		Example: `  kubectl chroma delete demo --keep-data
  kubectl chroma delete demo --delete-data --wait --yes`,
		Args: func(command *cobra.Command, args []string) error {
			if err := factory.Arguments(1, 1, "a name")(command, args); err != nil {
				return err
			}
			if err := o.release(args[0]); err != nil || o.keep || o.lose {
				return err
			}
			return exit.Errorf(exit.Usage, "--keep-data or --delete-data is required")
		},
		RunE: func(command *cobra.Command, args []string) error {
			return o.Chroma(command.Context(), args[0], o.decide)
		},
	}
	flags := command.Flags()
	flags.BoolVar(&o.keep, "keep-data", false, "keep the PVC")
	flags.BoolVar(&o.lose, "delete-data", false, "delete the PVC too")
	command.MarkFlagsMutuallyExclusive("keep-data", "delete-data")
	flags.BoolVar(&o.wait, "wait", false, "wait until the Chroma is deleted, and check the PVC")
	flags.DurationVar(&o.timeout, "timeout", 2*time.Minute, "how long to wait for each step; 0 means no limit")
	o.AddFlags(flags)
	o.AddForceFlag(flags)
	return command
}

// release says how to delete a ValdOperatorRelease.
func (o *options) release(argument string) error {
	of, err := target.Parse(argument)
	if err != nil || of.Kind != cluster.ValdOperatorRelease() {
		return err
	}
	namespace, err := o.Namespace()
	if err != nil {
		return err
	}
	return exit.Errorf(exit.Usage,
		"this command deletes only Chromas. To delete the ValdOperatorRelease and its ValdReleases: kubectl delete valdoperatorrelease -n %[1]s %[2]s\n"+
			"To keep the ValdReleases: kubectl delete valdoperatorrelease -n %[1]s %[2]s --cascade=orphan", namespace, of.Name)
}

func (o *options) decide(_ context.Context, v *live.View) (change.Action, error) {
	name, pvc := change.Name(v.Object), chroma.PVCName(v.Name())
	// Without pruning, an object that has left Git still names the tool.
	deletion := change.Edit{Object: v.Object, Caution: change.NeverRefuse}
	switch {
	case v.Distributed() && o.lose:
		return change.Action{}, exit.Errorf(exit.Refused, "the data of a distributed Chroma is in Postgres and a bucket, and is never deleted: use --keep-data")
	case v.Distributed():
		return change.Action{
			Question: fmt.Sprintf("Delete %s? The data in Postgres and the bucket is kept.", name),
			Edits:    []change.Edit{deletion},
			Write:    func(ctx context.Context) error { return o.distributed(ctx, v) },
		}, nil
	case v.PVCError != nil:
		return change.Action{}, fmt.Errorf("cannot tell what would happen to the data of %s, so nothing was changed: %w", name, v.PVCError)
	}
	policy, question := chroma.PVCRetain, fmt.Sprintf("Delete %s, and keep its PVC %s?", name, pvc)
	if o.lose {
		policy, question = chroma.PVCDelete, fmt.Sprintf("Delete %s AND ALL ITS DATA (PVC %s)?", name, pvc)
	}
	// The policy must last only until the deletion, so only a controller can undo it.
	if _, err := o.Weigh(change.SpecEdit(v.Object, "pvcDeletionPolicy", string(policy))); err != nil {
		return change.Action{}, err
	}
	return change.Action{
		Question: question, Notes: aboutLastStep(v), Edits: []change.Edit{deletion},
		Write: func(ctx context.Context) error { return o.singleNode(ctx, v, policy) },
	}, nil
}

// composites are the Chroma and, behind a claim, its composite.
func composites(v *live.View) []*unstructured.Unstructured {
	if v.XR == nil || v.XR == v.Object {
		return []*unstructured.Unstructured{v.Object}
	}
	return []*unstructured.Unstructured{v.Object, v.XR}
}

// gone waits until the Chroma is deleted.
func (o *options) gone(ctx context.Context, v *live.View) error {
	for _, object := range composites(v) {
		err := o.Wait(ctx, o.timeout, "the deletion of "+change.Name(object), func(ctx context.Context) (bool, error) {
			now, err := o.Cluster.Find(ctx, object.GroupVersionKind(), object.GetNamespace(), object.GetName())
			return err == nil && (now == nil || now.GetUID() != object.GetUID()), err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (o *options) say(format string, args ...any) error {
	_, err := fmt.Fprintf(o.Streams.Out, format+"\n", args...)
	return err
}
