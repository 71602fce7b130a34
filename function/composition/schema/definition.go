package schema

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// askDefinition is the name of the question for the CompositeResourceDefinition.
const askDefinition = "composite-definition"

// definitionOf an XR, as a requirement. Each of our kinds has a regular plural.
func definitionOf(xr *unstructured.Unstructured) reconcile.Requirement {
	kind := xr.GroupVersionKind()
	return reconcile.Requirement{
		APIVersion: "apiextensions.crossplane.io/v2", Kind: "CompositeResourceDefinition", Name: strings.ToLower(kind.Kind) + "s." + kind.Group,
	}
}

// schemaInEffect for the XR, or nil if it is not known.
//
// Crossplane forgets its schemas when a CRD changes, but the API server publishes the new one later. Crossplane can then keep the old one
// until the next change. So the definition decides, unless the API server has not accepted it.
func schemaInEffect(request reconcile.Request) map[string]any {
	definition := request.Required[askDefinition].Object()
	if definition == nil || !isEstablished(definition) {
		return request.Schema
	}
	for version := range untyped.Items(definition, "spec", "versions") {
		found, _, _ := unstructured.NestedFieldNoCopy(version, "schema", "openAPIV3Schema")
		if schema, ok := found.(map[string]any); ok && version["name"] == request.XR.GroupVersionKind().Version {
			return schema
		}
	}
	return request.Schema
}

// isEstablished says whether Crossplane has applied the CRD for this generation of a definition.
func isEstablished(definition *unstructured.Unstructured) bool {
	const kind = "Established"
	return protocol.ConditionOf(definition, kind).Status == metav1.ConditionTrue && protocol.HasCurrentCondition(definition, kind)
}
