package releases

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	extv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"
)

// A definitionFile is an XRD or a CRD. The fields here are the same in both.
type definitionFile struct {
	Spec struct {
		extv1.CustomResourceDefinitionSpec

		ClaimNames *extv1.CustomResourceDefinitionNames `json:"claimNames"`
	} `json:"spec"`
}

// definitions adds the kinds and the fields of the XRDs and of the Input.
func (t tree) definitions(_ context.Context, to surface) error {
	for _, pattern := range []string{"apis/*/definition.yaml", "package/input/*.yaml"} {
		files, err := filepath.Glob(filepath.Join(t.source, pattern))
		if err != nil || len(files) == 0 {
			return fmt.Errorf("%s has no %s", t.source, pattern)
		}
		for _, file := range files {
			found := definitionFile{}
			if err := readYAML(file, &found); err != nil {
				return err
			}
			found.describe(to)
		}
	}
	return nil
}

func (d definitionFile) describe(to surface) {
	for _, version := range d.Spec.Versions {
		if !version.Served {
			continue
		}
		kind := d.Spec.Names.Kind + "/" + version.Name
		for _, name := range append([]string{d.Spec.Names.Plural}, d.Spec.Names.ShortNames...) {
			to.add("kind", kind, d.Spec.Scope, name+"."+d.Spec.Group)
		}
		if d.Spec.ClaimNames != nil {
			to.add("kind", kind, "has the claim", d.Spec.ClaimNames.Kind)
		}
		for _, column := range version.AdditionalPrinterColumns {
			to.add("kind", kind, "has the column", column.Name)
		}
		describeSchema(to, "field "+kind+" ", version.Schema.OpenAPIV3Schema)
	}
}

func describeSchema(to surface, path string, schema *extv1.JSONSchemaProps) {
	add := func(fact string, words ...any) { to.add(append([]any{strings.TrimSpace(path), fact}, words...)...) }
	accepted := []string{schema.Type}
	if schema.XIntOrString {
		accepted = []string{"integer", "string"}
	} else if schema.Type == "" {
		accepted = []string{"array", "boolean", "integer", "number", "object", "string"}
	}
	for _, one := range accepted {
		add(one)
	}
	if ptr.Deref(schema.XPreserveUnknownFields, false) {
		add("keeps unknown fields")
	}
	if schema.Default != nil {
		add("default", string(schema.Default.Raw))
	}
	for _, value := range schema.Enum {
		add("value", string(value.Raw))
		add("requires", "one of its values")
	}
	for _, name := range schema.Required {
		if schema.Properties[name].Default == nil {
			add("requires", name)
		}
	}
	for name, property := range schema.Properties {
		describeSchema(to, path+"."+name, &property)
	}
	if schema.Items != nil {
		describeSchema(to, path+"[]", schema.Items.Schema)
	}
	if schema.AdditionalProperties != nil && schema.AdditionalProperties.Schema != nil {
		describeSchema(to, path+"{}", schema.AdditionalProperties.Schema)
	}
}

func readYAML(file string, value any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := yaml.Unmarshal(text, value); err != nil {
		return fmt.Errorf("cannot read %s: %w", file, err)
	}
	return nil
}
