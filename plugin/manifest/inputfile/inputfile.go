// Package inputfile reads the file of --input, which is the same for all commands.
package inputfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	strictjson "sigs.k8s.io/json"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// FlagHelp describes --input in the list of flags.
const FlagHelp = "a `file` with the settings of the installation, or the chart's values"

// Read a file, or standard input for the name "-". It refuses settings that cannot be installed. Flags can
// still replace the other values.
func Read(stdin io.Reader, name string) (with cluster.Parameters, _ error) {
	text, err := manifest.ReadText(stdin, name)
	if err == nil {
		with, err = parametersIn(text)
	}
	if err == nil {
		err = with.CheckInput()
	}
	if err != nil {
		return with, exit.Errorf(exit.Usage, "cannot read --input %s: %s", name, manifest.MaskCredentials(err.Error()))
	}
	return with, nil
}

// parametersIn a file with the settings, the values of the chart, or the output of install.
func parametersIn(text []byte) (cluster.Parameters, error) {
	objects, _ := manifest.Read(bytes.NewReader(text), false, "-") // The other two forms have no objects.
	for _, object := range objects {
		if encoded := EncodedInput(object.Unstructured); encoded != "" {
			input, err := settings.DecodeInput(encoded)
			return cluster.Parameters{Input: input}, err
		}
	}
	content, err := manifest.DecodeSettings(text)
	switch {
	case err != nil:
		return cluster.Parameters{}, err
	case content["kind"] == "Composition":
		return cluster.Parameters{}, errors.New("it has a Composition: give it to --composition of lint or render")
	case !isChartValues(content):
		return cluster.Parameters{Input: content}, nil
	}
	content = maps.Clone(content)
	for _, key := range onlyForHelm() {
		delete(content, key)
	}
	encoded, err := json.Marshal(content)
	if err != nil {
		return cluster.Parameters{}, err
	}
	var out cluster.Parameters
	unknown, err := strictjson.UnmarshalStrict(encoded, &out, strictjson.DisallowUnknownFields)
	if err := errors.Join(append(unknown, err)...); err != nil {
		return cluster.Parameters{}, fmt.Errorf("it has values of the chart, where the settings belong below input: %w", err)
	}
	return out, nil
}

// onlyForHelm are the values of the chart that are no Parameters.
func onlyForHelm() []string { return []string{"global", "hooks", "monitoring"} }

// isChartValues tells the chart's values from settings. Both can have claims, but only in the values it is a boolean.
func isChartValues(content map[string]any) bool {
	keys := onlyForHelm()
	for field := range reflect.TypeFor[cluster.Parameters]().Fields() {
		keys = append(keys, field.Tag.Get("json"))
	}
	for key, value := range content {
		if _, isBoolean := value.(bool); slices.Contains(keys, key) && (key != "claims" || isBoolean) {
			return true
		}
	}
	return false
}

// EncodedInput returns the settings in the function's DeploymentRuntimeConfig or Function. Other objects have none.
func EncodedInput(object *unstructured.Unstructured) string {
	switch object.GetKind() {
	case "Function":
		return object.GetAnnotations()[cluster.AnnotationInput]
	case "DeploymentRuntimeConfig":
		path := []string{"spec", "deploymentTemplate", "spec", "template", "spec", "containers"}
		for container := range untyped.Items(object, path...) {
			for variable := range untyped.Items(&unstructured.Unstructured{Object: container}, "env") {
				if value, _ := variable["value"].(string); variable["name"] == "CHROMA_INPUT" {
					return value
				}
			}
		}
	}
	return ""
}
