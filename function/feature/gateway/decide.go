package gateway

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A Placement is what the gateway's objects take from the server.
type Placement struct {
	// Spec has the nodes, the ServiceAccount, the pull Secrets and the resources that the gateway's Pods follow.
	Spec       chroma.ChromaSpec
	Hibernated bool
}

// A ServerState says whether the server has a Pod.
type ServerState int

// States of the server.
const (
	ServerAbsent ServerState = iota
	ServerUnready
	ServerReady
)

// A Server is all that the gateway knows about the server behind it.
type Server struct {
	Placement

	State ServerState
	// Created is when its Pod was created.
	Created time.Time
	// WasReady says that the server was ready at some time, so that it can have clients.
	WasReady bool
	// HealthyFor is how long the status has shown the server ready or hibernated, if it still is.
	HealthyFor time.Duration
	// Settled says that the server needs nothing, and that the status shows this.
	Settled bool
	// Affinity is what the user wants for the server's Pod. It can be nil.
	Affinity *corev1.Affinity
	// RestrictsClients says that the desired NetworkPolicy selects the Pods of the gateway.
	RestrictsClients bool
	// Rules are the quotas and LimitRanges of the namespace.
	Rules admission.Rules
	// AwaitedPods are Pods of the server that do not exist yet. The gateway leaves them room in the quotas.
	AwaitedPods []corev1.PodTemplateSpec
}

// A Routing says how the gateway changes the resources of the decider.
type Routing struct {
	// ToGateway lets the Service for clients lead to the gateway.
	ToGateway bool
	// ToUnready lets this Service also lead to the Pods of the gateway that are not ready.
	ToUnready bool
	// Switching are the roles whose next write only adds or removes the gateway. If the API server refuses such a write,
	// the server is still ready, so the gateway's condition reports the refusal.
	Switching []string
}

// A decision has the inputs of Decide, and what it has found so far.
type decision struct {
	feature.Input

	gateway Gateway
	server  Server

	routing Routing
	// obstacle keeps the gateway from getting the Pods that the spec wants.
	obstacle  finding.Finding
	resources []protocol.Resource
	questions map[string]reconcile.Requirement
}

// Decide what becomes of the gateway.
func (g Gateway) Decide(in feature.Input, server Server) (feature.Result, Routing) {
	d := decision{Input: in, gateway: g, server: server, questions: nodes.Questions(g.observed.pods...)}
	table := g.Table()
	var pods deploymentPlan
	if g.Spec != nil {
		pods = d.planDeployment()
		d.obstacle = pods.obstacle
		d.routing.ToGateway = d.getsClients()
		d.routing.ToUnready = d.routing.ToGateway && d.needsUnreadyPods()
		maps.Copy(d.questions, pods.questions)
	}
	d.routing.Switching = d.switchingRoles()
	d.resources = table.Deletions()
	if table.Wants(chroma.RoleServerService) {
		manifest := ServerService(g.Name, g.Namespace, server.Hibernated)
		if g.Distributed {
			manifest.Spec.PublishNotReadyAddresses = nil // Other frontends may be ready.
		}
		d.resources = append(d.resources, protocol.Applied(chroma.RoleServerService, manifest))
	}
	if pods.deployment != nil {
		d.resources = append(d.resources, protocol.Applied(chroma.RoleGateway, pods.deployment.Manifest()))
	}
	d = d.planBudget()
	d.resources = in.Writable(d.resources...)

	result, found := feature.Result{Resources: d.resources, Questions: d.questions}, d.finding()
	if found.None() {
		return result, d.routing
	}
	result.Conditions = d.condition(found)
	if d.leadsToUnavailableGateway() {
		result.Unready = found
	}
	if found.Level() != finding.Good {
		result.TTL = feature.TTLWaiting
	}
	return result, d.routing
}

// getsClients says whether the Service for clients should lead to a wanted gateway.
func (d decision) getsClients() bool {
	seen, isNew := d.gateway.observed, !d.server.WasReady
	blocked := !d.obstacle.None() || d.cannotWrite(chroma.RoleGateway) || d.cannotWrite(chroma.RoleServerService)
	switch leads := LeadsToGateway(seen.liveService); {
	case d.gateway.hasOtherAccess():
		return leads && d.server.State != ServerReady
	case d.gateway.Available():
		return leads || d.policyAdmitsGateway()
	case blocked:
		return false // Clients reach the server directly, which checks their tokens itself.
	case seen.liveService == nil:
		return isNew && d.server.State == ServerAbsent
	default:
		return leads && (isNew || seen.liveDeployment != nil)
	}
}

// needsUnreadyPods says whether only Pods that have not reached the server can hold the requests of clients. These Pods
// must not become ready instead: a rollout would take them for working ones.
func (d decision) needsUnreadyPods() bool {
	pods, service := d.gateway.observed.pods, d.gateway.observed.liveService
	// When the server is back, the Pods keep their clients for the seconds until they are ready.
	haveClients := LeadsToGateway(service) && service.Spec.PublishNotReadyAddresses
	away := d.server.WasReady && d.server.State != ServerReady
	// Clients get a refusal from a Service without endpoints, but no answer at all from a lost node.
	answers := func(pod corev1.Pod) bool { return pod.Status.Phase == corev1.PodRunning && !nodes.IsMarked(pod) }
	allLost := slices.ContainsFunc(pods, nodes.IsMarked) && !slices.ContainsFunc(pods, answers)
	return (away || haveClients) && !d.gateway.Available() && !allLost
}

func (d decision) switchingRoles() (roles []string) {
	g, seen := d.gateway, d.gateway.observed
	if g.Spec == nil && !g.hasObjects() {
		return nil
	}
	if seen.policy != nil && CoversGateway(seen.policy) != d.server.RestrictsClients {
		roles = append(roles, chroma.RoleNetworkPolicy)
	}
	if seen.service != nil && LeadsToGateway(seen.service) != d.routing.ToGateway {
		roles = append(roles, g.ServiceRole)
	}
	return roles
}

// cannotWrite says whether the name of a resource is taken, or the API server refuses it.
func (d decision) cannotWrite(role string) bool {
	_, refused := d.Refusal(role)
	return refused || d.Obstacle(role) == protocol.HeldByAnother
}

func (d decision) policyAdmitsGateway() bool {
	return !d.server.RestrictsClients || CoversGateway(d.gateway.observed.policy)
}

// serves says whether clients reach an available gateway, and will continue to.
func (d decision) serves() bool {
	return d.routing.ToGateway && d.gateway.Available() && LeadsToGateway(d.gateway.observed.service)
}

// leadsToUnavailableGateway says whether the Service for clients leads to a gateway that has no ready Pod.
func (d decision) leadsToUnavailableGateway() bool {
	seen := d.gateway.observed
	return (d.routing.ToGateway || seen.deployment != nil && LeadsToGateway(seen.service)) && !d.gateway.Available()
}
