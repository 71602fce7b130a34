package tenants

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// fromAgent of a single node, through a forwarded port. No NetworkPolicy blocks that.
func fromAgent(ctx context.Context, client *cluster.Client, of *live.View, token string) (names []string, err error) {
	pod, err := live.ServerPod(ctx, client, of.Object)
	if err != nil {
		return nil, err
	}
	if !live.HasAgent(pod) {
		return nil, fmt.Errorf("the Pod %s has no agent. To see why: %s", pod.GetName(), command("status", of))
	}
	if token == "" && live.AccessOf(pod).Tokens != "" {
		if _, token, err = live.Token(ctx, client, pod); err != nil {
			return nil, err
		}
	}
	agent, err := client.Tunnel(ctx, pod, "http", report.Port)
	if err != nil {
		return nil, err
	}
	agent = agent.WithHeader(chroma.TokenHeader, history.Token(token))
	err = agent.Call(ctx, http.MethodGet, report.PathTenants, nil, &names)
	switch refusal, answered := errors.AsType[cluster.ServerError](err); {
	case refusal.Code == http.StatusNotFound:
		return nil, fmt.Errorf("the agent in Pod %s is too old. Upgrade function-chroma, and then restart the server: %s",
			pod.GetName(), command("restart", of))
	case err != nil && !answered && ctx.Err() == nil: // The error would only name the local end of the tunnel.
		return nil, fmt.Errorf("the agent in Pod %s does not answer. To see why: %s", pod.GetName(), command("status", of))
	}
	return names, err
}
