// Package valdrelease defines the kind ValdRelease for tests, from the schema that the function embeds.
package valdrelease

import (
	"strconv"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/release"
)

// Definition of ValdRelease. An API server refuses and prunes the same values as with the definition of Vald's Helm operator.
func Definition() *apiextensionsv1.CustomResourceDefinition {
	const plural = "valdreleases"
	nodes := release.Schema()
	root := apiextensionsv1.JSONSchemaProps{Type: "object", Properties: map[string]apiextensionsv1.JSONSchemaProps{
		"spec": expand(nodes[len(nodes)-1]),
		// The Helm operator decides which fields the status has.
		"status": expand(release.Node{Type: "object", Free: true}),
	}}
	return &apiextensionsv1.CustomResourceDefinition{
		APIVersion: apiextensionsv1.SchemeGroupVersion.String(), Kind: "CustomResourceDefinition",
		Name: plural + "." + valdv1.Group,
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: valdv1.Group,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: valdv1.KindValdRelease, Plural: plural, ShortNames: []string{"vr", "vrs"}},
			Scope: apiextensionsv1.NamespaceScoped,
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: valdv1.GroupVersion().Version, Served: true, Storage: true,
				Schema:       &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &root},
				Subresources: &apiextensionsv1.CustomResourceSubresources{Status: &apiextensionsv1.CustomResourceSubresourceStatus{}},
			}},
		},
	}
}

// expand a node into a schema that contains the nodes below it.
func expand(node release.Node) apiextensionsv1.JSONSchemaProps {
	out := apiextensionsv1.JSONSchemaProps{
		Type: node.Type, Minimum: node.Minimum, Maximum: node.Maximum,
		Properties: make(map[string]apiextensionsv1.JSONSchemaProps, len(node.Properties)),
	}
	for name, index := range node.Properties {
		out.Properties[name] = expand(release.Schema()[index])
	}
	if node.Items != nil {
		out.Items = &apiextensionsv1.JSONSchemaPropsOrArray{Schema: new(expand(release.Schema()[*node.Items]))}
	}
	if node.Free {
		out.XPreserveUnknownFields = new(true)
	}
	if node.Pattern != nil {
		out.Pattern = node.Pattern.String()
	}
	for _, value := range node.Enum {
		out.Enum = append(out.Enum, apiextensionsv1.JSON{Raw: []byte(strconv.Quote(value))})
	}
	return out
}
