package report

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// objects that belong to the Chroma or ValdOperatorRelease.
func (c *collector) objects() []*unstructured.Unstructured {
	out := c.view.Objects()
	for _, object := range out {
		out = append(out, c.view.Below(object)...)
	}
	return out
}

// surroundings are the StorageClass of the PVC, and the nodes of the Pods.
func (c *collector) surroundings(ctx context.Context, pods []*unstructured.Unstructured) []*unstructured.Unstructured {
	out := []*unstructured.Unstructured{c.find(ctx, cluster.StorageClass(), live.Text(c.view.PVC, "spec", "storageClassName"))}
	var nodes []string
	for _, pod := range pods {
		nodes = append(nodes, live.Text(pod, "spec", "nodeName"))
	}
	slices.Sort(nodes)
	for _, node := range slices.Compact(nodes) {
		out = append(out, c.find(ctx, cluster.Node(), node))
	}
	return existing(out...)
}

// crossplane objects that work on the Chroma.
func (c *collector) crossplane(ctx context.Context) []*unstructured.Unstructured {
	m := c.view.Machinery
	composition, revision := c.find(ctx, cluster.CompositionRevision(), m.Composition.Revision), m.FunctionRevision
	if m.Composition.Revision == "" {
		composition = c.find(ctx, cluster.Composition(), m.Composition.Name)
	}
	if revision == nil {
		revision = c.find(ctx, cluster.FunctionRevision(), live.Text(m.Function, "status", "currentRevision"))
	}
	runtime := c.find(ctx, cluster.DeploymentRuntimeConfig(), live.Text(m.Function, "spec", "runtimeConfigRef", "name"))
	return existing(composition, m.Function, revision, runtime)
}

// find a cluster-scoped object. Nil: it does not exist, or there is no name.
func (c *collector) find(ctx context.Context, kind schema.GroupVersionKind, name string) *unstructured.Unstructured {
	if name == "" {
		return nil
	}
	object, err := c.client.Find(ctx, kind, "", name)
	c.note(err)
	return object
}

func existing(objects ...*unstructured.Unstructured) []*unstructured.Unstructured {
	return slices.DeleteFunc(objects, func(o *unstructured.Unstructured) bool { return o == nil })
}
