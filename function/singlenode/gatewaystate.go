package singlenode

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// gatewayStartTime is how long a Pod of the gateway counts as starting, while it could reach the server.
const gatewayStartTime = 2 * time.Minute

// invalidGateway says what the API server would refuse of the gateway's Pods, and of requests that did not pass it.
func (w world) invalidGateway() finding.Finding {
	var problem string
	spec := w.chroma.Spec.Gateway
	resources := ValidateResources(ptr.Deref(spec.Resources, chroma.Resources{}), field.NewPath("spec", "gateway", "resources"))
	switch replicas, hold, reserved := spec.ReplicasOrDefault(), spec.HoldTimeoutOrDefault(), spec.PodMetadata.OrEmpty().ReservedKeys(); {
	case replicas < 1, replicas > chroma.MostGatewayReplicas:
		problem = fmt.Sprintf("spec.gateway.replicas must be from 1 to %d", chroma.MostGatewayReplicas)
	case hold < time.Second, hold > chroma.LongestHoldTimeout:
		problem = "spec.gateway.holdTimeout must be a duration from 1s to 10m with the units m or s, like 60s"
	case len(reserved) > 0:
		problem = fmt.Sprintf("spec.gateway.podMetadata: the key %q is reserved for the function and Crossplane", reserved[0])
	case len(resources) > 0:
		problem = resources.ToAggregate().Error()
	case w.serverAvoidsGateway():
		problem = "spec.affinity.podAntiAffinity also selects the Pods of the gateway, which could keep the server from its node: " +
			"add app.kubernetes.io/component: server to its labelSelector"
	default:
		return finding.Finding{}
	}
	return finding.Finding{Reason: finding.GatewayInvalid, Detail: problem}
}

// serverAvoidsGateway says whether the scheduler must keep the server away from the Pods of its gateway.
func (w world) serverAvoidsGateway() bool {
	rules := ptr.Deref(ptr.Deref(w.chroma.Spec.Affinity, corev1.Affinity{}).PodAntiAffinity, corev1.PodAntiAffinity{})
	gateway := labels.Merge(w.chroma.Spec.Gateway.PodMetadata.OrEmpty().LabelSet(), objects.GatewayLabels(w.chroma.GetName()))
	return slices.ContainsFunc(rules.RequiredDuringSchedulingIgnoredDuringExecution, func(term corev1.PodAffinityTerm) bool {
		selector, err := metav1.LabelSelectorAsSelector(term.LabelSelector)
		here := len(term.Namespaces) == 0 || term.NamespaceSelector != nil || slices.Contains(term.Namespaces, w.chroma.GetNamespace())
		return err == nil && here && selector.Matches(gateway) && !slices.Contains(term.MatchLabelKeys, labelComponent)
	})
}

func (w world) missingGatewaySecret() finding.Finding {
	questions := w.askForGateway()
	for _, question := range []string{askGatewayTokens, askGatewayCertificate} {
		if secret, asked := questions[question]; asked && w.answers[question].Absent() {
			return finding.New(finding.GatewayNeedsSecret, finding.Facts{"secret": secret.Name})
		}
	}
	return finding.Finding{}
}

// replicaFailure says why the API server refuses the Pods of a Deployment. None: it does not, or there is no Deployment.
func replicaFailure(deployment *appsv1.Deployment) finding.Finding {
	failure := deploymentCondition(deployment, appsv1.DeploymentReplicaFailure)
	if failure.Status != corev1.ConditionTrue {
		return finding.Finding{}
	}
	// Each try has another name for the Pod, and a message that changes starts another reconciliation.
	message := failure.Message
	if _, cause, named := strings.Cut(message, " is forbidden: "); named {
		message = cause
	}
	return finding.Finding{Reason: finding.GatewayPodsRefused, Detail: message}
}

func deploymentCondition(deployment *appsv1.Deployment, kind appsv1.DeploymentConditionType) appsv1.DeploymentCondition {
	for _, condition := range ptr.Deref(deployment, appsv1.Deployment{}).Status.Conditions {
		if condition.Type == kind {
			return condition
		}
	}
	return appsv1.DeploymentCondition{}
}

// rolledOut says whether a Deployment has all its Pods, and no older ones.
func rolledOut(deployment *appsv1.Deployment) bool {
	wanted, status := ptr.Deref(deployment.Spec.Replicas, 1), deployment.Status
	return status.ObservedGeneration >= deployment.GetGeneration() && status.Replicas == wanted && status.UpdatedReplicas == wanted && status.AvailableReplicas == wanted
}

// splitRetries into the refused writes that only add or remove the gateway, and all others. The Service for clients and the NetworkPolicy
// then stay unchanged, so the server is still ready.
func (a assessment) splitRetries(plan gatewayPlan, retries []chroma.Retry) (ofGateway, others []chroma.Retry) {
	switches := map[string]bool{
		chroma.RoleService:       a.service != nil && objects.LeadsToGateway(a.service) != plan.getsClients,
		chroma.RoleNetworkPolicy: a.policy != nil && objects.CoversGateway(a.policy) != a.gatewayMayRun(),
	}
	for _, retry := range retries {
		if switches[retry.Role] && (a.wantsGateway() || a.hasGatewayObjects()) {
			ofGateway = append(ofGateway, retry)
		} else {
			others = append(others, retry)
		}
	}
	return ofGateway, others
}

// gatewayFinding says whether clients reach the server through the gateway. None: the Chroma never had one.
func (a assessment) gatewayFinding(d decision, retries []chroma.Retry) finding.Finding {
	written := a.writeFinding(finding.GatewayReady, retries)
	if switches, _ := a.splitRetries(d.gateway, retries); written.None() && len(switches) > 0 {
		written = protocol.Refusal{Retry: switches[0]}.Finding(finding.GatewayRefused, a.Owner)
	}
	switch {
	case !written.None():
		return written
	case a.lacksBudget(d.gateway):
		return finding.New(finding.GatewayBudgetPending, nil)
	case a.wantsGateway():
		return finding.First(d.gateway.obstacle, a.rolloutFinding(d))
	case a.gatewayMayRun():
		return finding.New(finding.GatewayStopping, nil)
	case a.Condition(finding.GatewayReady).Type != "":
		return finding.New(finding.GatewayDisabled, nil)
	}
	return finding.Finding{}
}

// rolloutFinding about the Pods of the gateway. An available gateway stays so while a Pod is replaced in the usual time.
func (a assessment) rolloutFinding(d decision) finding.Finding {
	serves := a.gatewayWorks() && d.gateway.getsClients && objects.LeadsToGateway(a.service)
	available := finding.New(finding.GatewayAvailable, finding.Facts{"hold-timeout": a.chroma.Spec.Gateway.HoldTimeoutOrDefault().String()})
	if a.gateway == nil || rolledOut(a.gateway) {
		if serves {
			return available
		}
		return finding.New(finding.GatewayStarting, nil)
	}
	switch trouble := a.gatewayTrouble(d.pod.server); {
	case trouble != "" && a.gateway.Status.AvailableReplicas > 0:
		return finding.Finding{Reason: finding.GatewayDegraded, Detail: trouble}
	case trouble != "":
		return finding.Finding{Reason: finding.GatewayUnavailable, Detail: trouble}
	case serves && a.Condition(finding.GatewayReady).Status == metav1.ConditionTrue:
		return available
	}
	return finding.New(finding.GatewayStarting, nil)
}

// gatewayTrouble says why the gateway lacks Pods. Empty: they are still starting, or wait for the server.
func (a assessment) gatewayTrouble(server finding.Finding) string {
	before := a.Condition(finding.ServerReady)
	reachable := server.Level() == finding.Good && before.Reason == string(server.Reason) && a.Now.Sub(before.LastTransitionTime.Time) > gatewayStartTime
	pods := slices.SortedFunc(slices.Values(a.gatewayPods), func(x, y corev1.Pod) int { return cmp.Compare(x.Name, y.Name) })
	for _, pod := range pods {
		if isReady(&pod) || ended(&pod) || pod.GetDeletionTimestamp() != nil {
			continue
		}
		switch found, age := protocol.PodFinding(pod), a.Now.Sub(pod.CreationTimestamp.Time); {
		case found.Reason == finding.Unschedulable && age < schedulingTime:
		case !found.None():
			return strings.TrimSpace(fmt.Sprintf("Pod %s is not ready (%s). %s", pod.Name, found.Reason, found.Detail))
		case reachable && age > gatewayStartTime:
			return fmt.Sprintf("Pod %s has not reached the server.", pod.Name)
		}
	}
	if reachable && deploymentCondition(a.gateway, appsv1.DeploymentProgressing).Status == corev1.ConditionFalse {
		return "The rollout makes no progress."
	}
	return ""
}

// leadsToUnreadyGateway says whether the Service for clients leads to a gateway that has no ready Pod.
func (a assessment) leadsToUnreadyGateway(plan gatewayPlan) bool {
	return (plan.getsClients || a.gateway != nil && objects.LeadsToGateway(a.service)) && !a.gatewayWorks()
}

// gatewayCondition for what was found about the gateway.
func (a assessment) gatewayCondition(found finding.Finding) reconcile.Condition {
	status := metav1.ConditionUnknown
	switch {
	case found.Reason == finding.GatewayAvailable:
		status = metav1.ConditionTrue
	case found.Level() == finding.Problem:
		status = metav1.ConditionFalse
	}
	found = found.With(finding.Facts{"gateway": chroma.GatewayName(a.chroma.GetName()), "service": chroma.ServiceName(a.chroma.GetName())})
	return protocol.Condition(finding.GatewayReady, status, found.With(a.facts()))
}
