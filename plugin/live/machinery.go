package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/settings"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
)

// Machinery is the part of Crossplane that reconciles an object.
type Machinery struct {
	Composition Composition
	// CompositionMissing: the object names no Composition, or one that does not exist.
	CompositionMissing bool
	// Forbidden: the user may not read the Composition.
	Forbidden bool
	// Step of the Composition that calls the function, nil when unknown.
	Step *pipeline.Step
	// Function object and its current revision. Nil: it does not exist, or cannot be read.
	Function, FunctionRevision *unstructured.Unstructured
	// FunctionMissing: the Function that the Composition names does not exist.
	FunctionMissing bool
	// Input of the installation, below that of the step.
	Input map[string]any
}

// Input of the installation and of the composition step: the settings of the function. Nil: the defaults.
func (v *View) Input() map[string]any {
	if v.Machinery.Step == nil {
		return nil
	}
	return settings.Overlay(v.Machinery.Input, v.Machinery.Step.Input)
}

// A Composition by name, and the revision in use.
type Composition struct{ Name, Revision string }

// CompositionOf an object. A claim refers to it directly below its spec.
func CompositionOf(object *unstructured.Unstructured) Composition {
	name := func(reference string) string {
		return cmp.Or(Text(object, "spec", "crossplane", reference, "name"), Text(object, "spec", reference, "name"))
	}
	return Composition{Name: name("compositionRef"), Revision: name("compositionRevisionRef")}
}

// errNoSettings says that the function may decide otherwise in the cluster.
var errNoSettings = errors.New("the plugin cannot read the settings of the function, and uses the defaults")

// adviceOnRole is for a user who has only a namespace.
const adviceOnRole = "Ask an administrator for the role " + manifests.ClusterViewRole

// ReadMachinery of an object. What cannot be read is noted.
func ReadMachinery(ctx context.Context, client *cluster.Client, object *unstructured.Unstructured, note func(error)) Machinery {
	m := Machinery{Composition: CompositionOf(object)}
	kind, name := cluster.CompositionRevision(), m.Composition.Revision
	if name == "" {
		kind, name = cluster.Composition(), m.Composition.Name
	}
	if name == "" {
		m.CompositionMissing = true
		return m
	}
	composition, err := client.Find(ctx, kind, "", name)
	if m.Forbidden = apierrors.IsForbidden(err); m.Forbidden {
		note(errors.New("the plugin assumes the default settings of the function, because you lack the role " + manifests.ClusterViewRole))
		return m
	}
	if err != nil {
		note(fmt.Errorf("%w: %w", errNoSettings, err))
		return m
	}
	if composition == nil {
		m.CompositionMissing = true
		return m
	}
	step, err := pipeline.Find(composition)
	if err != nil {
		note(err)
		return m
	}
	m.Step = &step
	m.Function, err = client.Find(ctx, cluster.Function(), "", step.Function.Name)
	if err != nil || m.Function == nil {
		m.FunctionMissing = err == nil
		note(err)
		return m
	}
	m.Input, err = settings.DecodeInput(m.Function.GetAnnotations()[manifests.AnnotationInput])
	note(err)
	if config := Text(m.Function, "spec", "runtimeConfigRef", "name"); config != "" && config != "default" && config != manifests.Name {
		note(fmt.Errorf("the plugin does not read the function's environment in DeploymentRuntimeConfig %s", config))
	}
	note(otherVersion(m.Function, PluginRelease()))
	// Healthy includes the revision's Deployment. Only the message is the revision's own.
	if revision := Text(m.Function, "status", "currentRevision"); revision != "" && ConditionOf(m.Function, "Healthy").Status != "True" {
		m.FunctionRevision, err = client.Find(ctx, cluster.FunctionRevision(), "", revision)
		note(err)
	}
	return m
}
