package status

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
)

// A Failure of a change that is no use waiting for, or that a ready server hides. Nil: the view shows none.
type Failure func(*live.View) error

// Pending is returned by a Failure to continue the wait, although the server may be ready. It says what has yet to happen.
type Pending string

func (p Pending) Error() string { return string(p) }

// Follow an object until it is ready and has the latest spec, for commands that have changed it. The failure can be nil.
func Follow(ctx context.Context, f factory.Factory, client *cluster.Client, object *unstructured.Unstructured, timeout time.Duration, failure Failure) error {
	return headlineOf(f, client, object).Follow(ctx, timeout, failure)
}

// FollowStop follows a Chroma until it hibernates. The failure can be nil.
func FollowStop(
	ctx context.Context, f factory.Factory, client *cluster.Client, object *unstructured.Unstructured, timeout time.Duration, failure Failure,
) error {
	_, err := headlineOf(f, client, object).followUntil(ctx, timeout, "the server to stop", stopped, failure)
	return err
}

func headlineOf(f factory.Factory, client *cluster.Client, object *unstructured.Unstructured) Query {
	of := target.Target{Kind: object.GroupVersionKind(), Name: object.GetName()}
	return Query{Factory: f, Cluster: client, Namespace: object.GetNamespace(), Target: of, Detail: Headline}
}

// Follow waits until the target is ready.
func (q Query) Follow(ctx context.Context, timeout time.Duration, failure Failure) error {
	last, err := q.followUntil(ctx, timeout, "a ready server that has the latest spec", settled, failure)
	if blocked := latest(last, string(finding.UpgradeBlocked)); err == nil && blocked.Status == statusTrue {
		return exit.Errorf(exit.Refused, "the change to the spec is blocked: %s", blocked.Reason)
	}
	return err
}

// followUntil the target has reached a goal. It prints a line for each change, and the status at the end.
func (q Query) followUntil(
	ctx context.Context, timeout time.Duration, goal string, reached func(*live.View, v1.Status) bool, failure Failure,
) (v1.Status, error) {
	var last Model
	var failed error
	var start startLines
	err := q.Watch(ctx, timeout, goal, func(ctx context.Context) (string, bool, error) {
		view, err := live.Glance(ctx, q.Cluster, q.Target.Kind, q.Namespace, q.Target.Name, q.Now())
		if err == nil {
			err = cmp.Or(view.CompositeError(), view.TransientError())
		}
		if err != nil {
			return "", false, q.absent(ctx, err)
		}
		view.ReadProgress(ctx, q.Cluster)
		last = Of(view)
		if failure != nil {
			failed = failure(view)
		}
		pending, isPending := errors.AsType[Pending](failed)
		if isPending {
			failed = nil
		}
		ready := reached(view, last.Status)
		done := failed != nil || ready && !isPending
		if done {
			view.ReadVolume(ctx, q.Cluster)
			view.ReadClients(ctx, q.Cluster)
			last = withVald(ctx, q.Cluster, view, Of(view))
		}
		line := start.line(last, view.Prepared() != nil, q.Now())
		if ready && isPending {
			line = string(pending)
		}
		return line, done, nil
	})
	if last.Name != "" {
		_, _ = io.WriteString(q.Streams.Out, q.Text(last))
	}
	return last.Status, cmp.Or(failed, err)
}

// stopped tells whether the function has seen the server's Pod end, after the latest change of the spec.
func stopped(v *live.View, s v1.Status) bool {
	return !Behind(v) && s.Phase == string(chroma.PhaseHibernated)
}

// settled tells whether nothing is left to do. The phase and the conditions in the cluster count too, because other programs read them.
func settled(v *live.View, s v1.Status) bool {
	change := finding.Reason(latest(s, string(finding.UpgradeBlocked)).Reason) // The old server is ready while it waits for its replacement.
	unfinished := []string{string(chroma.PhaseCreating), string(chroma.PhaseUpdating), string(vald.PhaseWaitingClusterCreate), string(vald.PhaseWaitingCreateVrs)}
	if v.IsStillOpen() && !Behind(v) && finding.Lookup(change).Level == finding.Problem && change != "" {
		return true // Only a user can go on.
	}
	if !s.Healthy || Behind(v) || finding.Lookup(change).Level == finding.Waiting || slices.Contains(unfinished, s.Phase) {
		return false
	}
	return live.ConditionOf(v.XR, string(finding.ServerReady)).Status != statusFalse && (v.Answer == nil || v.Answer.Ready)
}
