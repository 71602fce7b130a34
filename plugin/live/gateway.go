package live

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

const labelComponent = "app.kubernetes.io/component"

// Gateway as it runs. The spec can already have another one. Nil: there is none, or its Deployment cannot be read.
func (v *View) Gateway() *v1.Gateway {
	deployment, object := &appsv1.Deployment{}, v.Observed[chroma.RoleGateway]
	if v.Chroma == nil || object == nil || reconcile.Decode(object, deployment) != nil {
		return nil
	}
	hold := chroma.DefaultHoldTimeout
	for _, container := range deployment.Spec.Template.Spec.Containers {
		if container.Name == chroma.ComponentGateway {
			told, _ := arguments.Parse[arguments.Gateway](container.Args) // The gateway reports a wrong value itself.
			hold = ptr.Deref(told.HoldTimeout, hold)
		}
	}
	return &v1.Gateway{
		Name: deployment.Name, Wanted: ptr.Deref(deployment.Spec.Replicas, 1), Ready: deployment.Status.ReadyReplicas,
		HoldTimeoutSeconds: hold.Seconds(), InUse: v.LeadsToGateway(),
	}
}

// LeadsToGateway tells whether the Service for clients selects the Pods of the gateway, and not the server.
func (v *View) LeadsToGateway() bool {
	_, role := v.Service()
	return Text(v.Observed[role], "spec", "selector", labelComponent) == chroma.ComponentGateway
}

// GatewayPods by name, also those that stop.
func (v *View) GatewayPods(ctx context.Context, client *cluster.Client) ([]*unstructured.Unstructured, error) {
	selector := labels.Set(gateway.Selector(v.Name()))
	pods, err := v.ask(ctx, client, cluster.Pod(), v.Namespace(), "", selector.String())
	slices.SortFunc(pods, func(a, b *unstructured.Unstructured) int { return strings.Compare(a.GetName(), b.GetName()) })
	return pods, err
}

// ClientsDuring a restart of the server that takes about this long. 0: the downtime is unknown.
func (v *View) ClientsDuring(downtime time.Duration) v1.Clients {
	say := func(outcome v1.ClientOutcome, format string, args ...any) v1.Clients {
		return v1.Clients{Outcome: outcome, Message: fmt.Sprintf(format, args...)}
	}
	gateway, wanted := v.Gateway(), v.Chroma.Spec.Gateway != nil
	_, service := v.Service()
	switch leads := v.LeadsToGateway(); {
	case !wanted && !leads:
		return say(v1.ClientsFail, "Requests fail during the restart. With spec.gateway, they would wait.")
	case !wanted:
		return say(v1.ClientsFail, "Requests can fail during the restart: the gateway is being removed.")
	case v.Observed[service] == nil, leads && gateway == nil:
		return say(v1.ClientsUnknown, "Requests can fail during the restart: the Service or the gateway's Deployment is missing, or cannot be read.")
	case !leads:
		return say(v1.ClientsFail, "Requests fail during the restart: the Service does not lead to the gateway yet.")
	case gateway.Ready == 0:
		return say(v1.ClientsFail, "Requests fail, because no Pod of the gateway is ready.")
	case downtime > gateway.HoldTimeout():
		return say(v1.ClientsTimeOut,
			"Requests wait in the gateway for up to %s, and the restart takes longer, so some fail. To avoid this, raise spec.gateway.holdTimeout first.",
			duration.HumanDuration(gateway.HoldTimeout()))
	}
	return say(v1.ClientsWait, "Requests wait in the gateway during the restart, for up to %s.", duration.HumanDuration(gateway.HoldTimeout()))
}
