package change

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// RestartTime is the time in which one Pod stops and the next one starts.
const RestartTime = 5 * time.Second

// recordTime is enough for provider-kubernetes to write the version record, which changes when a new version has become ready.
const recordTime = 30 * time.Second

// Restart the server of a single-node Chroma. Its Pod stays if the next one would not start, or if the data would be lost.
func Restart(ctx context.Context, o *Options, v *live.View) (Action, error) {
	refuse := func(code exit.Code, format string, args ...any) (Action, error) {
		return Action{}, exit.Errorf(code, format, args...)
	}
	name := Name(v.Object)
	switch {
	case v.PodError != nil:
		return Action{}, fmt.Errorf("cannot read the Pod of %s, so nothing was deleted: %w", name, v.PodError)
	case v.Pod == nil:
		return refuse(exit.Unhealthy, "%s has no Pod at the moment. To see why: kubectl chroma status %s", name, Arguments(v.Object))
	case v.PVCError != nil:
		return Action{}, fmt.Errorf("cannot tell whether the data would be kept, so nothing was deleted: %w", v.PVCError)
	case v.PVC != nil && v.PVC.GetDeletionTimestamp() != nil:
		return refuse(exit.Refused, "PVC %s is being deleted, and its data would be lost with the Pod. To see how to copy the data first: kubectl chroma status %s",
			v.PVC.GetName(), Arguments(v.Object))
	}
	for _, needed := range []struct {
		kind                   schema.GroupVersionKind
		namespace, name, field string
	}{
		{cluster.PriorityClass(), "", v.Chroma.Spec.PriorityClassName, "priorityClassName"},
		{cluster.ServiceAccount(), v.Namespace(), string(v.Chroma.Spec.ServiceAccountName), "serviceAccountName"},
	} {
		if needed.name == "" {
			continue
		}
		found, err := o.Cluster.Find(ctx, needed.kind, needed.namespace, needed.name)
		if apierrors.IsForbidden(err) && needed.kind == cluster.ServiceAccount() {
			continue // This permission is optional.
		}
		if err != nil {
			return Action{}, fmt.Errorf("cannot tell whether the next Pod would be created, so nothing was deleted: %w", err)
		}
		if found == nil {
			return refuse(exit.Refused, "%s %s does not exist, so the API server would refuse the next Pod. Create it, or correct spec.%s",
				needed.kind.Kind, needed.name, needed.field)
		}
	}
	answer, err := v.WithoutPod().Ask(ctx, o.Cluster, nil)
	if err != nil {
		return Action{}, err
	}
	if awaitsRecord(answer) && !triesImageAgain(v, answer) {
		answer = answerAfterRecord(ctx, o, v, answer)
	}
	if !slices.Contains(answer.Desired, chroma.RolePod) && !triesImageAgain(v, answer) {
		return refuse(exit.Refused, "the function would not start the server of %s again, so nothing was deleted: %s",
			name, answer.Condition(string(finding.ServerReady)).Message)
	}
	return Action{
		UID: v.Pod.GetUID(), Chroma: v.Object, Explanation: v.ClientsDuring(0).Message,
		Question: fmt.Sprintf("Restart the server of %s? It is not available until the next Pod is ready.", name),
		Write:    func(ctx context.Context) error { return o.Delete(ctx, v.Pod) },
	}, nil
}

// triesImageAgain says whether the function would try an image again that the agent has refused. It records the version before the Pod exists.
func triesImageAgain(v *live.View, withoutPod *live.Answer) bool {
	reason := finding.Reason(live.ConditionOf(v.XR, string(finding.UpgradeBlocked)).Reason)
	return slices.Contains([]finding.Reason{finding.SettingsOutsideLimits, finding.SparseWritesUnfinished, finding.TuningNotUndone}, reason) &&
		awaitsRecord(withoutPod)
}

func awaitsRecord(withoutPod *live.Answer) bool {
	return withoutPod.Condition(string(finding.ServerReady)).Reason == string(finding.VersionRecordPending)
}

// answerAfterRecord asks the function again until the PVC has its version record. After a failure, the last answer counts.
func answerAfterRecord(ctx context.Context, o *Options, v *live.View, last *live.Answer) *live.Answer {
	_ = o.Wait(ctx, recordTime, "the version record on the PVC", func(ctx context.Context) (bool, error) {
		now, err := live.Gather(ctx, o.Cluster, v.Object.GroupVersionKind(), v.Namespace(), v.Name(), o.Now())
		if err != nil {
			return false, err
		}
		answer, err := now.WithoutPod().Ask(ctx, o.Cluster, nil)
		if err != nil {
			return false, err
		}
		last = answer
		return !awaitsRecord(answer), nil
	})
	return last
}
