package render

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	strictjson "sigs.k8s.io/json"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/settings"
	installed "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

// InputHelp explains --input in the help of a command.
const InputHelp = `If your installation has settings, like a mirror for images, name them with --input: the file of install --input, or the values of
the Helm chart. Without --input, the command takes them from the output of install, if it is among the files. As in a cluster, each
section of a Composition's Input, like images, replaces that whole section of the installation.`

// readInput reads the settings of the installation from the file of --input.
func (s *scene) readInput(f *Files) error {
	if f.input == "" {
		return nil
	}
	text, err := manifest.ReadText(f.Stdin, f.input)
	var with installed.Parameters
	if err == nil {
		with, err = parametersIn(text)
	}
	if err == nil {
		s.installation.input, err = with.Settings()
	}
	if err != nil {
		return exit.Errorf(exit.Usage, "cannot read --input %s: %s", f.input, manifest.MaskCredentials(err.Error()))
	}
	s.installation.source, s.claims = "--input "+f.input, s.claims || with.Claims
	return nil
}

// parametersIn a file with the settings, the values of the chart, or the output of install.
func parametersIn(text []byte) (installed.Parameters, error) {
	objects, _ := manifest.Read(bytes.NewReader(text), false, "-") // The other two forms have no objects.
	for _, object := range objects {
		if encoded := encodedInput(object); encoded != "" {
			input, err := settings.DecodeInput(encoded)
			return installed.Parameters{Input: input}, err
		}
	}
	content, err := manifest.DecodeSettings(text)
	switch {
	case err != nil:
		return installed.Parameters{}, err
	case content["kind"] == kindComposition:
		return installed.Parameters{}, errors.New("it has a Composition: give it to --composition")
	case !isChartValues(content):
		return installed.Parameters{Input: content}, nil
	}
	content = maps.Clone(content)
	for _, key := range onlyForHelm() {
		delete(content, key)
	}
	encoded, err := json.Marshal(content)
	if err != nil {
		return installed.Parameters{}, err
	}
	var out installed.Parameters
	unknown, err := strictjson.UnmarshalStrict(encoded, &out, strictjson.DisallowUnknownFields)
	if err := errors.Join(append(unknown, err)...); err != nil {
		return installed.Parameters{}, fmt.Errorf("it has values of the chart, where the settings belong below input: %w", err)
	}
	return out, nil
}

// onlyForHelm are the values of the chart that are no Parameters.
func onlyForHelm() []string { return []string{"global", "hooks", "monitoring"} }

// isChartValues tells the values of the chart from settings. Both can have claims, but only in the values it is a boolean.
func isChartValues(content map[string]any) bool {
	keys := onlyForHelm()
	for field := range reflect.TypeFor[installed.Parameters]().Fields() {
		keys = append(keys, field.Tag.Get("json"))
	}
	for key, value := range content {
		if _, isBoolean := value.(bool); slices.Contains(keys, key) && (key != "claims" || isBoolean) {
			return true
		}
	}
	return false
}

// encodedInput returns the settings in the function's DeploymentRuntimeConfig or in its Function. Other objects have none.
func encodedInput(object manifest.Object) string {
	switch object.GetKind() {
	case "Function":
		return object.GetAnnotations()[installed.AnnotationInput]
	case "DeploymentRuntimeConfig":
		for container := range store.Items(object.Unstructured, "spec", "deploymentTemplate", "spec", "template", "spec", "containers") {
			for variable := range store.Items(&unstructured.Unstructured{Object: container}, "env") {
				if value, _ := variable["value"].(string); variable["name"] == "CHROMA_INPUT" {
					return value
				}
			}
		}
	}
	return ""
}

// findInstallation takes the settings from the output of install among the objects, unless --input has named them.
func (s *scene) findInstallation(objects []manifest.Object) error {
	if s.installation.source != "" {
		return nil
	}
	for _, object := range objects {
		encoded := encodedInput(object)
		if encoded == "" {
			continue
		}
		input, err := settings.DecodeInput(encoded)
		if err == nil {
			_, err = settings.Parse(input, preview.Offline())
		}
		switch {
		case err != nil:
			return fmt.Errorf("%s: %s", object, manifest.MaskCredentials(err.Error()))
		case s.installation.source == "":
			s.installation = composition{source: object.Source, input: input}
		case !reflect.DeepEqual(input, s.installation.input):
			s.warnf(object, "", "these settings differ from those in %s, which the result uses. Choose with --input.", s.installation.source)
		}
	}
	return nil
}

// environment of the function, with the settings of the installation.
func (s *scene) environment() settings.Environment {
	out := preview.Offline()
	out.Input = s.installation.input
	return out
}
