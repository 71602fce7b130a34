package distributed

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/feature/network"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	parts "github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// ServiceRole is the role of the Service for clients.
const ServiceRole = "service-" + chart.FrontendWorkload

// A frontDoor is how clients reach the frontends: through the NetworkPolicy and the gateway. Both are those of a single-node Chroma.
type frontDoor struct {
	gateway   gateway.Gateway
	network   network.Network
	placement gateway.Placement
	rules     admission.Rules
}

func observeFrontDoor(w world, state protocol.State) (frontDoor, error) {
	spec := w.chroma.Spec
	frontend := ptr.Deref(ptr.Deref(spec.Distributed, v1alpha1.Distributed{}).Frontend, v1alpha1.Frontend{})
	door := frontDoor{
		placement: gateway.Placement{Spec: v1alpha1.ChromaSpec{
			NodeSelector: frontend.NodeSelector, Tolerations: frontend.Tolerations, Resources: frontend.Resources,
			Affinity: frontend.Affinity, ImagePullSecrets: spec.ImagePullSecrets,
		}},
	}
	var service *corev1.Service
	var policy *networkingv1.NetworkPolicy
	var errs [5]error
	errs[0] = reconcile.DecodeOptional(state.Observed[ServiceRole], &service)
	errs[1] = reconcile.DecodeOptional(state.Observed[v1alpha1.RoleNetworkPolicy], &policy)
	door.rules, errs[2] = admission.RulesIn(state.Names)
	door.gateway, errs[3] = gateway.Gateway{
		Name: w.Name, Namespace: w.Namespace, Service: chart.FrontendWorkload, ServiceRole: ServiceRole, Distributed: true,
		Spec: spec.Gateway, Access: w.servedAccess(), Agent: w.Settings.Agent, Security: w.Settings.Security,
		KeepsAgent: w.frontendsLackGuard(),
	}.Observe(state, service, policy)
	door.network, errs[4] = w.network(door.gateway).Observe(state)
	return door, errors.Join(errs[:]...)
}

// servedAccess returns the access of the frontend's Deployment, which follows the spec only when its tier is reached.
func (w world) servedAccess() *v1alpha1.Access {
	if frontend, exists := w.workloads[chart.Frontend]; exists {
		return access.Of(&corev1.Pod{Spec: frontend.Spec.Template.Spec})
	}
	return w.chroma.Spec.Access.OfProxy()
}

// composes says whether a role is one of the front door.
func (f frontDoor) composes(role string) bool {
	return slices.ContainsFunc(append(f.network.Table(), f.gateway.Table()...), func(row feature.Row) bool {
		return row.Role == role
	})
}

func (f frontDoor) contents() map[string]string {
	contents := f.gateway.Contents(f.placement)
	maps.Copy(contents, f.network.Contents())
	return contents
}

func (f frontDoor) questions(state protocol.State) map[string]reconcile.Requirement {
	questions := f.gateway.Questions(state)
	// Until the Chroma has its ServiceAccount, the audience depends on an answer, and each call would ask for something else.
	if state.Observed[namespaceRole()] != nil {
		maps.Copy(questions, f.network.Questions(state))
	}
	return questions
}

// decide about the NetworkPolicy and the gateway.
func (f frontDoor) decide(in feature.Input, server gateway.Server) (feature.Result, gateway.Routing) {
	resources := in.Writable(f.network.Resource())
	server.Placement, server.Rules, server.RestrictsClients = f.placement, f.rules, f.network.CoversGateway()
	result, routing := f.gateway.Decide(in, server)
	return feature.Merge(feature.Result{Resources: resources}, result), routing
}

// policyFinding says that the NetworkPolicy cannot be written, so that other clients are not kept out.
func (f frontDoor) policyFinding(state protocol.State, sent []protocol.Resource) finding.Finding {
	return f.network.Table().WriteFinding(state, sent)
}

// decideFrontDoor tells the front door about the frontends. While the spec is held back, the front door is unchanged.
func (s system) decideFrontDoor(
	c course, found finding.Finding, restored restore.Memory,
) (feature.Result, gateway.Routing) {
	conditions := feature.Conditions(s.chroma.Status.Conditions)
	frontend, exists := s.workloads[chart.Frontend]
	// Existing frontends can have clients, even if the status has never shown them ready.
	server := gateway.Server{WasReady: exists, Created: frontend.CreationTimestamp.Time}
	switch {
	case frontend.Status.ReadyReplicas > 0 && !restored.KeepsClientsOut():
		server.State = gateway.ServerReady
	case exists:
		server.State = gateway.ServerUnready
	}
	if found.Reason == finding.ComponentsReady && !restored.KeepsClientsOut() {
		server.HealthyFor = conditions[finding.ServerReady].Duration(found.Reason, s.Now)
	}
	// The gateway asks for its budget only when settled. Both calls of a reconciliation must ask the same, so only the status counts.
	server.Settled = conditions[finding.ServerReady].Reason == finding.ComponentsReady &&
		s.chroma.Status.ObservedGeneration == s.chroma.GetGeneration()
	return s.door.decide(feature.Input{
		State: s.writes, Facts: s.facts(), Previous: conditions[finding.GatewayReady],
		ReadOnly: !s.changesFrontDoor(c),
	}, server)
}

// changesFrontDoor says whether the NetworkPolicy and the gateway follow the spec in this reconciliation.
func (s system) changesFrontDoor(c course) bool {
	return c.reached >= chart.TierFoundation && reconcile.Answered(s.door.questions(s.writes), s.Required)
}

// routeToGateway lets the Service for clients lead to the gateway.
func routeToGateway(resources []protocol.Resource, name string, routing gateway.Routing) error {
	for _, resource := range resources {
		if manifest, ok := resource.Manifest.(map[string]any); ok && resource.Role == ServiceRole {
			if spec, ok := manifest["spec"].(map[string]any); ok && routing.ToUnready {
				spec["publishNotReadyAddresses"] = true
			}
			return unstructured.SetNestedStringMap(manifest, gateway.Selector(name), "spec", "selector")
		}
	}
	return nil
}

// wantsProxy says whether the frontends get the proxy if there is an agent.
func (w world) wantsProxy() bool {
	return !w.followsChart() || w.chroma.Spec.Access.OfProxy() != nil || w.chroma.Spec.Gateway != nil
}

// frontendsLackGuard says whether some frontends may run without a proxy that checks writes.
func (w world) frontendsLackGuard() bool {
	frontend, exists := w.workloads[chart.Frontend]
	hasGuard := slices.ContainsFunc(protocol.Container(frontend.Spec.Template.Spec, chart.ProxyContainer).Env, func(v corev1.EnvVar) bool {
		return v.Name == arguments.VariableBacklogFile
	})
	return exists && (!hasGuard || !frontend.updated())
}

// proxy returns the proxy that the spec wants, or says why there can be none. A frontend keeps the image of its agent
// while the function does not know its own. Only tokens and TLS keep it from running without an agent.
func (w world) proxy() (*chart.Proxy, finding.Finding) {
	if !w.wantsProxy() {
		return nil, finding.Finding{}
	}
	proxy := &chart.Proxy{Access: ptr.Deref(w.chroma.Spec.Access, v1alpha1.Access{}), Agent: w.Settings.Agent, Security: w.Settings.Security}
	proxy.Agent.Image = cmp.Or(parts.AgentImage(w.Settings.Agent, w.Required), w.workloads[chart.Frontend].imageOf(chart.ProxyContainer))
	switch {
	case proxy.Agent.Image != "" && !proxy.Agent.Disabled:
		return proxy, finding.Finding{}
	case !reconcile.Answered(parts.AgentQuestions(w.Settings.Agent), w.Required):
		return proxy, finding.New(finding.Observing, nil)
	case w.chroma.Spec.Access.OfProxy() == nil:
		return nil, finding.Finding{}
	}
	return proxy, finding.New(finding.AccessNeedsAgent, nil)
}
