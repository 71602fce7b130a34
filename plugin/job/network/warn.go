// Package network predicts whether NetworkPolicies keep a Job from a server in the cluster.
package network

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/cluster"
)

// A Job that copies or restores records, with the labels of its Pods.
type Job struct {
	Namespace string
	Labels    labels.Set
}

// Warn if the Job may not reach an address, which is a URL or HOST:PORT. That is no error: not every network enforces
// NetworkPolicies, and some have policies of other kinds.
func (j Job) Warn(ctx context.Context, client *cluster.Client, out io.Writer, address string) {
	to, found := serviceAt(address, j.Namespace)
	if !found {
		return
	}
	way, err := readConnection(ctx, client, j, to)
	if err != nil && !to.ambiguous {
		fmt.Fprintf(out, "note: cannot check whether NetworkPolicies admit the agent to %s: %v\n", address, err)
	}
	if err != nil || way == nil {
		return
	}
	for _, direction := range []networkingv1.PolicyType{networkingv1.PolicyTypeEgress, networkingv1.PolicyTypeIngress} {
		if blockers := way.blockers(direction); len(blockers) > 0 {
			fmt.Fprintf(out, "Warning: the agent may not reach %s. %s\n", address, way.fix(direction, blockers))
		}
	}
}

// fix prefers the policy of a Chroma, which opens only that server.
func (c connection) fix(direction networkingv1.PolicyType, blockers []networkingv1.NetworkPolicy) string {
	for _, policy := range blockers {
		if name := policy.Labels[chroma.LabelChroma]; policy.Name == chroma.NetworkPolicyName(name) {
			return fmt.Sprintf("spec.access.allowFrom keeps it out. To admit the Jobs of namespace %s:\n"+
				`  kubectl patch chroma %s -n %s --type=json -p '[{"op":"add","path":"/spec/access/allowFrom/-","value":%s}]'`,
				c.from.namespace.name, name, policy.Namespace, peer(c.from, workload.TransferSelector()))
		}
	}
	field, peers := "ingress", `"from":[`+peer(c.from, workload.TransferSelector())
	if direction == networkingv1.PolicyTypeEgress {
		field, peers = "egress", `"to":[`+peer(c.to, nil)
	}
	return fmt.Sprintf("No NetworkPolicy allows this %s. Add the rule {%s],\"ports\":[{\"port\":%d}]} to spec.%[1]s:\n"+
		"  kubectl edit networkpolicy %[4]s -n %s",
		field, peers, c.port.ContainerPort, blockers[0].Name, blockers[0].Namespace)
}

// peer selects Pods in the namespace of a Pod, as JSON.
func peer(beside pod, pods labels.Set) string {
	text, _ := json.Marshal(networkingv1.NetworkPolicyPeer{ //nolint:errchkjson // It has only strings.
		NamespaceSelector: metav1.SetAsLabelSelector(labels.Set{corev1.LabelMetadataName: beside.namespace.name}),
		PodSelector:       metav1.SetAsLabelSelector(pods),
	})
	return string(text)
}
