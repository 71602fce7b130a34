// Package crossplane writes the files with which Crossplane's own CLI renders a settled composite. Without them, that
// CLI shows only the first reconciliation.
package crossplane

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/apis"
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/function/feature/clients"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/preview"
)

// A Case is one run of Crossplane's CLI.
type Case struct {
	preview.Call

	// Settings are the sections of the function's Input.
	Settings map[string]any
}

// Write the files of a case into a folder of its own below a parent, and return that folder.
func (c Case) Write(parent string) (string, error) {
	files, err := c.files()
	if err != nil {
		return "", err
	}
	folder := filepath.Join(parent, c.name())
	err = os.MkdirAll(folder, 0o750)
	for name, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(folder, name), content, 0o600))
	}
	if err != nil {
		return "", fmt.Errorf("cannot write the files for Crossplane: %w", err)
	}
	return folder, nil
}

// name of the folder. No name of Kubernetes has an underscore.
func (c Case) name() string {
	namespace, name := c.Composite.GetNamespace(), c.Composite.GetName()
	if namespace == "" {
		namespace = untyped.Text(c.Composite, "spec", "claimRef", "namespace")
		name = untyped.Text(c.Composite, "spec", "claimRef", "name")
	}
	return strings.Join([]string{strings.ToLower(c.Composite.GetKind()), namespace, name}, "_")
}

func (c Case) files() (map[string][]byte, error) {
	definitionPath := definition.Kind(c.Composite.GetKind()).Path()
	xrd, definitionErr := apis.Files().ReadFile(definitionPath)
	composition, compositionErr := c.composition(path.Join(path.Dir(definitionPath), "composition.yaml"))
	composite, compositeErr := encode(c.Composite)
	observed, observedErr := encode(c.Observed...)
	required, requiredErr := encode(c.Required...)
	if err := errors.Join(definitionErr, compositionErr, compositeErr, observedErr, requiredErr); err != nil {
		return nil, fmt.Errorf("cannot prepare the files for Crossplane: %w", err)
	}
	return map[string][]byte{
		"xr.yaml": composite, "composition.yaml": composition, "definition.yaml": xrd,
		"observed.yaml": observed, "required.yaml": required,
	}, nil
}

// composition of our package, with the settings. The checks are off, so that the function connects to no database.
func (c Case) composition(file string) ([]byte, error) {
	text, err := apis.Files().ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", file, err)
	}
	composition := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(text, &composition.Object); err != nil {
		return nil, fmt.Errorf("cannot decode %s: %w", file, err)
	}
	input := map[string]any{"apiVersion": "chroma.fn.crossplane.io/v1beta1", "kind": "Input"}
	maps.Copy(input, c.Settings)
	input["checks"] = map[string]any{"mode": "Disabled"}
	for step := range untyped.Items(composition, "spec", "pipeline") {
		step["input"] = input
	}
	return encode(composition)
}

// encode objects as YAML documents. Of a Secret, only a public certificate stays, and the address for a client.
func encode(objects ...*unstructured.Unstructured) ([]byte, error) {
	var documents [][]byte
	for _, object := range objects {
		if object.GroupVersionKind() == cluster.Secret() {
			object = cmp.Or(clients.WithoutTokens(object), withoutValues(object))
		}
		text, err := yaml.Marshal(object.Object)
		if err != nil {
			return nil, fmt.Errorf("cannot encode %s %s: %w", object.GetKind(), object.GetName(), err)
		}
		documents = append(documents, text)
	}
	return bytes.Join(documents, []byte("---\n")), nil
}

func withoutValues(secret *unstructured.Unstructured) *unstructured.Unstructured {
	out := store.KeyOf(secret).Object(nil)
	for _, field := range []string{"data", "stringData"} {
		if authority := untyped.Text(secret, field, chroma.KeyCA); authority != "" {
			out.Object[field] = map[string]any{chroma.KeyCA: authority}
		}
	}
	return out
}
