package check

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// gatewayTimeout ends a request that a gateway holds, because it cannot reach the server.
const gatewayTimeout = 5 * time.Second

// gateway of a Chroma: what the function says about it, where the Service leads, and each Pod.
func (c *checker) gateway(ctx context.Context, v *live.View, authorized *cluster.Client) {
	const name = "Gateway"
	if v.Chroma.Spec.Gateway == nil && !v.LeadsToGateway() {
		return
	}
	switch condition := live.ConditionOf(v.XR, string(finding.GatewayReady)); {
	case condition.Type == "":
		c.addf(name, warning, "the function has not reported on spec.gateway yet")
	case finding.Lookup(finding.Reason(condition.Reason)).Level == finding.Good:
		c.addf(name, passed, "%s", condition.Message)
	case finding.Lookup(finding.Reason(condition.Reason)).Level == finding.Waiting:
		c.addf(name, warning, "%s: %s", condition.Reason, condition.Message)
	default:
		c.addf(name, failed, "%s: %s", condition.Reason, condition.Message)
	}
	pods, err := v.GatewayPods(ctx, c.client)
	if err != nil {
		c.addf("Gateway Pods", skipped, "%v", err)
		return
	}
	if v.LeadsToGateway() {
		c.endpoints(ctx, v, pods)
	}
	c.spread(ctx, chroma.GatewayName(v.Name()), pods)
	for _, pod := range pods {
		if pod.GetDeletionTimestamp() == nil {
			c.gatewayPod(ctx, v, authorized, pod)
		}
	}
}

// endpoints of the Service for clients must be Pods of the gateway. A client of another Pod would not wait.
func (c *checker) endpoints(ctx context.Context, v *live.View, pods []*unstructured.Unstructured) {
	const name = "Gateway endpoints"
	service, _ := v.Service()
	list, err := c.client.List(ctx, cluster.EndpointSlice(), v.Namespace(), discoveryv1.LabelServiceName+"="+service)
	if err != nil {
		c.addf(name, skipped, "%v", err)
		return
	}
	ready := readyEndpoints(list)
	others := slices.DeleteFunc(slices.Clone(ready), func(endpoint string) bool {
		return slices.ContainsFunc(pods, func(pod *unstructured.Unstructured) bool { return pod.GetName() == endpoint })
	})
	switch {
	case len(ready) == 0:
		c.addf(name, failed, "Service %s has no ready endpoint, so all requests fail", service)
	case len(others) > 0:
		c.addf(name, failed, "Service %s bypasses the gateway: it leads to %s. To see why: kubectl get endpointslices -n %s -l %s=%[1]s",
			service, strings.Join(others, ", "), v.Namespace(), discoveryv1.LabelServiceName)
	default:
		c.addf(name, passed, "Service %s leads to %s", service, strings.Join(ready, ", "))
	}
}

// readyEndpoints by the name of their Pod, or by their address. With two IP families, a Pod is in two slices.
func readyEndpoints(list []*unstructured.Unstructured) []string {
	var out []string
	for _, object := range list {
		slice := &discoveryv1.EndpointSlice{}
		_ = reconcile.Decode(object, slice) // The API server has checked the types.
		for _, endpoint := range slice.Endpoints {
			switch {
			case !ptr.Deref(endpoint.Conditions.Ready, true):
			case endpoint.TargetRef != nil:
				out = append(out, endpoint.TargetRef.Name)
			default:
				out = append(out, endpoint.Addresses...)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// gatewayPod must pass a request on to the server. The client is nil if the user cannot read a token.
func (c *checker) gatewayPod(ctx context.Context, v *live.View, via *cluster.Client, pod *unstructured.Unstructured) {
	const name = "Gateway Pod"
	log := fmt.Sprintf("To read its log: kubectl logs -n %s %s", v.Namespace(), pod.GetName())
	switch {
	case live.ConditionOf(pod, "Ready").Status != "True":
		if node := live.Text(pod, "spec", "nodeName"); node != "" && c.isOnLostNode(ctx, pod) {
			log = "Its Node is not ready: kubectl describe node " + node
		}
		c.addf(name, warning, "%s is not ready, so it gets no clients while another Pod is ready. %s",
			pod.GetName(), log)
		return
	case !live.IsServing(v.Pod) || v.Pod.GetDeletionTimestamp() != nil:
		c.addf(name, skipped, "%s is ready, but there is no ready server to answer a request", pod.GetName())
		return
	case v.Restore().LacksData():
		c.addf(name, skipped, "%s is ready, but can hold requests until the restore has ended", pod.GetName())
		return
	case via == nil:
		c.addf(name, skipped, "%s is ready, but a request needs a token", pod.GetName())
		return
	}
	gateway, err := v.Connect(ctx, via, pod, "")
	if err != nil {
		c.addf(name, skipped, "%s: %v", pod.GetName(), err)
		return
	}
	limited, cancel := context.WithTimeout(ctx, gatewayTimeout)
	defer cancel()
	switch err := gateway.Call(limited, http.MethodGet, "/tenants/"+live.DefaultTenant, nil, nil); {
	case err == nil:
		c.addf(name, passed, "%s passes requests on to the server", pod.GetName())
	case ctx.Err() != nil, apierrors.IsForbidden(err):
		c.addf(name, skipped, "%s: %v", pod.GetName(), err)
	case exit.CodeOf(err) == exit.TimedOut:
		c.addf(name, failed, "%s does not answer, although the server is ready. A NetworkPolicy can block the way from the API server, or to the server. %s",
			pod.GetName(), log)
	default:
		c.addf(name, failed, "%s: %v. %s", pod.GetName(), err, log)
	}
}

// isOnLostNode says whether no kubelet can send the log of a Pod. Most users of a namespace cannot read Nodes.
func (c *checker) isOnLostNode(ctx context.Context, pod *unstructured.Unstructured) bool {
	node, err := c.client.Find(ctx, cluster.Node(), "", live.Text(pod, "spec", "nodeName"))
	if err != nil {
		return nodes.IsMarked(*reconcile.Convert[corev1.Pod](pod.Object))
	}
	return live.ConditionOf(node, "Ready").Status != "True"
}
