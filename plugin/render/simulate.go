package render

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/function/settings"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/pipeline"
	"github.com/function-chroma/function-chroma/plugin/simulation"
)

// outcome is the simulated cluster after everything has settled.
type outcome struct {
	*simulation.Simulation
	composites []manifest.Object
	start      time.Time
}

// simulate the scene.
func (s *scene) simulate() (*outcome, error) {
	inputs, err := s.inputs()
	if err != nil {
		return nil, err
	}
	run, err := simulation.New(simulation.Setting{Claims: s.claims, Inputs: inputs, Environment: settings.Environment{ChecksDisabled: true}})
	if err != nil {
		return nil, err
	}
	for _, object := range s.composites {
		with, err := settings.Parse(inputs[s.composite(object)], settings.Environment{})
		if err != nil {
			return nil, err
		}
		if err := run.Place(append(simulation.Furniture(object.Unstructured), simulation.ProviderConfig(namespaceOf(object.Unstructured), with.PVCs.ProviderConfig))...); err != nil {
			return nil, err
		}
	}
	if err := place(run, s.required); err != nil {
		return nil, err
	}
	defaults, err := definition.NewDefaults()
	if err != nil {
		return nil, err
	}
	for _, object := range s.composites {
		defaults.Default(object.Object)
	}
	if err := place(run, s.composites); err != nil {
		return nil, err
	}
	run.Steps = nil
	return &outcome{Simulation: run, composites: s.composites, start: run.Now()}, run.Run()
}

// inputs of the composition step by kind of composite.
func (s *scene) inputs() (map[schema.GroupVersionKind]map[string]any, error) {
	out := map[schema.GroupVersionKind]map[string]any{}
	for _, o := range s.compositions {
		if o.GetKind() != kindComposition {
			continue
		}
		step, err := pipeline.Find(o.Unstructured)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", o.Source, err)
		}
		with, err := settings.Parse(step.Input, settings.Environment{})
		if err != nil {
			return nil, fmt.Errorf("%s: Composition %s, step %s: %w", o.Source, o.GetName(), step.Name, err)
		}
		if s.anyNodes && !with.Vald.DeliverObjects {
			unstructured.RemoveNestedField(step.Input, "vald", "config", "operator", "node_pool", "require_match")
		}
		out[pipeline.For(o.Unstructured)] = step.Input
	}
	return out, nil
}

func place(run *simulation.Simulation, objects []manifest.Object) error {
	for _, object := range objects {
		if err := run.Place(object.Unstructured); err != nil {
			return fmt.Errorf("%s: %w", object, err)
		}
	}
	return nil
}

// namespaceOf the objects that a composite composes.
func namespaceOf(composite *unstructured.Unstructured) string {
	if composite.GetNamespace() != "" {
		return composite.GetNamespace()
	}
	namespace, _, _ := unstructured.NestedString(composite.Object, "spec", "claimRef", "namespace")
	return namespace
}
