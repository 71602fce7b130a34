package release_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/function/decider/vald/release"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/skip"
	"github.com/function-chroma/function-chroma/test/support/valdrelease"
)

// TestSchemaEqualsCheckout compares schema.json with the definition in a checkout of Vald. UPDATE=1 writes the file.
func TestSchemaEqualsCheckout(t *testing.T) {
	checkout := os.Getenv("VALD_CHECKOUT")
	if checkout == "" {
		skip.CannotRunf(t, "VALD_CHECKOUT is not set to a checkout of Vald: run make vald-parity")
	}
	crd, err := os.ReadFile(filepath.Join(checkout, "charts", "operator", "helm", "crds", "valdrelease.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	want, err := encode(crd)
	if err != nil {
		t.Fatal(err)
	}
	golden.CompareFile(t, "schema.json", string(want))
}

// TestSchemaIsUnchanged notices a manual edit without a checkout. The other tests cannot: their definition comes from the same file.
func TestSchemaIsUnchanged(t *testing.T) {
	const want = "ee94d22c6e03171987226556d08f2163191f26410051e4722c08833570bd37c2" // Vald v1.8.0
	if got := fmt.Sprintf("%x", sha256.Sum256(schemaFile(t))); got != want {
		t.Errorf("schema.json has the SHA-256 %s, want %s. If make vald-parity passes, put the new value into this test.", got, want)
	}
}

func TestDefinitionHasWholeSchema(t *testing.T) {
	crd, err := json.Marshal(valdrelease.Definition())
	if err != nil {
		t.Fatal(err)
	}
	got, err := encode(crd)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(schemaFile(t)), string(got)); diff != "" {
		t.Errorf("-schema.json, +Definition():\n%s", diff)
	}
}

func schemaFile(t *testing.T) []byte {
	t.Helper()
	text, err := os.ReadFile("schema.json")
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestEncodeWritesEqualNodesOnce(t *testing.T) {
	crd := `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
spec:
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            properties:
              a: {type: object, properties: {x: {type: integer, minimum: 0}}}
              b: {type: object, properties: {x: {type: integer, minimum: 0}}}
              c: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}}
              d: {type: string, enum: [e, f], description: left out}
`
	want := `[
{"type":"integer","minimum":0},
{"type":"object","properties":{"x":0}},
{"type":"object","free":true},
{"type":"array","items":2},
{"type":"string","enum":["e","f"]},
{"type":"object","properties":{"a":1,"b":1,"c":3,"d":4}}
]
`
	got, err := encode([]byte(crd))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, string(got)); diff != "" {
		t.Errorf("encode(...): -want, +got:\n%s", diff)
	}
}

// A schema as a CustomResourceDefinition has it: with other schemas inside instead of their indexes.
type schema struct {
	release.Node
	Properties map[string]schema `json:"properties"`
	Items      *schema           `json:"items"`
	Free       bool              `json:"x-kubernetes-preserve-unknown-fields"`
}

// encode the schema of spec of a ValdRelease as schema.json has it.
func encode(crd []byte) ([]byte, error) {
	var definition struct {
		Spec struct {
			Versions []struct {
				Schema struct {
					OpenAPIV3Schema schema `json:"openAPIV3Schema"`
				} `json:"schema"`
			} `json:"versions"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(crd, &definition); err != nil {
		return nil, fmt.Errorf("cannot read the CustomResourceDefinition: %w", err)
	}
	if len(definition.Spec.Versions) != 1 {
		return nil, errors.New("cannot read the CustomResourceDefinition: it must have one version")
	}
	e := encoder{index: map[string]int{}}
	if _, err := e.add(definition.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]); err != nil {
		return nil, err
	}
	return slices.Concat([]byte("[\n"), bytes.Join(e.lines, []byte(",\n")), []byte("\n]\n")), nil
}

type encoder struct {
	lines [][]byte
	index map[string]int
}

// add a schema after those that it names, once.
func (e *encoder) add(from schema) (int, error) {
	node := from.Node
	node.Free = from.Free
	for _, name := range slices.Sorted(maps.Keys(from.Properties)) {
		at, err := e.add(from.Properties[name])
		if err != nil {
			return 0, err
		}
		if node.Properties == nil {
			node.Properties = map[string]int{}
		}
		node.Properties[name] = at
	}
	if from.Items != nil {
		at, err := e.add(*from.Items)
		if err != nil {
			return 0, err
		}
		node.Items = &at
	}
	line, err := json.Marshal(node)
	if err != nil {
		return 0, fmt.Errorf("cannot encode the schema: %w", err)
	}
	at, known := e.index[string(line)]
	if !known {
		at = len(e.lines)
		e.index[string(line)] = at
		e.lines = append(e.lines, line)
	}
	return at, nil
}
