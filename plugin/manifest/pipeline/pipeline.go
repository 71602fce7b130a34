// Package pipeline finds the step of this function in a Composition.
package pipeline

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	input "github.com/function-chroma/function-chroma/apis/input/v1beta1"
)

// FunctionName in our packages.
const FunctionName = "function-chroma"

// A Step of a Composition's pipeline.
type Step struct {
	Name     string `json:"step"`
	Function struct {
		Name string `json:"name"`
	} `json:"functionRef"`
	// Input of the step. Nil: none.
	Input map[string]any `json:"input"`
}

// ErrNoStep means that a Composition does not call this function.
var ErrNoStep = errors.New("no step of its pipeline calls " + FunctionName)

// For is the kind of composite of a Composition.
func For(composition *unstructured.Unstructured) schema.GroupVersionKind {
	apiVersion, _, _ := unstructured.NestedString(composition.Object, "spec", "compositeTypeRef", "apiVersion")
	kind, _, _ := unstructured.NestedString(composition.Object, "spec", "compositeTypeRef", "kind")
	return schema.FromAPIVersionAndKind(apiVersion, kind)
}

// Find the step that calls this function: the one with our Input, or else the one whose Function has our name.
func Find(composition *unstructured.Unstructured) (Step, error) {
	var typed struct {
		Spec struct {
			Pipeline []Step `json:"pipeline"`
		} `json:"spec"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(composition.Object, &typed); err != nil {
		return Step{}, fmt.Errorf("cannot read the pipeline of Composition %s: %w", composition.GetName(), err)
	}
	steps := typed.Spec.Pipeline
	i := slices.IndexFunc(steps, func(step Step) bool {
		apiVersion, _ := step.Input["apiVersion"].(string)
		return schema.FromAPIVersionAndKind(apiVersion, "").Group == input.Group
	})
	if i < 0 {
		i = slices.IndexFunc(steps, func(step Step) bool { return IsFunction(step.Function.Name) })
	}
	if i < 0 {
		return Step{}, fmt.Errorf("cannot use Composition %s: %w", composition.GetName(), ErrNoStep)
	}
	return steps[i], nil
}

// IsFunction tells whether a Function's name is ours. If a Configuration installs it, the path of the image comes first.
func IsFunction(name string) bool {
	return name == FunctionName || strings.HasSuffix(name, "-"+FunctionName)
}
