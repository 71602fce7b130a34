package protocol

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// The kind Object of provider-kubernetes, in its namespaced form.
const (
	ObjectAPIVersion = "kubernetes.m.crossplane.io/v1alpha1"
	ObjectKind       = "Object"
	// ObjectKindGroup is the kind for kubectl and messages. The older Objects without a namespace have another group.
	ObjectKindGroup = "Object.kubernetes.m.crossplane.io"
)

// AnnotationReconcileRequest on an Object makes the provider compare the manifest with the cluster at once. Otherwise it does so
// every ten minutes, or when the Object changes.
const AnnotationReconcileRequest = chroma.Group + "/reconcile-request"

// An Object of provider-kubernetes has a manifest that Crossplane must not delete, or that belongs to another cluster.
type Object struct {
	Name, Namespace string
	Labels          map[string]string
	// Manifest as an apply configuration, or as a map for kinds without one.
	Manifest any
	// Policies of the provider, like Observe and Create. None: all of them, Delete included.
	Policies []string
	Config   settings.ProviderConfig
	// ReconcileRequest is the value of the annotation. Another value makes the provider reconcile the Object at once.
	ReconcileRequest string
}

// Resource to compose.
func (o Object) Resource() map[string]any {
	out := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": ObjectAPIVersion, "kind": ObjectKind, "spec": map[string]any{
			"providerConfigRef": map[string]any{"kind": o.Config.Kind, "name": o.Config.Name},
			"forProvider":       map[string]any{"manifest": *reconcile.Convert[map[string]any](o.Manifest)},
		},
	}}
	out.SetName(o.Name)
	out.SetNamespace(o.Namespace)
	out.SetLabels(o.Labels)
	if o.ReconcileRequest != "" {
		out.SetAnnotations(map[string]string{AnnotationReconcileRequest: o.ReconcileRequest})
	}
	if len(o.Policies) > 0 {
		_ = unstructured.SetNestedStringSlice(out.Object, o.Policies, "spec", "managementPolicies") // The spec is a map.
	}
	return out.Object
}

// ReconcileRequest is the value for an Object that writes to an existing target. If the target differs from the manifest that the
// provider has already written, the value is the resourceVersion of the target. Otherwise it is unchanged.
func ReconcileRequest(object *unstructured.Unstructured, target metav1.Object, differs bool) string {
	switch {
	case object == nil:
		return ""
	case differs && Current(object):
		return target.GetResourceVersion()
	}
	return object.GetAnnotations()[AnnotationReconcileRequest]
}

// Current says whether the provider has seen the manifest that an Object has.
func Current(object *unstructured.Unstructured) bool { return HasCurrentCondition(object, "Synced") }

// HasCurrentCondition says whether a condition of an object is about its present generation.
func HasCurrentCondition(object *unstructured.Unstructured, kind string) bool {
	generation, _, _ := unstructured.NestedFieldNoCopy(object.Object, "metadata", "generation")
	return conditionIn(object, kind)["observedGeneration"] == generation
}

// Manifest returns the one in an observed Object. It is empty if the Object is nil or has none.
func Manifest(object *unstructured.Unstructured) *unstructured.Unstructured {
	manifest := &unstructured.Unstructured{}
	if object != nil {
		manifest.Object, _, _ = unstructured.NestedMap(object.Object, "spec", "forProvider", "manifest")
	}
	return manifest
}

// Trouble that the provider reports about an Object, empty without any. The Object can be nil.
func Trouble(object *unstructured.Unstructured) string {
	if synced := ConditionOf(object, "Synced"); synced.Status == metav1.ConditionFalse {
		return synced.Message
	}
	return ""
}
