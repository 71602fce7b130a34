package job

import (
	"fmt"
	"io"
	"reflect"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/access"
	"github.com/function-chroma/function-chroma/function/backup"
	"github.com/function-chroma/function-chroma/function/distributed"
	"github.com/function-chroma/function-chroma/function/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// Endpoint of a Chroma for a Pod in its cluster.
func Endpoint(of *chroma.Chroma) string {
	url := chroma.Endpoint(of.Name, of.Namespace)
	if of.Spec.Mode == chroma.ModeDistributed {
		url = distributed.Endpoint(of.Namespace)
	}
	return access.URL(url, of.Spec.Access)
}

// Peer admits the Jobs of a namespace in spec.access.allowFrom.
func Peer() networkingv1.NetworkPolicyPeer {
	return networkingv1.NetworkPolicyPeer{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{workload.LabelComponent: chroma.ComponentTransfer}}}
}

// KeepsOut says whether a Chroma restricts its clients, without naming the Jobs. One that backs up through its API admits them.
func KeepsOut(spec chroma.ChromaSpec) bool {
	if spec.Access == nil || len(spec.Access.AllowFrom) == 0 || spec.Mode == chroma.ModeDistributed && spec.Backup != nil {
		return false
	}
	return !slices.ContainsFunc(spec.Access.AllowFrom, func(peer networkingv1.NetworkPolicyPeer) bool { return reflect.DeepEqual(peer, Peer()) })
}

// Reach a Chroma in the namespace of the Job, with its own Secrets. The prefix tells two servers apart.
func (t *Transfer) Reach(prefix string, server *chroma.Chroma, warnings io.Writer) arguments.Chroma {
	if KeepsOut(server.Spec) {
		fmt.Fprintf(warnings, "Warning: spec.access.allowFrom of Chroma %s may keep out the Job. To admit it, add this peer: podSelector: {matchLabels: {%s: %s}}\n",
			server.Name, workload.LabelComponent, chroma.ComponentTransfer)
	}
	return backup.ReachChroma(t.Pod, t.Container, prefix, Endpoint(server), server.Spec.Access)
}
