package releases

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"

	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/apis/definition/validation"
	"github.com/function-chroma/function-chroma/internal/settings"
)

func TestExamplesAreAcceptedUnchanged(t *testing.T) {
	validators := map[definition.Kind]*validation.Validator{}
	for _, kind := range definition.Kinds() {
		var err error
		validators[kind], err = validation.New(kind)
		must(t, err)
	}
	release := newest(t)
	files, err := filepath.Glob(filepath.Join("testdata", release, folderExamples, "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s has no examples: %v", release, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			checked := 0
			for _, object := range objectsIn(t, file) {
				kind := definition.Kind(object.GetKind())
				if filepath.Base(file) == "claim.yaml" {
					kind = definition.KindChromaClaim
				}
				if validators[kind] == nil {
					continue
				}
				checked++
				if problems := validators[kind].Validate(object.Object, nil); len(problems) > 0 {
					t.Errorf("the API server would refuse %s: %v", object.GetName(), problems)
				}
				if unknown, err := validators[kind].UnknownFields(object.Object); err != nil || len(unknown) > 0 {
					t.Errorf("the API server would drop %v of %s: %v", unknown, object.GetName(), err)
				}
			}
			if checked == 0 {
				t.Error("the example has no kind that the definitions serve")
			}
		})
	}
}

func TestInputsAreAcceptedUnchanged(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("testdata", newest(t), folderExamples, "settings", "*.yaml"))
	must(t, err)
	checked := 0
	for _, file := range files {
		for _, object := range objectsIn(t, file) {
			steps, _, _ := unstructured.NestedSlice(object.Object, "spec", "pipeline")
			for _, step := range steps {
				checked++
				input, _ := step.(map[string]any)["input"].(map[string]any)
				if _, err := settings.Parse(input, settings.Environment{}); err != nil {
					t.Errorf("%s: the function would refuse the Input: %v", file, err)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("no example has an Input")
	}
}

func objectsIn(t *testing.T, file string) (all []unstructured.Unstructured) {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	for decoder := utilyaml.NewYAMLToJSONDecoder(bytes.NewReader(text)); ; {
		object := unstructured.Unstructured{}
		err := decoder.Decode(&object)
		if errors.Is(err, io.EOF) {
			return all
		}
		must(t, err)
		all = append(all, object)
	}
}
