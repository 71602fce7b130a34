// Package validation validates an object of one of our kinds as the API server does, with the API server's own packages.
package validation

import (
	"context"
	"fmt"

	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	conversion "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/common"

	"github.com/function-chroma/function-chroma/apis/definition"
)

// A Validator of one kind.
type Validator struct {
	gvk        schema.GroupVersionKind
	namespaced bool
	structural *structuralschema.Structural
	values     validation.SchemaValidator
	rules      *cel.Validator
}

// New compiles the schema and the CEL rules of a kind. This takes tenths of a second: keep the Validator.
func New(kind definition.Kind) (*Validator, error) {
	crd, err := definition.CustomResourceDefinition(kind)
	if err != nil {
		return nil, err
	}
	if len(crd.Spec.Versions) != 1 {
		return nil, fmt.Errorf("cannot validate %s: it has %d versions", kind, len(crd.Spec.Versions))
	}
	version := crd.Spec.Versions[0]

	props := &apiextensions.JSONSchemaProps{}
	if err := conversion.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(version.Schema.OpenAPIV3Schema, props, nil); err != nil {
		return nil, fmt.Errorf("cannot convert the schema of %s: %w", kind, err)
	}
	structural, err := structuralschema.NewStructural(props)
	if err != nil {
		return nil, fmt.Errorf("cannot read the schema of %s: %w", kind, err)
	}
	values, _, err := validation.NewSchemaValidator(props)
	if err != nil {
		return nil, fmt.Errorf("cannot compile the schema of %s: %w", kind, err)
	}
	return &Validator{
		gvk:        schema.GroupVersionKind{Group: crd.Spec.Group, Version: version.Name, Kind: crd.Spec.Names.Kind},
		namespaced: crd.Spec.Scope == extv1.NamespaceScoped,
		structural: structural,
		values:     values,
		rules:      cel.NewValidator(structural, true, celconfig.PerCallLimit),
	}, nil
}

// Validate returns the errors with which the API server would refuse to create the object, or to update old to it. It
// sets defaults and ignores unknown fields, as the API server does. It changes neither object.
func (v *Validator) Validate(object, old map[string]any) field.ErrorList {
	created, err := v.admit(object)
	if err != nil {
		return field.ErrorList{field.InternalError(nil, err)}
	}
	if old == nil {
		return v.validateCreate(created)
	}
	existing, err := v.admit(old)
	if err != nil {
		return field.ErrorList{field.InternalError(nil, err)}
	}
	// The API server requires a resourceVersion in an update.
	existing.SetResourceVersion("1")
	created.SetResourceVersion("1")
	return v.validateUpdate(created, existing)
}

// validateCreate does the checks of the API server's strategy for custom resources, in its order. The strategy itself
// would link the API server's storage layer into the plugin.
func (v *Validator) validateCreate(object *unstructured.Unstructured) field.ErrorList {
	errs := v.validateType(object)
	if len(errs) == 0 {
		errs = apivalidation.ValidateObjectMetaAccessor(object, v.namespaced, apivalidation.NameIsDNSSubdomain, field.NewPath("metadata"))
		errs = append(errs, validation.ValidateCustomResource(nil, object.Object, v.values)...)
	}
	errs = append(errs, objectmeta.Validate(context.Background(), nil, object.Object, v.structural, false)...)
	errs = append(errs, listtype.ValidateListSetsAndMaps(nil, v.structural, object.Object)...)
	return v.appendRules(errs, object, nil)
}

// validateUpdate accepts an invalid value that the update does not change, as the API server does ("ratcheting").
func (v *Validator) validateUpdate(object, old *unstructured.Unstructured) field.ErrorList {
	correlated := common.NewCorrelatedObject(object.Object, old.Object, &model.Structural{Structural: v.structural})
	errs := v.validateType(object)
	if len(errs) == 0 {
		errs = apivalidation.ValidateObjectMetaAccessorUpdate(object, old, field.NewPath("metadata"))
		errs = append(errs, validation.ValidateCustomResourceUpdate(nil, object.Object, old.Object, v.values, validation.WithRatcheting(correlated))...)
	}
	errs = append(errs, objectmeta.Validate(context.Background(), nil, object.Object, v.structural, false)...)
	if len(listtype.ValidateListSetsAndMaps(nil, v.structural, old.Object)) == 0 {
		errs = append(errs, listtype.ValidateListSetsAndMaps(nil, v.structural, object.Object)...)
	}
	return v.appendRules(errs, object, old.Object, cel.WithRatcheting(correlated))
}

func (v *Validator) validateType(object *unstructured.Unstructured) field.ErrorList {
	var errs field.ErrorList
	if object.GetKind() != v.gvk.Kind {
		errs = append(errs, field.Invalid(field.NewPath("kind"), object.GetKind(), "must be "+v.gvk.Kind))
	}
	if want := v.gvk.GroupVersion().String(); object.GetAPIVersion() != want {
		errs = append(errs, field.Invalid(field.NewPath("apiVersion"), object.GetAPIVersion(), "must be "+want))
	}
	return errs
}

// appendRules evaluates the CEL rules, unless an error shows that the object does not have the form that they rely on.
func (v *Validator) appendRules(errs field.ErrorList, object *unstructured.Unstructured, old map[string]any, options ...cel.Option) field.ErrorList {
	for _, err := range errs {
		switch err.Type {
		case field.ErrorTypeNotSupported, field.ErrorTypeRequired, field.ErrorTypeTooLong, field.ErrorTypeTooMany, field.ErrorTypeTypeInvalid:
			return append(errs, field.Invalid(nil, nil,
				"some validation rules were not checked because the object was invalid; correct the existing errors to complete validation"))
		default:
		}
	}
	// A nil map in the interface would be an old object without fields.
	var existing any
	if old != nil {
		existing = old
	}
	broken, _ := v.rules.Validate(context.Background(), nil, v.structural, object.Object, existing, celconfig.RuntimeCELCostBudget, options...)
	return append(errs, broken...)
}

// UnknownFields returns the paths of the fields that the schema does not have. The API server drops these fields; kubectl
// refuses them by default.
func (v *Validator) UnknownFields(object map[string]any) ([]string, error) {
	copied, err := copyJSON(object)
	if err != nil {
		return nil, err
	}
	return pruning.PruneWithOptions(copied, v.structural, true, structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true}), nil
}

// admit copies an object and changes it as the API server does before it validates: unknown fields go, defaults are set.
func (v *Validator) admit(object map[string]any) (*unstructured.Unstructured, error) {
	copied, err := copyJSON(object)
	if err != nil {
		return nil, err
	}
	pruning.Prune(copied, v.structural, true)
	defaulting.PruneNonNullableNullsWithoutDefaults(copied, v.structural)
	defaulting.Default(copied, v.structural)
	return &unstructured.Unstructured{Object: copied}, nil
}

// copyJSON also turns whole numbers into integers, which the CEL rules need.
func copyJSON(object map[string]any) (map[string]any, error) {
	u := &unstructured.Unstructured{}
	raw, err := (&unstructured.Unstructured{Object: object}).MarshalJSON()
	if err != nil {
		return nil, fmt.Errorf("cannot marshal the object: %w", err)
	}
	if err := u.UnmarshalJSON(raw); err != nil {
		return nil, fmt.Errorf("cannot unmarshal the object: %w", err)
	}
	return u.Object, nil
}
