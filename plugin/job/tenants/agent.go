package tenants

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// fromAgent lists the tenants of a single node.
func fromAgent(ctx context.Context, client *cluster.Client, of *live.View, token string) (names []string, err error) {
	pod, err := live.ServerPod(ctx, client, of.Object)
	if err != nil {
		return nil, err
	}
	if !live.HasAgent(pod) {
		return nil, fmt.Errorf("the Pod %s has no agent. To see why: %s", pod.GetName(), command("status", of))
	}
	if token == "" && live.AccessOf(pod).RequiresTokens() {
		if _, token, err = live.Token(ctx, client, pod); err != nil {
			return nil, err
		}
	}
	agent := live.ConnectAgent(ctx, client, pod).WithHeader(chroma.TokenHeader, history.Token(token))
	err = agent.Call(ctx, http.MethodGet, report.PathTenants, nil, &names)
	if _, answered := errors.AsType[cluster.ServerError](err); err != nil && !answered && !apierrors.IsForbidden(err) && ctx.Err() == nil {
		return nil, fmt.Errorf("the agent in Pod %s does not answer. To see why: %s", pod.GetName(), command("status", of))
	}
	return names, err
}
