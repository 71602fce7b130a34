package release

import (
	"context"
	"net"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// Pods of some workloads, or else of all.
func (v *Vald) Pods(ctx context.Context, workloads ...string) ([]*unstructured.Unstructured, error) {
	selector := labels.Set{values.LabelName: values.ChartName, values.LabelInstance: v.Release.GetName()}.String()
	if len(workloads) > 0 {
		selector += "," + values.LabelApp + " in (" + strings.Join(workloads, ",") + ")"
	}
	return v.Client.List(ctx, cluster.Pod(), v.Release.GetNamespace(), selector)
}

// ReadyPods of a workload. It is an error if there is none.
func (v *Vald) ReadyPods(ctx context.Context, of values.Workload) ([]*unstructured.Unstructured, error) {
	pods, err := v.Pods(ctx, of.Name)
	if pods = slices.DeleteFunc(pods, isUnready); err == nil && len(pods) == 0 {
		err = exit.Errorf(exit.Unhealthy, "no Pod of %s is ready. To see why: %s", of.Name, v.Status())
	}
	return pods, err
}

func isUnready(pod *unstructured.Unstructured) bool {
	return pod == nil || pod.GetDeletionTimestamp() != nil || live.ConditionOf(pod, "Ready").Status != "True"
}

// Addresses of the servers for a Pod in their cluster, and for Dial. The StatefulSet says how many agents must answer,
// because an autoscaler changes their number.
func (v *Vald) Addresses(ctx context.Context) (arguments.Vald, error) {
	agents, namespace := v.Values().Agents(), v.Release.GetNamespace()
	set, err := v.Client.Find(ctx, appsv1.SchemeGroupVersion.WithKind(values.KindStatefulSet), namespace, agents.Name)
	if err != nil {
		return arguments.Vald{}, err
	}
	if set != nil {
		if other := set.GetLabels()[values.LabelInstance]; other != v.Release.GetName() {
			return arguments.Vald{}, exit.Errorf(exit.Refused,
				"the agents in namespace %s belong to vrs/%s, and a namespace can have only one Vald", namespace, other)
		}
		agents.Replicas = values.Of(set.Object).Number("replicas", 1)
	}
	addresses, err := v.Values().Addresses(namespace, agents.Replicas)
	return addresses, exit.With(exit.Refused, err)
}

// LookupAgents answers like DNS for the Service of the agents, but with names for Dial.
func (v *Vald) LookupAgents(ctx context.Context, service string) ([]string, error) {
	pods, err := v.ReadyPods(ctx, v.Values().Agents())
	hosts := make([]string, len(pods))
	for i, pod := range pods {
		hosts[i] = pod.GetName() + "." + service
	}
	return hosts, err
}

// Dial forwards a port to the Pod that serves an address now. No NetworkPolicy blocks that.
func (v *Vald) Dial(ctx context.Context, address string) (net.Conn, error) {
	name, _, _ := strings.Cut(address, ".")
	if gateway := v.Values().Gateway(); name == gateway.Name {
		pods, err := v.ReadyPods(ctx, gateway)
		if err != nil {
			return nil, err
		}
		return v.Client.Dial(ctx, pods[0], v.Values().GatewayPort())
	}
	pod, err := v.Client.Find(ctx, cluster.Pod(), v.Release.GetNamespace(), name)
	if err != nil {
		return nil, err
	}
	if isUnready(pod) {
		return nil, exit.Errorf(exit.Unhealthy, "Pod %s is not ready. To see why: %s", name, v.Status())
	}
	return v.Client.Dial(ctx, pod, v.Values().AgentPort())
}
