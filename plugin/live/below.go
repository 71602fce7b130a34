package live

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/cluster"
)

// readBelow the composed objects of a distributed Chroma: the Pods of the workloads, and the MemberLists that
// provider-kubernetes holds.
func (v *View) readBelow(ctx context.Context, client *cluster.Client) {
	pods, err := client.List(ctx, cluster.Pod(), v.Namespace(), chart.LabelApp)
	v.note(err)
	v.below = pods
	holds := func(one corev1.ObjectReference) bool {
		return one.GroupVersionKind().GroupKind() == cluster.Object().GroupKind()
	}
	if slices.ContainsFunc(References(v.XR, v.Namespace()), holds) {
		lists, err := client.List(ctx, schema.FromAPIVersionAndKind(chart.MemberListAPIVersion, chart.KindMemberList), v.Namespace(), "")
		v.note(err)
		v.below = append(v.below, lists...)
	}
}

// Below an object of the view: the Pods of a workload, or the MemberList that an Object of provider-kubernetes holds.
func (v *View) Below(object *unstructured.Unstructured) []*unstructured.Unstructured {
	kind, name := Text(object, "spec", "forProvider", "manifest", "kind"), Text(object, "spec", "forProvider", "manifest", "metadata", "name")
	var out []*unstructured.Unstructured
	for _, one := range v.below {
		labels := one.GetLabels()
		isPod := isWorkload(object.GetKind()) && (labels[chart.LabelApp] == object.GetName() || labels["batch.kubernetes.io/job-name"] == object.GetName())
		isGateway := object == v.Observed[chroma.RoleGateway] && labels[labelComponent] == chroma.ComponentGateway
		if isPod || isGateway || one.GetKind() == kind && one.GetName() == name {
			out = append(out, one)
		}
	}
	slices.SortFunc(out, func(a, b *unstructured.Unstructured) int { return strings.Compare(a.GetName(), b.GetName()) })
	return out
}

func isWorkload(kind string) bool {
	return kind == "StatefulSet" || kind == "Deployment" || kind == "Job"
}
