package manifest

import (
	"bytes"
	"errors"
	"io"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/util/yaml"
)

// A foreignError is about a file that is plainly for another program, like Helm values or a dashboard.
type foreignError struct{ error }

func (e foreignError) Unwrap() error { return e.error }

// isForeign says whether a file is valid YAML or JSON, and no part of it could be meant as a manifest.
func isForeign(source string, text []byte) bool {
	for documents := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096); ; {
		var document any
		if err := documents.Decode(&document); err != nil {
			return errors.Is(err, io.EOF)
		}
		if fields, isMap := document.(map[string]any); isMap && filepath.Base(source) == "Chart.yaml" {
			delete(fields, "apiVersion") // Helm has its own.
		}
		if resemblesManifest(document) {
			return false
		}
	}
}

// resemblesManifest also if fields are missing or mistyped. Without spaces after its colons, a manifest is one text.
func resemblesManifest(document any) bool {
	switch document := document.(type) {
	case string:
		return true
	case []any:
		return slices.ContainsFunc(document, func(item any) bool {
			fields, _ := item.(map[string]any)
			return resemblesManifest(fields)
		})
	case map[string]any:
		for key := range document {
			for _, field := range []string{"apiVersion", "kind", "metadata", "spec", "items"} {
				if likenessOf(key, field) <= mistypedName {
					return true
				}
			}
		}
	}
	return false
}
