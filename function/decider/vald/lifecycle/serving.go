package lifecycle

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/vald/health"
	"github.com/function-chroma/function-chroma/function/decider/vald/hold"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// askNodesOf and askClassOf name the questions about an unschedulable Pod.
func askNodesOf(role string) string { return "nodes-of-" + role }
func askClassOf(role string) string { return "storageclass-of-" + role }

// schedulingQuestions asks for what an unschedulable Pod needs.
func schedulingQuestions(of wish) map[string]reconcile.Requirement {
	agents := of.values().Agents()
	pod := health.FirstFailing(of.existing.pods, agents)
	if pod == nil || !health.Unschedulable(pod) {
		return nil
	}
	questions := map[string]reconcile.Requirement{}
	if len(pod.Spec.NodeSelector) > 0 {
		questions[askNodesOf(of.role)] = reconcile.Requirement{APIVersion: "v1", Kind: "Node", Labels: pod.Spec.NodeSelector}
	}
	if class := of.change.Volume().StorageClass; class != "" && pod.Labels[values.LabelApp] == agents.Name {
		questions[askClassOf(of.role)] = reconcile.Requirement{APIVersion: "storage.k8s.io/v1", Kind: "StorageClass", Name: class}
	}
	return questions
}

// health judges the Vald of a wish.
func (w world) health(of wish) health.Verdict {
	served := w.lastStatus(of.delivery).ServingAgents
	if w.Settings.Vald.DeliverObjects {
		return w.remoteHealth(of, served)
	}
	pods, agents := of.existing.pods, of.values().Agents()
	seen := health.Observation{Agents: health.Count(pods, agents), Gateways: health.Count(pods, of.values().Gateway()), Served: served}
	if of.existing.statefulSet != nil {
		seen.Agents = health.OfStatefulSet(of.existing.statefulSet)
	}
	if pod := health.FirstFailing(pods, agents); pod != nil {
		asked, missing := schedulingQuestions(of), health.Missing{}
		if _, is := asked[askNodesOf(of.role)]; is {
			missing.Node = w.Required[askNodesOf(of.role)].Absent()
		}
		if w.Required[askClassOf(of.role)].Absent() {
			missing.StorageClass = asked[askClassOf(of.role)].Name
		}
		missing.DefaultClass = health.Unschedulable(pod) && slices.ContainsFunc(of.existing.pvcs, func(pvc hold.PVC) bool {
			return pvc.Spec.StorageClassName == nil && pvc.Status.Phase == corev1.ClaimPending && strings.HasSuffix(pvc.Name, "-"+pod.Name)
		})
		seen.Failure, seen.AgentFails = health.Cause(pod, missing), pod.Labels[values.LabelApp] == agents.Name
		// A new, empty agent must not count in the place of one that has vectors.
		if ordinal, err := strconv.ParseInt(strings.TrimPrefix(pod.Name, agents.Name+"-"), 10, 64); err == nil && ordinal < served {
			seen.Served = 0
		}
	}
	// The status of a Pod on a lost Node is old, so it explains nothing.
	ofAgents := slices.DeleteFunc(slices.Clone(pods), func(pod corev1.Pod) bool {
		return pod.Labels[values.LabelApp] != agents.Name
	})
	if lost := nodes.Finding(w.Required, ofAgents...); !lost.None() {
		return health.Verdict{State: health.Down, Finding: lost}
	}
	seen.Failure = finding.First(nodes.Finding(w.Required, pods...), seen.Failure)
	return health.Judge(seen)
}

// remoteHealth judges a Vald by the workloads that provider-kubernetes has read in its cluster.
func (w world) remoteHealth(of wish, served int64) health.Verdict {
	pods := map[string]health.Pods{}
	for _, target := range observedWorkloads(of) {
		observer := w.Observed[observerRole(target.prefix, of.delivery)]
		switch synced := protocol.ConditionOf(observer, "Synced"); {
		// With only the permission to get, the provider reports the workload, and then fails to compare it.
		case synced.Status == metav1.ConditionTrue, strings.Contains(synced.Message, "cannot get desired state"):
			pods[target.prefix] = remotePods(installed(observer), of.release.Name)
		case strings.Contains(synced.Message, forbiddenToProvider):
			return health.Verdict{State: health.Forbidden, Finding: finding.New(finding.ValdNotObservable, nil)}
		case strings.Contains(synced.Message, notFoundByProvider):
			pods[target.prefix] = health.Pods{Wanted: target.Replicas}
		default:
			return health.Verdict{State: health.Pending, Finding: finding.New(finding.ValdNotObserved, nil), Served: served}
		}
	}
	return health.Judge(health.Observation{Agents: pods[agentsPrefix], Gateways: pods[gatewayPrefix], Served: served, AgentFails: w.isOverdue(of)})
}

// agentPatience is the time that each agent of another cluster gets in a rolling update. The function cannot see why its Pod is not ready.
const agentPatience = 10 * time.Minute

// isOverdue says whether a rolling update has taken too long for the agents that it has replaced.
func (w world) isOverdue(of wish) bool {
	before, set := w.before[finding.ServerReady], of.existing.statefulSet
	return set != nil && before.Reason == string(finding.ValdUpdating) &&
		w.Now.Sub(before.LastTransitionTime.Time) > time.Duration(max(1, set.Status.UpdatedReplicas))*agentPatience
}

// remotePods counts the Pods of a StatefulSet, a Deployment or a DaemonSet. The workload of another ValdRelease has the same name.
func remotePods(workload *unstructured.Unstructured, release string) health.Pods {
	if workload.GetLabels()[values.LabelInstance] != release {
		return health.Pods{Wanted: 1}
	}
	fields := values.Values(workload.Object)
	return health.Pods{
		Wanted:  max(1, fields.Number("spec.replicas", fields.Number("status.desiredNumberScheduled", 0))),
		Ready:   fields.Number("status.readyReplicas", fields.Number("status.numberReady", 0)),
		Rolling: fields.Text("status.updateRevision", "") != fields.Text("status.currentRevision", ""),
	}
}

// worstHealth returns the worst verdict, with all clusters that have its reason.
func worstHealth(wishes []wish) health.Verdict {
	worst := slices.MinFunc(wishes, func(a, b wish) int {
		return cmp.Or(cmp.Compare(a.health.State, b.health.State), cmp.Compare(a.health.Finding.Level(), b.health.Finding.Level()))
	}).health
	var clusters []string
	for _, wish := range wishes {
		if wish.health.Finding.Text() == worst.Finding.Text() {
			clusters = append(clusters, wish.delivery.Cluster)
		}
	}
	worst.Finding = worst.Finding.With(finding.Facts{"clusters": finding.Few(clusters)})
	return worst
}

// serverReady reports whether Vald serves in all clusters. The condition appears when the first Vald is deployed.
func (w world) serverReady(wishes []wish) []reconcile.Condition {
	_, before := w.before[finding.ServerReady]
	if !before && !slices.ContainsFunc(wishes, func(wish wish) bool { return wasDeployed(wish.existing.resource) }) {
		return nil
	}
	worst := worstHealth(wishes)
	status := protocol.Status(worst.State.Ready())
	if !worst.State.Known() {
		status = metav1.ConditionUnknown
	}
	return w.optional(finding.ServerReady, status, worst.Finding)
}

// serves says whether all Valds count as ready. After an upgrade of the function, Ready stays until the new observers have reported.
func (w world) serves(wishes []wish) bool {
	before := w.before["Ready"].Status == metav1.ConditionTrue
	return !slices.ContainsFunc(wishes, func(wish wish) bool {
		failing := protocol.Trouble(w.Observed[observerRole(agentsPrefix, wish.delivery)]) != ""
		unchanged := wish.health.State == health.Pending && before && !failing
		return !wish.health.State.Ready() && !unchanged
	})
}
