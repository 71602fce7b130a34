package singlenode

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/feature/network"
	"github.com/function-chroma/function-chroma/function/shared/audience"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// readNetwork needs the Pod and the gateway.
func (w world) readNetwork() (network.Network, error) {
	name, spec := w.chroma.GetName(), w.chroma.Spec
	service := ptr.Deref(spec.Service, chroma.Service{}).Type
	wanted := network.Network{
		Name: name, Namespace: w.chroma.GetNamespace(), Remembered: w.memory.network,
		Server: labels.Merge(spec.PodMetadata.OrEmpty().LabelSet(), workload.Labels(name)), Gateway: w.gateway.PodLabels(),
		AllowFrom:     ptr.Deref(spec.Access, chroma.Access{}).AllowFrom,
		Tokens:        spec.Access.RequiresTokens() && w.servedAccess().RequiresTokens(),
		Exposed:       service == corev1.ServiceTypeNodePort || service == corev1.ServiceTypeLoadBalancer,
		OpenByDefault: audience.OpenByDefault(w.traces()),
	}
	if w.pod != nil {
		wanted.Running = w.pod.GetLabels()
	}
	if spec.Backup != nil {
		wanted.Backups = network.OwnPort
	}
	return wanted.Observe(w.State)
}

// traces of an earlier server. While the PVC is missing, its Object still has its annotations.
func (w world) traces() audience.Traces {
	witness := cmp.Or(w.answers[askPVC].Object(), w.writers.SentPVC())
	return audience.Traces{Stored: w.memory.network, Witness: witness, Existed: w.memory.pvc.UID != ""}
}

// networkStatus is unchanged while the PVC belongs to others: a user can still delete it, or hand it over with its clients.
func (d decision) networkStatus() *chroma.NetworkStatus {
	if d.volume.State == pvc.Taken || d.versions.Record.Newer() {
		return d.memory.network
	}
	return d.network.Status()
}

// policyBeforePod keeps a new Pod from starting without its NetworkPolicy. A server that has had clients does not wait if tokens
// protect it, or if the policy cannot be written. ServerReady reports a refused policy in all cases.
func (w world) policyBeforePod() finding.Finding {
	_, refused := w.Refusal(chroma.RoleNetworkPolicy)
	impossible := refused || w.Obstacle(chroma.RoleNetworkPolicy) != protocol.None
	if !w.network.Pending() || w.memory.wasReady() && (impossible || w.network.Tokens) {
		return finding.Finding{}
	}
	return network.Awaited()
}

// policyBeforeOpening keeps a Pod with tokens until the NetworkPolicy protects its successor without tokens.
func (w world) policyBeforeOpening() finding.Finding {
	if w.network.Pending() && w.servedAccess().RequiresTokens() && !w.chroma.Spec.Access.RequiresTokens() {
		return network.Awaited()
	}
	return finding.Finding{}
}
