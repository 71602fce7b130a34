package gateway

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// startTime is how long a Pod of the gateway counts as starting, while it could reach the server.
const startTime = 2 * time.Minute

// finding says whether clients reach the server through the gateway. None: the Chroma never had one.
func (d decision) finding() finding.Finding {
	switch written := finding.First(d.gateway.Table().WriteFinding(d.State, d.resources), d.refusedSwitch()); {
	case !written.None():
		return written
	case d.lacksBudget():
		return finding.New(finding.GatewayBudgetPending, nil)
	case d.gateway.Spec != nil:
		return finding.First(d.obstacle, nodes.Finding(d.Names, d.gateway.observed.pods...), d.rolloutFinding())
	case d.gateway.MayRun():
		return finding.New(finding.GatewayStopping, nil)
	case d.Previous.Exists():
		return finding.New(finding.GatewayDisabled, nil)
	}
	return finding.Finding{}
}

// refusedSwitch reports a refused write that only adds or removes the gateway.
func (d decision) refusedSwitch() finding.Finding {
	for _, role := range d.routing.Switching {
		if refusal, _ := d.Refusal(role); d.KeepsRefusal(role, !d.ReadOnly) {
			return refusal.Finding(finding.GatewayRefused, d.Owner)
		}
	}
	return finding.Finding{}
}

// rolloutFinding describes the Pods of the gateway. An available gateway stays so while a Pod is replaced in the usual
// time.
func (d decision) rolloutFinding() finding.Finding {
	available := finding.New(
		finding.GatewayAvailable,
		finding.Facts{"hold-timeout": duration.HumanDuration(d.gateway.Spec.HoldTimeoutOrDefault())},
	)
	deployment := d.gateway.observed.deployment
	if deployment == nil || rolledOut(deployment) {
		if d.serves() {
			return available
		}
		return finding.New(finding.GatewayStarting, nil)
	}
	switch trouble := d.podTrouble(); {
	case trouble != "" && deployment.Status.AvailableReplicas > 0:
		return finding.Finding{Reason: finding.GatewayDegraded, Detail: trouble}
	case trouble != "":
		return finding.Finding{Reason: finding.GatewayUnavailable, Detail: trouble}
	case d.serves() && d.Previous.Status == metav1.ConditionTrue:
		return available
	}
	return finding.New(finding.GatewayStarting, nil)
}

// podTrouble says why the gateway lacks Pods. Empty: they are still starting, or wait for the server.
func (d decision) podTrouble() string {
	seen, reachable := d.gateway.observed, d.server.HealthyFor > startTime
	pods := slices.SortedFunc(slices.Values(seen.pods), func(x, y corev1.Pod) int { return cmp.Compare(x.Name, y.Name) })
	for _, pod := range pods {
		if protocol.IsReady(&pod) || protocol.Ended(&pod) || pod.GetDeletionTimestamp() != nil {
			continue
		}
		switch found, age := protocol.PodFinding(pod), d.Now.Sub(pod.CreationTimestamp.Time); {
		case found.Reason == finding.Unschedulable && age < workload.SchedulingTime:
		case !found.None():
			return strings.TrimSpace(fmt.Sprintf("Pod %s is not ready (%s). %s", pod.Name, found.Reason, found.Detail))
		case reachable && age > startTime:
			return fmt.Sprintf("Pod %s has not reached the server.", pod.Name)
		}
	}
	progress := workload.DeploymentCondition(seen.deployment, appsv1.DeploymentProgressing)
	if reachable && progress.Status == corev1.ConditionFalse {
		return "The rollout makes no progress."
	}
	return ""
}

func (d decision) condition(found finding.Finding) []reconcile.Condition {
	status := metav1.ConditionUnknown
	switch {
	case found.Reason == finding.GatewayAvailable:
		status = metav1.ConditionTrue
	case found.Level() == finding.Problem:
		status = metav1.ConditionFalse
	}
	found = found.With(finding.Facts{"gateway": chroma.GatewayName(d.gateway.Name), "service": d.gateway.Service})
	return d.Report(finding.GatewayReady, status, found)
}

// replicaFailure says why the API server refuses the Pods of a Deployment. None: it does not, or there is no
// Deployment.
func replicaFailure(deployment *appsv1.Deployment) finding.Finding {
	message := workload.ReplicaFailure(deployment)
	if message == "" {
		return finding.Finding{}
	}
	return finding.Finding{Reason: finding.GatewayPodsRefused, Detail: message}
}

// rolledOut says whether a Deployment has all its Pods, and no older ones.
func rolledOut(deployment *appsv1.Deployment) bool {
	wanted, status := ptr.Deref(deployment.Spec.Replicas, 1), deployment.Status
	return status.ObservedGeneration >= deployment.GetGeneration() && status.Replicas == wanted &&
		status.UpdatedReplicas == wanted &&
		status.AvailableReplicas == wanted
}
