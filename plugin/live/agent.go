package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/workload"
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
		v.note(fmt.Errorf("the agent shows only totals: the names of collections need %s", admission(v.Pod)))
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

// AskAgent of a Pod about the volume. If the user cannot prove that the server would admit them, the answer has only totals.
func AskAgent(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured) (*report.Volume, error) {
	agent := ConnectAgent(ctx, client, pod)
	volume, err := askAgent(ctx, agent, pod)
	if !isAnswer(err, http.StatusInternalServerError) && (err != nil || !volume.OnlyTotals) { // The agent hides the text of its errors too.
		return volume, err
	}
	admitted, noToken := asClient(ctx, client, agent, pod)
	if noToken != nil {
		return volume, err
	}
	if whole, again := askAgent(ctx, admitted, pod); again == nil || isAnswer(again, http.StatusInternalServerError) {
		return whole, again
	}
	return volume, err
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
	err := askAdmitted(ctx, client, pod, func(agent *cluster.Client) error { return agent.Call(ctx, http.MethodPost, report.PathCheck, nil, nil) })
	if err != nil {
		return fmt.Errorf("cannot request a check from the agent of Pod %s: %w", pod.GetName(), err)
	}
	return nil
}

// CountWrites in the log of a Pod.
func CountWrites(
	ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured, query history.Query, progress func(history.Progress),
) ([]report.Activity, error) {
	var answer io.ReadCloser
	err := askAdmitted(ctx, client, pod, func(agent *cluster.Client) (err error) {
		answer, err = agent.Stream(ctx, report.PathHistory+"?"+query.Encode())
		return err
	})
	if err != nil {
		return nil, err
	}
	defer answer.Close()
	return history.Read(answer, progress)
}

// ConnectAgent returns a client for the agent in a Pod.
func ConnectAgent(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured) *cluster.Client {
	agent, _ := client.Connect(ctx, cluster.Endpoint{Pod: pod, Port: report.Port}) // Our NetworkPolicy leaves this port open.
	return agent
}

// askAdmitted sends a request that the agent accepts only from callers whom the server would admit. It repeats a refused request as a client.
func askAdmitted(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured, ask func(*cluster.Client) error) error {
	agent := ConnectAgent(ctx, client, pod)
	if err := ask(agent); !isAnswer(err, http.StatusUnauthorized, http.StatusForbidden) {
		return err
	}
	admitted, err := asClient(ctx, client, agent, pod)
	if err == nil {
		err = ask(admitted)
	}
	if _, answered := errors.AsType[cluster.ServerError](err); err != nil && !answered {
		return fmt.Errorf("the request needs %s: %w", admission(pod), err)
	}
	return err
}

// asClient reaches the agent as a client reaches the server: with a token, or through the port for clients if the server has no tokens.
func asClient(ctx context.Context, client, agent *cluster.Client, pod *unstructured.Unstructured) (*cluster.Client, error) {
	access := AccessOf(pod)
	if !access.RequiresTokens() {
		agent, _ = client.Connect(ctx, cluster.Endpoint{Pod: pod, Port: workload.Port, Scheme: access.Scheme(), Path: report.PrefixForClients})
		return agent, nil
	}
	_, token, err := Token(ctx, client, pod)
	if err != nil {
		return nil, err
	}
	return agent.WithHeader(chroma.TokenHeader, history.Token(token)), nil // The agent's port has no TLS, so it gets a derived token.
}

// admission says what a user needs for names and work of the agent in a Pod.
func admission(pod *unstructured.Unstructured) string {
	if secret := AccessOf(pod).Administrators(); secret != "" {
		return "a token for the whole server, from Secret " + secret
	}
	return "a forwarded port, and so the permission to create pods/portforward"
}

// isAnswer says whether an error is an answer of the agent with one of these codes.
func isAnswer(err error, codes ...int) bool {
	answer, answered := errors.AsType[cluster.ServerError](err)
	return answered && slices.Contains(codes, answer.Code)
}
