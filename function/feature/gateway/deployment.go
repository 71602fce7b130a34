package gateway

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A deploymentPlan says what becomes of the Deployment.
type deploymentPlan struct {
	// deployment is nil if the Deployment stays unchanged.
	deployment *Deployment
	// obstacle keeps the gateway from getting the Pods that the spec wants.
	obstacle  finding.Finding
	questions map[string]reconcile.Requirement
}

// planDeployment decides about the Pods of a wanted gateway.
func (d decision) planDeployment() deploymentPlan {
	g, live := d.gateway, d.gateway.observed.liveDeployment
	plan := deploymentPlan{obstacle: g.invalid(d.server.Affinity)}
	if !plan.obstacle.None() {
		return plan
	}
	wanted := &Deployment{
		Name: g.Name, Namespace: g.Namespace, Spec: *g.Spec, Server: d.server.Spec, Access: g.Access, Agent: g.Agent,
		Security: g.Security, Distributed: g.Distributed,
	}
	wanted.Agent.Image = workload.AgentImage(g.Agent, d.Names)
	if g.Agent.Disabled || wanted.Agent.Image == "" {
		plan.obstacle = finding.New(finding.GatewayNeedsAgent, nil)
		wanted.Agent.Image = imageOf(cmp.Or(live, &appsv1.Deployment{}))
	}
	if wanted.Agent.Image == "" {
		return plan
	}
	plan.obstacle = finding.First(plan.obstacle, d.missingSecret(), replicaFailure(g.observed.deployment))
	var running int32
	if live != nil {
		running = ptr.Deref(live.Spec.Replicas, 1)
		if g.KeepsAgent {
			wanted.keepGuardOf(live)
		}
		wanted.ignoresZones = staysWithoutZones(live, wanted.Agent.Image)
	}
	// Stopping Pods still count for a quota, so a rollout to larger Pods needs room for all of them.
	more, grows := wanted.Spec.ReplicasOrDefault()-running, live != nil && wanted.needsMoreThan(live)
	if grows {
		more = wanted.Spec.ReplicasOrDefault()
	}
	if more > 0 {
		refusal := d.predictedRefusal(wanted, more)
		plan.questions = admission.Questions(g.Namespace)
		plan.obstacle = finding.First(plan.obstacle, refusal)
		if !refusal.None() || d.quotaMayMissServer() || !reconcile.Answered(plan.questions, d.Names) {
			if grows { // A Pod that waits for room would take that of the server at its next restart.
				return plan
			}
			wanted.Spec.Replicas = &running
		}
	}
	// The gateway must not send tokens to the Service of another owner, or run before the NetworkPolicy restricts its
	// clients.
	prepared := g.observed.hasServerService && d.policyAdmitsGateway()
	if wanted.Spec.ReplicasOrDefault() > 0 && (live != nil || prepared) {
		plan.deployment = wanted
	}
	return plan
}

// quotaMayMissServer says whether a quota may not count a new Pod of the server yet.
func (d decision) quotaMayMissServer() bool {
	return len(d.server.Rules.Quotas) > 0 && d.server.State == ServerUnready &&
		d.Now.Sub(d.server.Created) < admission.RecountTime
}

// predictedRefusal says which rule refuses more Pods. They must leave the server its part of a quota, also during a
// rollout.
func (d decision) predictedRefusal(wanted *Deployment, more int32) finding.Finding {
	template := *reconcile.Convert[corev1.PodTemplateSpec](wanted.Template())
	others := slices.Concat(d.server.AwaitedPods, slices.Repeat([]corev1.PodTemplateSpec{template}, int(more)))
	refusal := d.server.Rules.WithPods(others...).Judge(template, nil)
	if refusal.Message == "" {
		return finding.Finding{}
	}
	detail := refusal.Message
	if refusal.Kind == "ResourceQuota" {
		detail += ". A quota needs room for the server, the replicas, and one more Pod for rollouts. " +
			"Larger Pods need it beside the old ones."
	}
	return finding.Finding{Reason: finding.GatewayPodsRefused, Detail: detail}
}

func (d decision) missingSecret() finding.Finding {
	questions := d.gateway.secretQuestions()
	for _, question := range []string{reconcile.AskGatewayTokens, reconcile.AskGatewayCertificate} {
		if secret, asked := questions[question]; asked && d.Names[question].Absent() {
			facts := finding.Facts{"secret": secret.Name}
			if question == reconcile.AskGatewayTokens {
				facts["tokens-secret"] = secret.Name
			}
			return finding.New(finding.GatewayNeedsSecret, facts)
		}
	}
	return finding.Finding{}
}

// invalid says what is wrong with spec.gateway. It repeats the rules of the definition, because a manifest in a file
// has not passed the API server.
func (g Gateway) invalid(server *corev1.Affinity) finding.Finding {
	var problem string
	spec := g.Spec
	resources := admission.ValidateResources(
		ptr.Deref(spec.Resources, chroma.Resources{}),
		field.NewPath("spec", "gateway", "resources"),
	)
	replicas, hold := spec.ReplicasOrDefault(), spec.HoldTimeoutOrDefault()
	reserved := spec.PodMetadata.OrEmpty().ReservedKeys()
	switch {
	case replicas < 1, replicas > chroma.MostGatewayReplicas:
		problem = fmt.Sprintf("spec.gateway.replicas must be from 1 to %d", chroma.MostGatewayReplicas)
	case hold < time.Second, hold > chroma.LongestHoldTimeout:
		problem = "spec.gateway.holdTimeout must be a duration from 1s to 10m with the units m or s, like 60s"
	case len(reserved) > 0:
		problem = fmt.Sprintf("spec.gateway.podMetadata: the key %q is reserved for the function and Crossplane", reserved[0])
	case len(resources) > 0:
		problem = resources.ToAggregate().Error()
	case workload.Avoids(server, g.Namespace, labels.Merge(spec.PodMetadata.OrEmpty().LabelSet(), Labels(g.Name))):
		problem = "spec.affinity.podAntiAffinity also selects the Pods of the gateway, which could keep the server from " +
			"its node: " +
			"add app.kubernetes.io/component: server to its labelSelector"
	default:
		return finding.Finding{}
	}
	return finding.Finding{Reason: finding.GatewayInvalid, Detail: problem}
}
