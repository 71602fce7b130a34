package upgrade

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// tryPod creates the new Pod in a dry run, under another name, so that quotas, LimitRanges and webhooks check it.
func (o *applyOptions) tryPod(ctx context.Context, v *live.View) (note string, err error) {
	if v.Pod == nil {
		return "", nil
	}
	err = o.Cluster.Create(ctx, newPod(v.Pod, v.Name(), o.image), true)
	switch refusal := cluster.RefusalOf(err); {
	case err == nil:
		return "", nil
	case refusal == cluster.OverQuota:
		// The running Pod counts too, but is gone before the new one is created.
		return fmt.Sprintf("the quota has no room for a second Pod, so it is unknown whether it has room for the new one: %v", err), nil
	case refusal == cluster.Rejected: // A missing permission of the user says nothing about Crossplane.
		return "", exit.Errorf(exit.Refused, "the API server would refuse the new Pod, so nothing was changed: %w", err)
	}
	return "", fmt.Errorf("cannot try the new Pod, so nothing was changed: %w", err)
}

// newPod is the running Pod with another image. Webhooks and policies can depend on its labels and annotations.
func newPod(running *unstructured.Unstructured, of, image string) *unstructured.Unstructured {
	pod := running.DeepCopy()
	delete(pod.Object, "status")
	pod.Object["metadata"] = map[string]any{}
	pod.SetNamespace(running.GetNamespace())
	pod.SetName(running.GetName() + "-try")
	pod.SetAnnotations(running.GetAnnotations())
	pod.SetLabels(labels.Merge(running.GetLabels(), labels.Set{chroma.LabelChroma: of}))
	unstructured.RemoveNestedField(pod.Object, "spec", "nodeName")
	unstructured.RemoveNestedField(pod.Object, "spec", "ephemeralContainers")
	for container := range untyped.Items(pod, "spec", "containers") {
		if container["name"] == objects.Container {
			container["image"] = image
		}
	}
	return pod
}
