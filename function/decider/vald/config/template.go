package config

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"sync"

	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// shipped has the values of the Vald Operator's default template.
//
//go:embed default-vrs.yaml
var shipped []byte

// ShippedTemplate is the default. Do not change it.
//
//nolint:gochecknoglobals // It is a constant that Go cannot write as one.
var ShippedTemplate = sync.OnceValue(func() map[string]any {
	template, err := ParseTemplate(shipped)
	if err != nil {
		panic(fmt.Sprintf("the embedded template is invalid: %v", err)) // A test parses it.
	}
	return template
})

// ReadTemplate reads the file that the configuration names as the default template. Without the file it is nil.
func ReadTemplate(values map[string]any, environment settings.ValdEnvironment, readFile func(path string) ([]byte, error)) ([]byte, error) {
	config, err := Parse(valdv1.DefaultsOperator, values, environment)
	if err != nil {
		return nil, nil //nolint:nilerr // The first phase reports the error of Parse.
	}
	content, err := readFile(config.VRS.DefaultPath)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the default template: %w", err)
	}
	return content, nil
}

// ParseTemplate reads the YAML or JSON of a template: one ValdRelease.
func ParseTemplate(text []byte) (map[string]any, error) {
	encoded, err := yaml.YAMLToJSONStrict(text)
	if err != nil {
		return nil, fmt.Errorf("cannot read the default template: %w", err)
	}
	var value any
	if err := json.Unmarshal(encoded, &value); err != nil {
		return nil, fmt.Errorf("cannot read the default template: %w", err)
	}
	template, ok := value.(map[string]any)
	if !ok {
		return nil, errors.New("cannot read the default template: it must be one ValdRelease")
	}
	return template, nil
}
