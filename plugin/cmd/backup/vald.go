package backup

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/vald/values"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// The agents of the Vald that serves. A restore often follows a change that replaces them, and would be lost with the old ones.
type agents struct {
	values values.Values
	// count comes from the StatefulSet, because an autoscaler can change it.
	count    int64
	uid      types.UID
	revision string
	rolling  bool
}

func agentsOf(ctx context.Context, client *cluster.Client, v *live.View) (agents, error) {
	local, err := v.LocalVald(ctx, client)
	if err != nil {
		return agents{}, err
	}
	if local == nil {
		return agents{}, exit.Errorf(exit.Refused, "cannot find a %s of %s. To see why: kubectl chroma status %s", valdv1.KindValdRelease, change.Name(v.Object), backups.OwnerOf(v.Object).Arguments())
	}
	out := agents{values: local.Values, count: local.Values.Agents().Replicas}
	object, err := client.Find(ctx, appsv1.SchemeGroupVersion.WithKind(values.KindStatefulSet), v.Namespace(), local.Values.Agents().Name)
	if object == nil {
		return out, err
	}
	set := &appsv1.StatefulSet{}
	if err := reconcile.Decode(object, set); err != nil {
		return out, fmt.Errorf("cannot read StatefulSet %s: %w", object.GetName(), err)
	}
	out.count, out.uid, out.revision = int64(ptr.Deref(set.Spec.Replicas, 1)), set.UID, set.Status.UpdateRevision
	updating := set.Spec.UpdateStrategy.Type != appsv1.OnDeleteStatefulSetStrategyType && set.Status.CurrentRevision != set.Status.UpdateRevision
	out.rolling = updating || set.Status.ObservedGeneration < set.Generation || int64(set.Status.Replicas) > out.count
	return out, nil
}

// addresses of the gateway and of all agents.
func (a agents) addresses(v *live.View) (arguments.Vald, error) {
	addresses, err := a.values.Addresses(v.Namespace(), a.count)
	if err != nil {
		return addresses, exit.Errorf(exit.Refused, "cannot restore into %s, because %w", change.Name(v.Object), err)
	}
	return addresses, nil
}

// confirm that no agent was added, removed or updated since.
func (a agents) confirm(ctx context.Context, client *cluster.Client, v *live.View) error {
	now, err := agentsOf(ctx, client, v)
	if err != nil {
		return fmt.Errorf("cannot check that the agents are unchanged since the restore: %w", err)
	}
	if now.rolling || now.uid != a.uid || now.revision != a.revision || now.count != a.count {
		return exit.Errorf(exit.Unhealthy, "the agents of %s have changed during the restore, and can lose vectors. Run the same command again", change.Name(v.Object))
	}
	return nil
}
