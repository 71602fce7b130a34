// Package health says whether the Vald of one cluster serves, and if not, why.
package health

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A State of a Vald. A worse state has a lower number.
type State int

const (
	// Down means that requests fail, or miss the vectors of an agent.
	Down State = iota
	// Pending means that provider-kubernetes has not yet read the workloads of the other cluster.
	Pending
	// Forbidden means that provider-kubernetes may not read the workloads of the other cluster.
	Forbidden
	// Updating means that Vald serves while Kubernetes replaces one agent, or adds agents.
	Updating
	// Serving means that all agents and a gateway are ready.
	Serving
)

// Ready says whether a Vald counts as ready. Without the permission to observe it, the report of the Vald Helm Operator must do.
func (s State) Ready() bool { return s >= Forbidden }

// Known says whether the function sees the agents and the gateway.
func (s State) Known() bool { return s != Pending && s != Forbidden }

// Pods counts the Pods of a workload.
type Pods struct {
	Wanted, Ready int64
	// Rolling says that Kubernetes replaces the Pods one by one.
	Rolling bool
}

// OfStatefulSet counts the Pods of a StatefulSet.
func OfStatefulSet(set *appsv1.StatefulSet) Pods {
	return Pods{
		Wanted: int64(ptr.Deref(set.Spec.Replicas, 1)), Ready: int64(set.Status.ReadyReplicas),
		Rolling: set.Status.UpdateRevision != set.Status.CurrentRevision,
	}
}

// Count counts the Pods of a workload of any kind.
func Count(pods []corev1.Pod, of values.Workload) Pods {
	out, all := Pods{Wanted: of.Replicas}, int64(0)
	for i := range pods {
		if pod := &pods[i]; pod.Labels[values.LabelApp] == of.Name && pod.DeletionTimestamp == nil {
			all++
			if protocol.IsReady(pod) {
				out.Ready++
			}
		}
	}
	if of.Kind == "DaemonSet" && of.Replicas > 0 {
		out.Wanted = max(all, 1)
	}
	return out
}

// An Observation is what the function sees of one Vald.
type Observation struct {
	Agents, Gateways Pods
	// Served is Verdict.Served of the last reconciliation.
	Served int64
	// Failure says why a Pod does not become ready by itself. AgentFails says that this Pod is an agent.
	Failure    finding.Finding
	AgentFails bool
}

// A Verdict on one Vald.
type Verdict struct {
	State   State
	Finding finding.Finding
	// Served is the number of agents when all of them were last ready. It is 0 while Vald is down.
	Served int64
}

// Judge says whether a Vald serves. Each agent has its own vectors, so all must be ready. One gateway is enough.
func Judge(o Observation) Verdict {
	down := func(component string) Verdict {
		return Verdict{State: Down, Finding: finding.First(o.Failure, finding.New(finding.ValdNotReady, finding.Facts{"component": component}))}
	}
	needed := o.Agents.Wanted
	if o.Served > 0 {
		needed = min(needed, o.Served) // New agents have no vectors yet.
		if o.Agents.Rolling && !o.AgentFails {
			needed--
		}
	}
	switch {
	case o.Agents.Wanted == 0:
		return Verdict{State: Down, Finding: finding.New(finding.NoAgents, nil)}
	case o.Agents.Ready < max(needed, 1):
		return down("An agent")
	case o.Gateways.Wanted > 0 && o.Gateways.Ready == 0:
		return down("The gateway")
	case o.Agents.Ready < o.Agents.Wanted:
		return Verdict{State: Updating, Finding: finding.First(o.Failure, finding.New(finding.ValdUpdating, nil)), Served: o.Served}
	}
	return Verdict{State: Serving, Finding: finding.First(o.Failure, finding.New(finding.ValdServing, nil)), Served: o.Agents.Wanted}
}
