package lifecycle

import (
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// Crossplane deletes a ValdRelease in the foreground. Kubernetes can then delete Helm's Secret first, and the operator uninstalls nothing.
// The ClusterRole and the PriorityClasses would stay, and keep the next Vald out of the namespace. So the function first disables all
// components, and deletes the ValdRelease when Helm has removed these objects.

// uninstallPatience is how long the function waits for the Vald Helm Operator.
const uninstallPatience = 2 * time.Minute

func isUninstalling(release *unstructured.Unstructured) bool {
	return release.GetAnnotations()[valdv1.AnnotationUninstallingSince] != ""
}

// uninstall returns the next step for an old Vald. provider-kubernetes deletes in the background, so an Object needs only one.
func uninstall(role string, resource *unstructured.Unstructured, now time.Time) protocol.Resource {
	since, err := time.Parse(time.RFC3339, resource.GetAnnotations()[valdv1.AnnotationUninstallingSince])
	if err != nil {
		since = now
	}
	if !hasClusterWideObjects(resource) || now.Sub(since) > uninstallPatience {
		return protocol.Resource{Role: role, Policy: protocol.Delete}
	}
	spec := values.Of(resource.Object)
	for _, component := range []string{
		"agent", "discoverer", "gateway.lb", "gateway.filter", "gateway.mirror", "manager.index", "manager.index.operator",
	} {
		spec = spec.With(component+".enabled", false)
	}
	disabled := &unstructured.Unstructured{Object: previous.Trimmed(resource)}
	disabled.Object["spec"] = map[string]any(spec)
	disabled.SetAnnotations(labels.Merge(disabled.GetAnnotations(), labels.Set{valdv1.AnnotationUninstallingSince: since.UTC().Format(time.RFC3339)}))
	return protocol.Resource{Role: role, Kept: disabled.Object, Ready: true}
}

// hasClusterWideObjects reads the manifest that the operator has last deployed.
func hasClusterWideObjects(resource *unstructured.Unstructured) bool {
	manifest, _, _ := unstructured.NestedString(resource.Object, "status", "deployedRelease", "manifest")
	return strings.Contains(manifest, "\nkind: ClusterRole") || strings.Contains(manifest, "\nkind: PriorityClass")
}
