package token

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

const labelComponent = "app.kubernetes.io/component"

// call Chroma's API in a Pod with a token.
func (k keyring) call(ctx context.Context, pod *unstructured.Unstructured, token, method, path string, body any) error {
	server, err := k.view.Connect(ctx, k.cluster.WithHeader(chroma.TokenHeader, token), pod, "")
	if err != nil {
		return err
	}
	return server.Call(ctx, method, path, body, nil)
}

// statusOf the answer that a Pod gave. 0: the error is not from the Pod.
func statusOf(err error) int {
	if err == nil {
		return http.StatusOK
	}
	answer, _ := errors.AsType[cluster.ServerError](err)
	return answer.Code
}

// accepts says whether the proxy in a Pod knows a token. Only 401 says that it does not: a server can lack the route, or refuse it.
func (k keyring) accepts(ctx context.Context, pod *unstructured.Unstructured, token string) (bool, error) {
	switch err := k.call(ctx, pod, token, http.MethodGet, "/auth/identity", nil); statusOf(err) {
	case http.StatusOK, http.StatusForbidden, http.StatusNotFound:
		return true, nil
	case http.StatusUnauthorized:
		return false, nil
	default:
		return false, fmt.Errorf("cannot ask Pod %s about the token: %w", pod.GetName(), err)
	}
}

// serving are the ready Pods of the server and the gateway.
func (k keyring) serving(ctx context.Context) ([]*unstructured.Unstructured, error) {
	pods, err := k.cluster.List(ctx, cluster.Pod(), k.view.Namespace(), labels.FormatLabels(labels.Set{chroma.LabelChroma: k.view.Name()}))
	return slices.DeleteFunc(pods, func(pod *unstructured.Unstructured) bool {
		return !isServer(pod) && pod.GetLabels()[labelComponent] != chroma.ComponentGateway || !live.IsServing(pod) || pod.GetDeletionTimestamp() != nil
	}), err
}

func isServer(pod *unstructured.Unstructured) bool {
	return pod.GetLabels()[labelComponent] == workload.ServerSelector("")[labelComponent]
}

// reminderInterval leaves the kubelet time to act. It is repeated, because the kubelet can see the Pod's change before that of the Secret.
const reminderInterval = 5 * time.Second

// A reminder makes the kubelet update the Secrets in a Pod now. Otherwise, the kubelet does so within two minutes.
type reminder struct {
	cluster *cluster.Client
	log     io.Writer
	last    time.Time
	failed  bool
}

func (r *reminder) remind(ctx context.Context, pods []*unstructured.Unstructured) {
	if r.failed || len(pods) == 0 || time.Since(r.last) < reminderInterval {
		return
	}
	r.last = time.Now()
	patch := map[string]any{"metadata": map[string]any{"annotations": map[string]any{chroma.AnnotationTokensChanged: r.last.UTC().Format(time.RFC3339Nano)}}}
	for _, pod := range pods {
		if err := r.cluster.Merge(ctx, pod, patch, false); err != nil && ctx.Err() == nil {
			r.failed = true
			fmt.Fprintf(r.log, "note: the kubelet can need two minutes to update the tokens: %v\n", err)
			return
		}
	}
}

// lagging are the Pods whose answer to one of the tokens is not the wanted one yet.
func (k keyring) lagging(ctx context.Context, pods []*unstructured.Unstructured, accepted bool, tokens ...string) ([]*unstructured.Unstructured, error) {
	var out []*unstructured.Unstructured
	for _, pod := range pods {
		for _, token := range tokens {
			accepts, err := k.accepts(ctx, pod, token)
			if err != nil {
				return nil, err
			}
			if accepts != accepted {
				out = append(out, pod)
				break
			}
		}
	}
	return out, nil
}

// namesOf Pods, as a part of a sentence.
func namesOf(pods []*unstructured.Unstructured) string {
	names := make([]string, 0, len(pods))
	for _, pod := range pods {
		names = append(names, "Pod "+pod.GetName())
	}
	return strings.Join(names, ", ")
}
