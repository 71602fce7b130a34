package deprecated

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/cmd/logs"
	"github.com/function-chroma/function-chroma/plugin/cmd/restart"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// newRestart is restart with --component.
func newRestart(f factory.Factory) *cobra.Command {
	var component string
	command := restart.NewWith(f, func(ctx context.Context, o *change.Options, v *live.View) (*change.Action, error) {
		if component == "" {
			return nil, nil
		}
		workload, err := workloadOf(ctx, o.Cluster, v, component)
		if err != nil {
			return nil, err
		}
		return &change.Action{
			UID: workload.GetUID(), Chroma: v.Object,
			Question: fmt.Sprintf("Restart the Pods of %s?", change.Name(workload)),
			Write:    func(ctx context.Context) error { return roll(ctx, o, workload) },
		}, nil
	})
	command.Flags().StringVar(&component, "component", "", "the component of a distributed Chroma, like queryService")
	mark(command.Flags(), "component", "Use: kubectl rollout restart KIND/WORKLOAD")
	command.MarkFlagsMutuallyExclusive("component", "pending")
	return command
}

// workloadOf a component. A workload of that name that belongs to something else is refused.
func workloadOf(ctx context.Context, client *cluster.Client, v *live.View, name string) (*unstructured.Unstructured, error) {
	if !v.Distributed() {
		return nil, logs.WithoutComponents(v.Object)
	}
	of, err := logs.FindComponent(logs.Components(), name)
	if err != nil {
		return nil, err
	}
	workload, err := client.Find(ctx, appsv1.SchemeGroupVersion.WithKind(of.Kind), v.Namespace(), of.Workload)
	switch {
	case err != nil:
		return nil, err
	case workload == nil:
		return nil, exit.Errorf(exit.Unhealthy, "%s has no %s %s at the moment. To see why: kubectl chroma status %s", change.Name(v.Object), of.Kind, of.Workload, change.Arguments(v.Object))
	case workload.GetLabels()[chroma.LabelChroma] != v.Name():
		return nil, exit.Errorf(exit.Refused, "%s does not belong to %s, so nothing was changed", change.Name(workload), change.Name(v.Object))
	}
	return workload, nil
}

// roll a workload as kubectl rollout restart does. With --wait, the time for its new Pods counts towards --timeout.
func roll(ctx context.Context, o *change.Options, workload *unstructured.Unstructured) error {
	err := o.Merge(ctx, workload, map[string]any{"spec": map[string]any{"template": map[string]any{
		"metadata": map[string]any{"annotations": map[string]any{"kubectl.kubernetes.io/restartedAt": live.Timestamp(o.Now())}},
	}}})
	if err != nil || !o.Follow || o.Dry() {
		return err
	}
	begun := time.Now()
	err = o.Wait(ctx, o.Timeout, "the new Pods of "+change.Name(workload), func(ctx context.Context) (bool, error) {
		current, err := o.Cluster.Get(ctx, workload.GroupVersionKind(), workload.GetNamespace(), workload.GetName())
		return err == nil && isRolled(current), err
	})
	if o.Timeout > 0 {
		o.Timeout = max(time.Millisecond, o.Timeout-time.Since(begun))
	}
	return err
}

// isRolled tells whether all Pods of a workload have its current template, and are ready.
func isRolled(workload *unstructured.Unstructured) bool {
	wanted := wantedReplicas(workload)
	return statusNumber(workload, "observedGeneration") >= workload.GetGeneration() &&
		statusNumber(workload, "updatedReplicas") == wanted && statusNumber(workload, "replicas") == wanted && statusNumber(workload, "readyReplicas") == wanted &&
		live.Text(workload, "status", "currentRevision") == live.Text(workload, "status", "updateRevision")
}

func wantedReplicas(workload *unstructured.Unstructured) int64 {
	if wanted, found, _ := unstructured.NestedInt64(workload.Object, "spec", "replicas"); found {
		return wanted
	}
	return 1
}

func statusNumber(workload *unstructured.Unstructured, field string) int64 {
	value, _, _ := unstructured.NestedInt64(workload.Object, "status", field)
	return value
}
