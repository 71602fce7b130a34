package live

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// inferNode answers a question about a Node from the conditions and the server's Pod. Most users of a namespace cannot
// read Nodes.
func (v *View) inferNode(name string) []*unstructured.Unstructured {
	hasServer := v.Pod != nil && Text(v.Pod, "spec", "nodeName") == name
	marked := hasServer && nodes.IsMarked(*reconcile.Convert[corev1.Pod](v.Pod.Object))
	reported := slices.ContainsFunc(finding.Lookup(finding.NodeLost).Conditions, func(kind finding.ConditionType) bool {
		condition := ConditionOf(v.XR, string(kind))
		return condition.Reason == string(finding.NodeLost) && finding.Names(condition.Message, "Node", name)
	})
	ready := map[string]any{"type": "Ready", "status": "True"}
	switch {
	case hasServer && ConditionOf(v.XR, string(finding.ServerReady)).Reason == string(finding.Evicted):
		return nil
	case marked, reported:
		ready["status"] = "Unknown"
	}
	status := map[string]any{"conditions": []any{ready}}
	node := untyped.New(cluster.Node(), "", name, map[string]any{"status": status})
	return []*unstructured.Unstructured{node}
}
