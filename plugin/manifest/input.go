package manifest

import (
	"bytes"
	"errors"
	"io"
	"os"

	yamlutil "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

// ReadText of one file, or of standard input for the name "-".
func ReadText(stdin io.Reader, name string) ([]byte, error) {
	if name == standardInput {
		return textOf(stdin)
	}
	file, err := os.Open(name) //nolint:gosec // The user names the file.
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return textOf(file)
}

// DecodeSettings decodes the file of --input: one map, without repeated keys.
func DecodeSettings(text []byte) (map[string]any, error) {
	if _, err := outlineOf("", text); err != nil {
		return nil, err
	}
	if documentsIn(text) > 1 {
		return nil, errors.New("it has several YAML documents: join them, and remove the line ---")
	}
	var content map[string]any
	if err := yaml.UnmarshalStrict(text, &content); err != nil {
		return nil, withoutValues(text, err)
	}
	return content, nil
}

// documentsIn a text that have a content. Decoding it would ignore all but the first.
func documentsIn(text []byte) (count int) {
	for decoder := yamlutil.NewYAMLToJSONDecoder(bytes.NewReader(text)); ; {
		var content any
		if decoder.Decode(&content) != nil {
			return count
		}
		if content != nil {
			count++
		}
	}
}
