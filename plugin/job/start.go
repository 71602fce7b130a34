package job

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"

	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// startNote is the end of a sentence: why the Job does not start. Empty: it has started, or nothing says why.
func (s state) startNote(ctx context.Context, client *cluster.Client) string {
	if len(s.attempts) == 0 {
		return lastWarning(ctx, client, s.job)
	}
	return s.attempts[len(s.attempts)-1].startNote(ctx, client)
}

// startNote prefers the status of the Pod, because events expire and need another permission.
func (a attempt) startNote(ctx context.Context, client *cluster.Client) string {
	if a.started() || protocol.Ended(&a.pod) {
		return ""
	}
	scheduled := live.ConditionOf(a.object, string(corev1.PodScheduled))
	if scheduled.Status == string(corev1.ConditionFalse) && scheduled.Message != "" {
		return ": " + scheduled.Message
	}
	for _, status := range slices.Concat(a.pod.Status.InitContainerStatuses, a.pod.Status.ContainerStatuses) {
		waiting := status.State.Waiting
		if waiting != nil && waiting.Message != "" {
			return ": " + waiting.Reason + ": " + waiting.Message
		}
	}
	return lastWarning(ctx, client, a.object)
}

// lastWarning about an object, as the end of a sentence. Only events name a missing Secret or a full quota.
func lastWarning(ctx context.Context, client *cluster.Client, about *unstructured.Unstructured) string {
	of := fields.Set{
		"involvedObject.kind": about.GetKind(), "involvedObject.name": about.GetName(), "type": corev1.EventTypeWarning,
	}
	events, _ := client.ListWhere(ctx, cluster.Event(), about.GetNamespace(), of.String()) // They are optional.
	events = slices.DeleteFunc(events, func(event *unstructured.Unstructured) bool {
		uid, _, _ := unstructured.NestedString(event.Object, "involvedObject", "uid")
		return uid != "" && uid != string(about.GetUID()) // An earlier Pod can have had the same name.
	})
	if len(events) == 0 {
		return ""
	}
	last := slices.MaxFunc(events, func(a, b *unstructured.Unstructured) int {
		return cmp.Compare(live.Text(a, "lastTimestamp"), live.Text(b, "lastTimestamp"))
	})
	return ": " + live.Text(last, "message")
}
