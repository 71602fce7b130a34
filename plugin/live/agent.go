package live

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// agentPatience is how long the status waits for the agent. Its lines are not worth more.
const agentPatience = 5 * time.Second

// ReadVolume asks the agent about the volume. Without an answer, Volume stays nil.
func (v *View) ReadVolume(ctx context.Context, client *cluster.Client) {
	if !HasAgent(v.Pod) || isInitializing(v.Pod) || v.Pod.GetDeletionTimestamp() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, agentPatience)
	defer cancel()
	volume, err := AskAgent(ctx, client, v.Pod)
	if apierrors.IsForbidden(err) {
		v.note(err)
	}
	if volume != nil && volume.OnlyTotals {
		v.note(fmt.Errorf("the agent shows only totals: the names of collections need a token for the whole server, from Secret %s",
			AccessOf(v.Pod).Administrators()))
	}
	v.Volume = volume
}

// isInitializing tells whether the containers of a Pod wait for its init containers.
func isInitializing(pod *unstructured.Unstructured) bool {
	containers, _, _ := unstructured.NestedSlice(pod.Object, "status", "containerStatuses")
	return slices.ContainsFunc(containers, func(one any) bool {
		container, _ := one.(map[string]any)
		reason, _, _ := unstructured.NestedString(container, "state", "waiting", "reason")
		return reason == "PodInitializing"
	})
}

// HasAgent tells whether a Pod has the agent. The server starts without the agent if the agent fails.
func HasAgent(pod *unstructured.Unstructured) bool { return agentOf(pod) != nil }

// agentOf a Pod is its container that prepares the volume. Nil: it has none.
func agentOf(pod *unstructured.Unstructured) map[string]any {
	for container := range untyped.Items(pod, "spec", "initContainers") {
		if container["name"] == objects.Prepare {
			return container
		}
	}
	return nil
}

// IsServing tells whether the server in a Pod is ready. Its probe passes through the proxy. Another failing container
// makes the Pod unready, but not the server.
func IsServing(pod *unstructured.Unstructured) bool {
	ready := ConditionOf(pod, "Ready")
	if ready.Status == "True" || ready.Reason != "ContainersNotReady" {
		return ready.Status == "True"
	}
	containers, _, _ := unstructured.NestedSlice(pod.Object, "status", "containerStatuses")
	return slices.ContainsFunc(containers, func(one any) bool {
		container, _ := one.(map[string]any)
		return container["name"] == objects.Container && container["ready"] == true
	})
}

// AskAgent of a Pod about the volume. If the agent wants a token for the names, and the user cannot read one, the answer has only totals.
func AskAgent(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured) (*report.Volume, error) {
	client = ConnectAgent(ctx, client, pod)
	volume, err := askAgent(ctx, client, pod)
	_, failed := errors.AsType[cluster.ServerError](err) // The agent hides the text of its errors too.
	if !failed && (err != nil || !volume.OnlyTotals) || AccessOf(pod).LimitedTokens == "" {
		return volume, err
	}
	authorized, noToken := AuthorizeHistory(ctx, client, pod)
	if noToken != nil {
		return volume, err
	}
	return askAgent(ctx, authorized, pod)
}

func askAgent(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured) (*report.Volume, error) {
	volume := &report.Volume{}
	if err := client.Call(ctx, http.MethodGet, report.PathVolume, nil, volume); err != nil {
		return nil, fmt.Errorf("cannot ask the agent of Pod %s about the volume: %w", pod.GetName(), err)
	}
	return volume, nil
}

// RequestCheck makes the agent compare every vector before the next server starts.
func RequestCheck(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured) error {
	if err := ConnectAgent(ctx, client, pod).Call(ctx, http.MethodPost, report.PathCheck, nil, nil); err != nil {
		return fmt.Errorf("cannot request a check from the agent of Pod %s: %w", pod.GetName(), err)
	}
	return nil
}

// CountWrites in the log of a Pod. With access control, the client needs the header of AuthorizeHistory.
func CountWrites(
	ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured, query history.Query, progress func(history.Progress),
) ([]report.Activity, error) {
	answer, err := ConnectAgent(ctx, client, pod).Stream(ctx, report.PathHistory+"?"+query.Encode())
	if err != nil {
		return nil, err
	}
	defer answer.Close()
	return history.Read(answer, progress)
}

// ConnectAgent returns a client for the agent in a Pod.
func ConnectAgent(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured) *cluster.Client {
	agent, _ := client.Connect(ctx, cluster.Endpoint{Pod: pod, Port: report.Port}) // allowFrom leaves this port open.
	return agent
}
