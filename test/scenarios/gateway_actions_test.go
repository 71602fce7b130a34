package scenarios

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

const gatewaySwitched = "outcome: Service switched to the gateway"

func (r *run) switchGateway(*choice) bool {
	of := &chroma.Chroma{}
	if r.spec.Spec.Gateway == nil {
		withGateway(of)
	}
	r.spec.Spec.Gateway = of.Spec.Gateway
	return r.applySpec()
}

// switchAllowFrom restricts the clients, or admits all that have a token.
func (r *run) switchAllowFrom(*choice) bool {
	of := &chroma.Chroma{}
	if withAllowFrom(of); restricts(&r.spec.Spec) {
		of.Spec.Access.AllowFrom = nil
	}
	r.spec.Spec.Access = of.Spec.Access
	return r.applySpec()
}

func restricts(spec *chroma.ChromaSpec) bool {
	return spec.Access != nil && len(spec.Access.AllowFrom) > 0
}

// breakGateway keeps new Pods of the gateway from becoming ready, and can delete its Deployment.
func (r *run) breakGateway(c *choice) bool {
	r.SetStuck(kindDeployment, namespace, "demo-gateway", true)
	return c.coin() || r.Delete(kindDeployment, namespace, "demo-gateway", metav1.DeletePropagationBackground) == nil
}

// leadsToServer says whether a Service selects the server, or an available gateway whose own Service does.
func (w *world) leadsToServer(service *corev1.Service) bool {
	selects := func(service *corev1.Service, pod map[string]string) bool {
		return service != nil && labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(pod))
	}
	if gateway := w.gateway(); gateway != nil && gateway.Status.AvailableReplicas > 0 && selects(service, gateway.Spec.Template.Labels) {
		service = decode[corev1.Service](w.t, w.Get(kindService, namespace, "demo-server"))
	}
	return selects(service, w.pod("demo").GetLabels())
}

// checkGateway is rule 7 for the gateway, at the end of a sequence.
func (r *run) checkGateway() {
	because, clients := r.because(finding.GatewayReady), componentOf(r.Get(kindService, namespace, "demo-rw"))
	switch wanted := r.spec.Spec.Gateway != nil; {
	case wanted && because == finding.GatewayNeedsAgent && fieldAt(r.input, "agent").GetFields()["mode"].GetStringValue() == "Disabled":
	case wanted && (because != finding.GatewayAvailable || clients != "gateway" || r.Get(kindBudget, namespace, "demo-gateway") == nil),
		!wanted && (because != "" && because != finding.GatewayDisabled || clients != "server"):
		r.oracle.violatef(ruleBecomesReady, "the gateway (wanted: %t) is %s, and clients reach the %s", wanted, because, clients)
	}
}

// gatewayChanged holds the rules 15 and 16 when Crossplane writes a Service, a NetworkPolicy or a Deployment.
func (o *oracle) gatewayChanged(c store.Change) {
	if c.Actor != simulator.ActorCrossplane || c.After == nil {
		return
	}
	gateway := o.w.Get(kindDeployment, namespace, "demo-gateway")
	runs := gateway != nil && gateway.GetDeletionTimestamp() == nil && controlledBy(gateway, o.seen.xr)
	switch {
	case c.Key.Name == "demo-rw" && componentOf(c.Before) == "server" && componentOf(c.After) == "gateway":
		o.counts[gatewaySwitched]++
		// The simulated gateway stays available, unless a user deletes it after the function was called.
		seen := fieldAt(o.seen.request.GetObserved().GetResources()[chroma.RoleGateway].GetResource(), "status")
		if seen.GetFields()["availableReplicas"].GetNumberValue() == 0 && !o.seen.isStale(kindService) {
			o.violatef(ruleGatewayFirst, "clients were switched to a gateway that was never available")
		}
	case c.Key.GVK == kindDeployment && c.Outcome == store.OutcomeMarked:
		if service := o.w.Get(kindService, namespace, "demo-rw"); componentOf(service) == "gateway" &&
			controlledBy(service, o.seen.xr) && !o.seen.isStale(kindService) {
			o.violatef(ruleGatewayFirst, "the gateway was deleted while it had clients")
		}
	case runs && (c.Key.GVK == kindPolicy || c.Key.GVK == kindDeployment && c.Outcome == store.OutcomeCreated):
		if restricts(&o.seen.read().chroma.Spec) && !o.selectsPods(o.w.Get(kindPolicy, namespace, "demo-access"), gateway) {
			o.violatef(ruleGatewayPolicy, "the gateway runs without the NetworkPolicy")
		}
	}
}

// selectsPods says whether a NetworkPolicy applies to the Pods of a Deployment.
func (o *oracle) selectsPods(policy, deployment *unstructured.Unstructured) bool {
	if policy == nil {
		return false
	}
	selector, err := metav1.LabelSelectorAsSelector(&decode[networkingv1.NetworkPolicy](o.w.t, policy).Spec.PodSelector)
	pods, _, _ := unstructured.NestedStringMap(deployment.Object, "spec", "template", "metadata", "labels")
	return err == nil && selector.Matches(labels.Set(pods))
}
