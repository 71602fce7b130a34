// Package gateway decides about the Pods that hold the requests of clients while a server restarts.
//
// A gateway is added in this order: the Service to the server and the NetworkPolicy, the Deployment, the Service for
// clients, and the PodDisruptionBudget. It is removed in the reverse order. Each step waits until the one before it is
// observed. The Service for clients and the NetworkPolicy belong to the decider, which changes them as the Routing
// says.
package gateway

import (
	"errors"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

const askPods = "gateway-pods"

// A Gateway is what a user wants, and after Observe also what exists.
type Gateway struct {
	Name, Namespace string
	// Service and ServiceRole are the name and the role of the Service for clients.
	Service, ServiceRole string
	// Distributed says that the server is the frontend of a distributed Chroma.
	Distributed bool
	// KeepsAgent says that running Pods must keep their image, because the frontends do not check writes yet.
	KeepsAgent bool
	// Spec is nil if the user wants no gateway.
	Spec *chroma.Gateway
	// Access is what the running server checks. Nil: it is open to everyone.
	Access   *chroma.Access
	Agent    settings.Agent
	Security settings.Security

	observed observed
}

// observed has the objects that exist. The others are nil.
type observed struct {
	deployment *appsv1.Deployment
	// service is the Service for clients.
	service          *corev1.Service
	hasServerService bool
	policy           *networkingv1.NetworkPolicy
	// pods are asked for only while some start or stop.
	pods         []corev1.Pod
	podsAnswered bool
	// liveDeployment and liveService include objects that the function will adopt. They are nil during a deletion.
	liveDeployment *appsv1.Deployment
	liveService    *corev1.Service
}

// Observe returns the gateway with the objects that exist. The Service for clients and the NetworkPolicy can be nil.
func (g Gateway) Observe(
	state protocol.State,
	service *corev1.Service,
	policy *networkingv1.NetworkPolicy,
) (Gateway, error) {
	g.observed = observed{
		service: service, policy: policy,
		hasServerService: state.Observed[chroma.RoleServerService] != nil, podsAnswered: state.Names[askPods].Answered,
	}
	var errs [4]error
	errs[0] = reconcile.DecodeOptional(state.Observed[chroma.RoleGateway], &g.observed.deployment)
	if g.readsPods() {
		g.observed.pods, errs[1] = reconcile.DecodeAll[corev1.Pod](state.Names[askPods].Objects)
	}
	if g.Spec != nil {
		errs[2] = reconcile.DecodeOptional(liveObject(state, chroma.RoleGateway), &g.observed.liveDeployment)
		errs[3] = reconcile.DecodeOptional(liveObject(state, g.ServiceRole), &g.observed.liveService)
	}
	return g, errors.Join(errs[:]...)
}

// liveObject returns the observed object of a role, or one that the function adopts. Nil: there is none, or it is being
// deleted.
func liveObject(state protocol.State, role string) *unstructured.Unstructured {
	switch object := state.Observed[role]; {
	case object == nil && state.Owner.ObstacleIn(state.Names[role]) == protocol.None:
		return state.Names[role].Object()
	case object != nil && object.GetDeletionTimestamp() == nil:
		return object
	}
	return nil
}

// Table declares the composed resources of the gateway.
func (g Gateway) Table() feature.Table {
	// A removed gateway stays until clients reach the server directly. Its stopping Pods still send requests to the
	// server.
	keepsPods := g.Spec != nil || g.observed.deployment != nil && LeadsToGateway(g.observed.service)
	keepsService := g.Spec != nil || g.observed.hasServerService && g.MayRun()
	return feature.Table{{
		Role: chroma.RoleServerService, APIVersion: "v1", Kind: "Service", Name: chroma.ServerServiceName(g.Name),
		Wanted: keepsService, Refusal: finding.GatewayRefused,
	}, {
		Role: chroma.RoleGateway, APIVersion: "apps/v1", Kind: "Deployment", Name: chroma.GatewayName(g.Name),
		Wanted: keepsPods, Refusal: finding.GatewayRefused,
	}, {
		Role: chroma.RoleGatewayBudget, APIVersion: "policy/v1", Kind: "PodDisruptionBudget",
		Name:   chroma.GatewayName(g.Name),
		Wanted: keepsPods, Refusal: finding.GatewayRefused,
	}}
}

// Contents identifies what the API server can refuse of each wanted resource, by role. After a refusal, other content
// is tried at once.
func (g Gateway) Contents(server Placement) map[string]string {
	contents, table := map[string]string{}, g.Table()
	if table.Wants(chroma.RoleServerService) {
		contents[chroma.RoleServerService] = protocol.Hash(server.Hibernated)
	}
	if table.Wants(chroma.RoleGateway) {
		contents[chroma.RoleGateway] = protocol.Hash([]any{g.Spec, server.Spec})
		contents[chroma.RoleGatewayBudget] = chroma.ComponentGateway
	}
	return contents
}

// Questions returns what Crossplane must answer before each decision. A Chroma without a gateway has no questions.
func (g Gateway) Questions(state protocol.State) map[string]reconcile.Requirement {
	rows, _ := splitBudget(g.Table())
	questions := rows.NameQuestions(state, g.Namespace)
	if g.readsPods() {
		questions[askPods] = reconcile.Requirement{
			APIVersion: "v1",
			Kind:       "Pod",
			Namespace:  g.Namespace,
			Labels:     Selector(g.Name),
		}
	}
	if g.Spec != nil {
		maps.Copy(questions, workload.AgentQuestions(g.Agent))
		maps.Copy(questions, g.secretQuestions())
	}
	return questions
}

func (g Gateway) secretQuestions() map[string]reconcile.Requirement {
	return access.Questions(g.Access, g.Namespace, reconcile.AskGatewayTokens, reconcile.AskGatewayCertificate)
}

// readsPods says whether the Pods can explain why a rollout or a removal has not ended.
func (g Gateway) readsPods() bool {
	deployment := g.observed.deployment
	if g.Spec != nil {
		return deployment != nil && !rolledOut(deployment)
	}
	return deployment == nil && g.hasObjects()
}

// hasObjects says whether anything of a gateway is observed.
func (g Gateway) hasObjects() bool {
	return g.observed.deployment != nil || g.observed.hasServerService || CoversGateway(g.observed.policy)
}

// MayRun says whether the gateway has Pods, or can get some. The NetworkPolicy must cover the gateway for so long.
func (g Gateway) MayRun() bool {
	if g.Spec != nil || g.observed.deployment != nil {
		return true
	}
	running := slices.ContainsFunc(g.observed.pods, func(pod corev1.Pod) bool { return !protocol.Ended(&pod) })
	return g.hasObjects() && (!g.observed.podsAnswered || running)
}

// PodLabels returns the labels of the gateway's Pods while it may run, and otherwise nil.
func (g Gateway) PodLabels() labels.Set {
	if !g.MayRun() {
		return nil
	}
	var running labels.Set
	if g.observed.deployment != nil {
		running = g.observed.deployment.Spec.Template.Labels
	}
	return labels.Merge(running, labels.Merge(ptr.Deref(g.Spec, chroma.Gateway{}).PodMetadata.OrEmpty().LabelSet(), Labels(g.Name)))
}

// Available says whether a Pod of the gateway is ready, and has its Service to the server.
func (g Gateway) Available() bool {
	deployment := g.observed.deployment
	return deployment != nil && deployment.GetDeletionTimestamp() == nil && deployment.Status.AvailableReplicas > 0 &&
		g.observed.hasServerService
}

// hasOtherAccess says whether the gateway has other Secrets than the server, so that it refuses valid tokens or cannot
// connect.
func (g Gateway) hasOtherAccess() bool {
	if g.observed.deployment == nil {
		return false
	}
	pods := slices.DeleteFunc(slices.Clone(g.observed.pods), func(pod corev1.Pod) bool {
		return !protocol.IsReady(&pod) || pod.GetDeletionTimestamp() != nil
	})
	if len(pods) == 0 { // They are only read during a rollout.
		pods = []corev1.Pod{{Spec: g.observed.deployment.Spec.Template.Spec}}
	}
	return !slices.ContainsFunc(
		pods,
		func(pod corev1.Pod) bool { return g.secretNames(access.Of(&pod)) == g.secretNames(g.Access) },
	)
}

// secretNames returns the names of all Secrets of an access. Without access, they are empty.
func (g Gateway) secretNames(of *chroma.Access) [4]string {
	if of == nil {
		return [4]string{}
	}
	names := [4]string{of.TokensSecret.Name, of.LimitedTokensSecretName(g.Name), ptr.Deref(of.TLSSecret, chroma.SecretReference{}).Name}
	if of.IssuesTokens() {
		names[3] = chroma.IssuedTokensSecretName(g.Name)
	}
	return names
}
