package change

import (
	"context"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// WatchView reads an object until a look at it is done or fails.
func (o *Options) WatchView(
	ctx context.Context, v *live.View, what string, look func(context.Context, *live.View) (string, bool, error),
) error {
	return o.Watch(ctx, o.Timeout, what, func(ctx context.Context) (string, bool, error) {
		now, err := o.Reread(ctx, v)
		if err != nil {
			return "", false, err
		}
		state, done, err := look(ctx, now)
		return state, done && err == nil, err
	})
}

// Reread the object of a view.
func (o *Options) Reread(ctx context.Context, v *live.View) (*live.View, error) {
	object, err := o.Cluster.Get(ctx, v.Object.GroupVersionKind(), v.Namespace(), v.Name())
	if err != nil {
		return nil, err
	}
	if object.GetUID() != v.Object.GetUID() {
		return nil, exit.Errorf(exit.Unhealthy,
			"%s was deleted and created again. To see its state, use kubectl chroma status", Name(object))
	}
	now, err := live.Basis(ctx, o.Cluster, object, o.Now())
	if err == nil && v.IsClaim() && v.XR != nil { // The status of the claim would be a step back.
		err = now.CompositeError()
	}
	return now, err
}
