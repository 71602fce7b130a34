package main

import (
	"fmt"
	"slices"
	"strings"

	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-tools/pkg/crd"
	"sigs.k8s.io/controller-tools/pkg/genall"
	"sigs.k8s.io/controller-tools/pkg/loader"
)

// Bounds of quantities, large enough for all real values. Without them the API server reckons with quantities of
// megabytes, and thousands of them, when it estimates the cost of a rule, and refuses the rule.
const (
	maxQuantityLength = int64(64)
	maxQuantities     = int64(32)
)

// quantityPattern accepts only what Kubernetes can parse, unlike the pattern of controller-tools. It also limits the exponent to two
// digits, because parsing 1e-999999999 takes hours.
const quantityPattern = `^[-+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?[0-9]{1,2})?$`

// amountRule refuses a negative request or limit, and explains an unknown unit like GB. It reads only the first and the last
// character: before Kubernetes 1.34, the cost estimate ignores maxLength here, and refuses a rule that parses the quantities of a map.
// It even charges 3 MB for "type(self) == int". So the admission policy chroma-resources compares requests with limits.
const amountRule = `type(self) in [int] ? self >= 0 : self != '' && !self.startsWith('-') && self.charAt(size(self) - 1) in '0123456789.inumkMGTPE'.split('')`

// parsed types of the API.
type parsed struct {
	parser *crd.Parser
	roots  []*loader.Package
}

// parse the types of the API.
func parse(context *genall.GenerationContext) parsed {
	parser := &crd.Parser{Collector: context.Collector, Checker: context.Checker}
	crd.AddKnownTypes(parser)
	for _, root := range context.Roots {
		parser.NeedPackage(root)
	}
	return parsed{parser: parser, roots: context.Roots}
}

// find the definition of a kind whose type lives in the package at this path below the root of the module.
func (p parsed) find(path, kind string) (*extv1.CustomResourceDefinition, error) {
	for _, root := range p.roots {
		if !strings.HasSuffix(root.PkgPath, "/"+path) {
			continue
		}
		group := schema.GroupKind{Group: p.parser.GroupVersions[root].Group, Kind: kind}
		p.parser.NeedCRDFor(group, nil)
		if len(root.Errors) > 0 {
			return nil, fmt.Errorf("cannot read the type %s: %w", kind, root.Errors[0])
		}
		definition, ok := p.parser.CustomResourceDefinitions[group]
		if !ok || len(definition.Spec.Versions) != 1 {
			return nil, fmt.Errorf("cannot read the type %s: it needs exactly one version", kind)
		}
		crd.FixTopLevelMetadata(definition)
		tidy(definition.Spec.Versions[0].Schema.OpenAPIV3Schema)
		return &definition, nil
	}
	return nil, fmt.Errorf("cannot find the package %s", path)
}

// tidy bounds quantities and drops what Kubernetes documents elsewhere: with the descriptions below an affinity the
// definition would not fit into the annotation of a client-side kubectl apply, 256 KiB.
func tidy(node *extv1.JSONSchemaProps) {
	if isQuantity(node) {
		node.MaxLength, node.Pattern = new(maxQuantityLength), quantityPattern
	}
	// The API server checks formats and types before the rules, and its own errors do not say what to write.
	if node.Format == "date-time" && len(node.XValidations) > 0 {
		node.Format = ""
	}
	if slices.ContainsFunc(node.XValidations, func(r extv1.ValidationRule) bool { return strings.HasPrefix(r.Rule, "type(self) == string") }) {
		node.Type, node.XIntOrString = "", true
	}
	for name, child := range node.Properties {
		tidy(&child)
		if name == "affinity" {
			dropDescriptions(child.Properties)
		}
		node.Properties[name] = child
	}
	if node.Items != nil && node.Items.Schema != nil {
		tidy(node.Items.Schema)
	}
	if node.AdditionalProperties != nil && node.AdditionalProperties.Schema != nil {
		tidy(node.AdditionalProperties.Schema)
		if isQuantity(node.AdditionalProperties.Schema) {
			node.MaxProperties = new(maxQuantities)
			node.AdditionalProperties.Schema.XValidations = extv1.ValidationRules{{
				Rule: amountRule, Message: "must be a quantity of at least 0, like cpu: 500m or memory: 2Gi",
			}}
		}
	}
}

// isQuantity tells a resource.Quantity, which has a pattern, from an intstr.IntOrString.
func isQuantity(node *extv1.JSONSchemaProps) bool { return node.XIntOrString && node.Pattern != "" }

func dropDescriptions(properties map[string]extv1.JSONSchemaProps) {
	for name, child := range properties {
		child.Description = ""
		dropDescriptions(child.Properties)
		if child.Items != nil && child.Items.Schema != nil {
			child.Items.Schema.Description = ""
			dropDescriptions(child.Items.Schema.Properties)
		}
		properties[name] = child
	}
}
