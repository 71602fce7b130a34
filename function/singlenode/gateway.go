package singlenode

import (
	"cmp"
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A gateway is added in this order: the Service to the server and the NetworkPolicy, the Deployment, the Service for clients, and the
// PodDisruptionBudget. It is removed in the reverse order. Each step waits until the one before it is observed.

// Questions for the gateway. Its Secrets can be others than those that the next Pod of the server needs.
const (
	askGatewayPods        = "gateway-pods"
	askGatewayTokens      = "gateway-tokens-secret"
	askGatewayCertificate = "gateway-tls-secret"
)

// A gatewayPlan says what becomes of the gateway.
type gatewayPlan struct {
	// deployment to apply. Nil: it is unchanged.
	deployment *objects.Gateway
	// getsClients lets the Service for clients lead to the gateway.
	getsClients bool
	// obstacle keeps the gateway from getting the Pods that the spec wants.
	obstacle  finding.Finding
	questions map[string]reconcile.Requirement
}

func (w world) wantsGateway() bool { return w.chroma.Spec.Gateway != nil }

// keepsGateway says whether the Deployment should exist. A removed gateway stays until clients reach the server directly.
func (w world) keepsGateway() bool {
	return w.wantsGateway() || w.gateway != nil && objects.LeadsToGateway(w.service)
}

// hasGatewayObjects says whether anything of a gateway is observed.
func (w world) hasGatewayObjects() bool {
	return w.gateway != nil || w.Observed[chroma.RoleServerService] != nil || objects.CoversGateway(w.policy)
}

// gatewayMayRun says whether the gateway has Pods, or can get some. Stopping Pods still send their requests to the server.
func (w world) gatewayMayRun() bool {
	if w.wantsGateway() || w.gateway != nil {
		return true
	}
	return w.hasGatewayObjects() && (!w.answers[askGatewayPods].Answered || slices.ContainsFunc(w.gatewayPods, func(pod corev1.Pod) bool { return !ended(&pod) }))
}

// keepsServerService says whether the Service to the server should exist.
func (w world) keepsServerService() bool {
	return w.wantsGateway() || w.Observed[chroma.RoleServerService] != nil && w.gatewayMayRun()
}

// askForGateway are the questions of each reconciliation. A Chroma without a gateway has none.
func (w world) askForGateway() map[string]reconcile.Requirement {
	questions, namespace := map[string]reconcile.Requirement{}, w.chroma.GetNamespace()
	if w.readsGatewayPods() {
		questions[askGatewayPods] = reconcile.Requirement{APIVersion: "v1", Kind: "Pod", Namespace: namespace, Labels: objects.GatewaySelector(w.chroma.GetName())}
	}
	if !w.wantsGateway() {
		return questions
	}
	if revision, asked := w.askForAgent()[askAgent]; asked {
		questions[askAgent] = revision
	}
	if access := w.servedAccess(); access != nil {
		secret := reconcile.Requirement{APIVersion: "v1", Kind: "Secret", Namespace: namespace, Name: access.TokensSecret.Name}
		questions[askGatewayTokens] = secret
		if access.TLSSecret != nil {
			secret.Name = access.TLSSecret.Name
			questions[askGatewayCertificate] = secret
		}
	}
	return questions
}

// readsGatewayPods says whether the Pods can explain why a rollout or a removal has not ended.
func (w world) readsGatewayPods() bool {
	if w.wantsGateway() {
		return w.gateway != nil && !rolledOut(w.gateway)
	}
	return w.gateway == nil && w.hasGatewayObjects()
}

func (a assessment) planGateway() gatewayPlan {
	if !a.wantsGateway() {
		return gatewayPlan{}
	}
	plan := gatewayPlan{obstacle: a.invalidGateway()}
	if plan.obstacle.None() {
		plan = a.planDeployment()
	}
	blocked := !plan.obstacle.None() || a.cannotWrite(chroma.RoleGateway) || a.cannotWrite(chroma.RoleServerService)
	isNew := a.chroma.Status.Image == ""
	switch leads := objects.LeadsToGateway(a.liveService); {
	case a.gatewayHasOtherAccess():
		plan.getsClients = leads && (a.pod == nil || !isReady(a.pod))
	case a.gatewayWorks():
		plan.getsClients = leads || a.policyAdmitsGateway()
	case blocked: // Clients reach the server directly, which checks their tokens itself.
	case a.liveService == nil:
		plan.getsClients = isNew && a.pod == nil
	default:
		plan.getsClients = leads && (isNew || a.liveGateway != nil)
	}
	return plan
}

// planDeployment for a valid spec.
func (a assessment) planDeployment() gatewayPlan {
	gateway := &objects.Gateway{
		Name: a.chroma.GetName(), Namespace: a.chroma.GetNamespace(), Spec: *a.chroma.Spec.Gateway,
		Server: a.specForGateway(), Access: a.servedAccess(), Agent: a.settings.Agent, Security: a.settings.Security,
	}
	var plan gatewayPlan
	var running int32
	lastImage := ""
	if live := a.liveGateway; live != nil {
		running, lastImage = ptr.Deref(live.Spec.Replicas, 1), objects.GatewayImage(live)
	}
	image := ""
	if !a.settings.Agent.Disabled && !a.settings.Agent.Unavailable() {
		image = a.agent().Image
	}
	if image == "" {
		plan.obstacle = finding.New(finding.GatewayNeedsAgent, nil)
	}
	if gateway.Agent.Image = cmp.Or(image, lastImage); gateway.Agent.Image == "" {
		return plan
	}
	plan.obstacle = finding.First(plan.obstacle, a.missingGatewaySecret(), replicaFailure(a.gateway))
	// Stopping Pods still count for a quota, so a rollout to larger Pods needs room for all of them.
	more, grows := gateway.Spec.ReplicasOrDefault()-running, a.liveGateway != nil && gateway.NeedsMoreThan(a.liveGateway)
	if grows {
		more = gateway.Spec.ReplicasOrDefault()
	}
	if more > 0 {
		plan.questions = a.askForRules()
		refusal := a.predictedGatewayRefusal(gateway, more)
		// A quota may not count a new Pod of the server yet.
		uncounted := len(a.rules.Quotas) > 0 && a.pod != nil && !isReady(a.pod) && a.Now.Sub(a.pod.CreationTimestamp.Time) < recountTime
		if plan.obstacle = finding.First(plan.obstacle, refusal); !refusal.None() || uncounted || !a.answered(plan.questions) {
			if grows { // A Pod that waits for room would take that of the server at its next restart.
				return plan
			}
			gateway.Spec.Replicas = &running
		}
	}
	// The gateway must not send tokens to the Service of another owner, or run before the NetworkPolicy restricts its clients.
	prepared := a.Observed[chroma.RoleServerService] != nil && a.policyAdmitsGateway()
	if gateway.Spec.ReplicasOrDefault() > 0 && (a.liveGateway != nil || prepared) {
		plan.deployment = gateway
	}
	return plan
}

// specForGateway is the spec whose nodes and ServiceAccount the gateway gets. It follows a change only after the server was ready with it. So
// a change that fails never reaches the gateway, and the gateway keeps its Pods while the server restarts.
func (a assessment) specForGateway() chroma.ChromaSpec {
	var last chroma.ChromaSpec
	if a.hibernates() || json.Unmarshal([]byte(a.chroma.Status.LastReadySpec), &last) != nil {
		return *a.blueprint.spec
	}
	return last
}

// predictedGatewayRefusal of more Pods. They must leave the server its part of a quota, also beside the additional Pod of a rollout.
func (a assessment) predictedGatewayRefusal(gateway *objects.Gateway, more int32) finding.Finding {
	var server []corev1.PodTemplateSpec
	if a.pod == nil && len(a.rules.Quotas) > 0 {
		server = append(server, *reconcile.Convert[corev1.PodTemplateSpec](a.newPod(podPlan{next: &a.wanted, agent: a.agent()})))
	}
	template := *reconcile.Convert[corev1.PodTemplateSpec](gateway.Template())
	refusal := a.rules.Beside(append(server, slices.Repeat([]corev1.PodTemplateSpec{template}, int(more))...)...).Judge(template, nil)
	if refusal.Message == "" {
		return finding.Finding{}
	}
	detail := refusal.Message
	if refusal.Kind == "ResourceQuota" {
		detail += ". A quota needs room for the server, the replicas, and one more Pod for rollouts. Larger Pods need it beside the old ones."
	}
	return finding.Finding{Reason: finding.GatewayPodsRefused, Detail: detail}
}

// cannotWrite says whether the name of a resource is taken, or the API server refuses it.
func (a assessment) cannotWrite(role string) bool {
	_, refused := a.Refusal(role)
	return refused || a.Obstacle(role) == protocol.HeldByAnother
}

// gatewayWorks says whether a Pod of the gateway is ready, and has its way to the server.
func (w world) gatewayWorks() bool {
	return w.gateway != nil && w.gateway.GetDeletionTimestamp() == nil && w.gateway.Status.AvailableReplicas > 0 && w.Observed[chroma.RoleServerService] != nil
}

// gatewayHasOtherAccess says whether the gateway has other Secrets than the server, so that it refuses valid tokens or cannot connect.
func (w world) gatewayHasOtherAccess() bool {
	if w.gateway == nil {
		return false
	}
	pods := slices.DeleteFunc(slices.Clone(w.gatewayPods), func(pod corev1.Pod) bool { return !isReady(&pod) || pod.GetDeletionTimestamp() != nil })
	if len(pods) == 0 { // They are only read during a rollout.
		pods = []corev1.Pod{{Spec: w.gateway.Spec.Template.Spec}}
	}
	return !slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return w.secretsOf(objects.AccessOf(&pod)) == w.secretsOf(w.servedAccess()) })
}

// secretsOf an access by name. Without access, all are empty.
func (w world) secretsOf(access *chroma.Access) [3]string {
	if access == nil {
		return [3]string{}
	}
	return [3]string{access.TokensSecret.Name, access.LimitedTokensSecretName(w.chroma.GetName()), ptr.Deref(access.TLSSecret, chroma.SecretReference{}).Name}
}

func (w world) policyAdmitsGateway() bool {
	return !w.restrictsClients() || objects.CoversGateway(w.policy)
}

// lacksBudget says whether the PodDisruptionBudget is all that a gateway with clients still needs.
func (a assessment) lacksBudget(plan gatewayPlan) bool {
	return a.Observed[chroma.RoleGatewayBudget] == nil && plan.getsClients && a.gatewayWorks() && objects.LeadsToGateway(a.service)
}

// asksForBudget says whether this reconciliation asks who has the name of the PodDisruptionBudget. With the ClusterRole of an earlier release,
// Crossplane never answers, and the reconciliation times out. So the server must need nothing, and the status must already say what is missing.
func (a assessment) asksForBudget(d decision) bool {
	announced := slices.Contains([]finding.Reason{finding.GatewayBudgetPending, finding.GatewayRefused, finding.NameConflict}, finding.Reason(a.Condition(finding.GatewayReady).Reason))
	settled := d.pod.server.Level() == finding.Good && d.pod.ttl == ttlSettled && len(d.pod.questions) == 0
	reported := a.Condition(finding.ServerReady).Reason == string(d.pod.server.Reason) && a.chroma.Status.ObservedGeneration == a.chroma.GetGeneration() &&
		(a.pod == nil || a.chroma.Status.PodUID == string(a.pod.GetUID()))
	return a.lacksBudget(d.gateway) && announced && settled && reported
}

// gatewayContent has what the API server can refuse of the Deployment.
func (a assessment) gatewayContent() string {
	return objects.Hash([]any{a.chroma.Spec.Gateway, withPodFields(chroma.ChromaSpec{}, a.specForGateway())})
}

// withGateway marks the content of a resource that the gateway changes.
func withGateway(content string, changed bool) string {
	if changed {
		return content + " " + chroma.ComponentGateway
	}
	return content
}

func (a assessment) gatewayDeployment(d decision) protocol.Resource {
	if d.gateway.deployment == nil {
		return protocol.Resource{Ready: true}
	}
	return protocol.Resource{Policy: protocol.Apply, Manifest: d.gateway.deployment.Deployment(), Ready: true}
}

func (a assessment) gatewayBudget(decision) protocol.Resource {
	if !a.wantsGateway() {
		return protocol.Resource{Ready: true}
	}
	return protocol.Resource{Policy: protocol.Apply, Manifest: objects.GatewayBudget(a.chroma.GetName(), a.chroma.GetNamespace()), Ready: true}
}

func (a assessment) serverService(decision) protocol.Resource {
	return protocol.Resource{Policy: protocol.Apply, Manifest: objects.ServerService(a.chroma.GetName(), a.chroma.GetNamespace(), a.hibernates()), Ready: true}
}
