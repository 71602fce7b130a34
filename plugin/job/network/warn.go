// Package network predicts whether NetworkPolicies keep a Job from a server in the cluster.
package network

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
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

// fix prefers the policy of a Chroma, which opens only that server. If that policy has no rules, it has left the decision to the others.
func (c connection) fix(direction networkingv1.PolicyType, blockers []networkingv1.NetworkPolicy) string {
	jobs, edited := peer(c.from, workload.TransferSelector()), blockers[0]
	for _, policy := range slices.Backward(blockers) {
		name := policy.Labels[chroma.LabelChroma]
		patch := fmt.Sprintf("To admit the Jobs of namespace %s:\n  kubectl patch chroma %s -n %s", c.from.namespace.name, name, policy.Namespace)
		switch {
		case policy.Name != chroma.NetworkPolicyName(name):
			edited = policy
		case access.IsDefault(&policy):
			return "The Chroma admits only its own namespace. " + patch +
				` --type=merge -p '{"spec":{"access":{"allowFrom":[{"podSelector":{}},` + jobs + `]}}}'`
		case len(policy.Spec.Ingress) > 0:
			return "spec.access.allowFrom keeps it out. " + patch +
				` --type=json -p '[{"op":"add","path":"/spec/access/allowFrom/-","value":` + jobs + `}]'`
		}
	}
	field, peers := "ingress", `"from":[`+jobs
	if direction == networkingv1.PolicyTypeEgress {
		field, peers = "egress", `"to":[`+peer(c.to, nil)
	}
	return fmt.Sprintf("No NetworkPolicy allows this %s. Add the rule {%s],\"ports\":[{\"port\":%d}]} to spec.%[1]s:\n"+
		"  kubectl edit networkpolicy %[4]s -n %s",
		field, peers, c.port.ContainerPort, edited.Name, edited.Namespace)
}

// peer selects Pods in the namespace of a Pod, as JSON.
func peer(beside pod, pods labels.Set) string {
	text, _ := json.Marshal(networkingv1.NetworkPolicyPeer{ //nolint:errchkjson // It has only strings.
		NamespaceSelector: metav1.SetAsLabelSelector(labels.Set{corev1.LabelMetadataName: beside.namespace.name}),
		PodSelector:       metav1.SetAsLabelSelector(pods),
	})
	return string(text)
}
