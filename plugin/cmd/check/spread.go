package check

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/component-helpers/resource"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// functionSpread says nothing to a user who may not list the Pods in the namespace of Crossplane.
func (c *checker) functionSpread(ctx context.Context, function string) {
	if pods, err := c.client.List(ctx, cluster.Pod(), c.namespace, "pkg.crossplane.io/function="+function); err == nil {
		c.spread(ctx, function, pods)
	}
}

// componentSpread checks the workloads of a distributed Chroma.
func (c *checker) componentSpread(ctx context.Context, v *live.View) {
	if v.XR == nil {
		return
	}
	var workloads []string
	for _, reference := range live.References(v.XR, v.Namespace()) {
		if reference.GroupVersionKind().Group == appsv1.GroupName {
			workloads = append(workloads, reference.Name)
		}
	}
	if pods, err := c.client.List(ctx, cluster.Pod(), v.Namespace(), chart.LabelApp); err == nil {
		c.spreadByLabel(ctx, pods, chart.LabelApp, func(app string) bool { return slices.Contains(workloads, app) })
	}
}

// spreadByLabel checks the workloads that a label of their Pods names.
func (c *checker) spreadByLabel(
	ctx context.Context, pods []*unstructured.Unstructured, label string, counts func(workload string) bool,
) {
	workloads := map[string][]*unstructured.Unstructured{}
	for _, pod := range pods {
		if name := pod.GetLabels()[label]; counts(name) {
			workloads[name] = append(workloads[name], pod)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(workloads)) {
		c.spread(ctx, name, workloads[name])
	}
}

// spread warns if the replicas of a workload share a node without need. The fix deletes one Pod, whose successor avoids
// the others. A rollout can move all Pods to the same new node, unless their template has matchLabelKeys.
func (c *checker) spread(ctx context.Context, workload string, objects []*unstructured.Unstructured) {
	const name = "Spread"
	pods := gathered(objects)
	if pods == nil {
		return
	}
	last := &pods[len(pods)-1]
	nodes, err := c.client.List(ctx, cluster.Node(), "", "")
	switch {
	case err != nil:
		c.addf(name, skipped, "all %d Pods of %s run on node %s, and the other nodes are unknown: %v",
			len(pods), workload, last.Spec.NodeName, err)
	case slices.ContainsFunc(nodes, func(node *unstructured.Unstructured) bool { return canMove(last, node) }):
		c.addf(name, warning, "all %d Pods of %s run on node %s, and would fail with it. "+
			"To move one to another node that has room: kubectl delete pod -n %s %s",
			len(pods), workload, last.Spec.NodeName, last.Namespace, last.Name)
	}
}

// gathered returns the replicas, sorted by name, if there are several and all are ready on one node. Nil: they are not,
// or a rollout is moving them.
func gathered(objects []*unstructured.Unstructured) (pods []corev1.Pod) {
	places := map[[3]string]bool{}
	for _, object := range objects {
		var pod corev1.Pod
		if reconcile.Decode(object, &pod) != nil || pod.DeletionTimestamp != nil || protocol.Ended(&pod) {
			continue
		}
		if live.ConditionOf(object, "Ready").Status != "True" || pod.Spec.NodeName == "" {
			return nil
		}
		pods = append(pods, pod)
		places[[3]string{
			pod.Spec.NodeName, pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey], pod.Labels[appsv1.StatefulSetRevisionLabel],
		}] = true
	}
	if len(pods) < 2 || len(places) > 1 {
		return nil
	}
	slices.SortFunc(pods, func(a, b corev1.Pod) int { return strings.Compare(a.Name, b.Name) })
	return pods
}

// canMove says whether another node could take a Pod. It does not know the Pods on that node.
func canMove(pod *corev1.Pod, to *unstructured.Unstructured) bool {
	node := &corev1.Node{}
	if reconcile.Decode(to, node) != nil || node.Name == pod.Spec.NodeName || dependsOnOtherPods(pod) {
		return false
	}
	for name, request := range resource.PodRequests(pod, resource.PodResourcesOptions{}) {
		if request.Cmp(node.Status.Allocatable[name]) > 0 {
			return false
		}
	}
	selected, _ := nodeaffinity.GetRequiredNodeAffinity(pod).Match(node) // The API server has checked the terms.
	// PreferNoSchedule counts too: for the scheduler, it outweighs the spread over nodes.
	_, tainted := scheduling.FindMatchingUntoleratedTaint(
		logr.Discard(), node.Spec.Taints, pod.Spec.Tolerations, nil, true,
	)
	return selected && !tainted && !node.Spec.Unschedulable && live.ConditionOf(to, "Ready").Status == "True"
}

func dependsOnOtherPods(pod *corev1.Pod) bool {
	rules := ptr.Deref(pod.Spec.Affinity, corev1.Affinity{})
	near, far := ptr.Deref(rules.PodAffinity, corev1.PodAffinity{}), rules.PodAntiAffinity
	return len(near.RequiredDuringSchedulingIgnoredDuringExecution) > 0 ||
		far != nil && len(far.RequiredDuringSchedulingIgnoredDuringExecution) > 0
}
