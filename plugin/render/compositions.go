package render

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
	"github.com/function-chroma/function-chroma/plugin/preview"
)

// A composition that calls this function. Without a name, it stands for the Composition of our package.
type composition struct {
	name, source string
	labels       labels.Set
	input        map[string]any
	// checksWrongNodes: it requires Nodes in Crossplane's cluster, and delivers Vald to other clusters.
	checksWrongNodes bool
}

// addCompositions of the files of --composition.
func (s *Cluster) addCompositions(objects []manifest.Object) error {
	hasOne := map[string]bool{}
	for _, o := range objects {
		hasOne[o.Source] = hasOne[o.Source] || o.GetKind() == KindComposition
		if err := s.addComposition(o); err != nil {
			return err
		}
	}
	for _, o := range objects {
		if !hasOne[o.Source] {
			hasOne[o.Source] = true
			s.ignore(v1.Finding{Source: o.Source, Message: "--composition ignores this file, because it has no Composition. Give other objects to -f."})
		}
	}
	return nil
}

// addComposition if the object is one.
func (s *Cluster) addComposition(o manifest.Object) error {
	if o.GetKind() != KindComposition {
		return nil
	}
	step, err := pipeline.Find(o.Unstructured)
	if err != nil {
		return fmt.Errorf("%s: %w", o.Source, err)
	}
	if _, err := settings.Parse(step.Input, preview.Offline()); err != nil {
		return fmt.Errorf("%s: Composition %s, step %s: %w", o.Source, o.GetName(), step.Name, err)
	}
	kind, added := pipeline.For(o.Unstructured), composition{name: o.GetName(), source: o.Source, labels: o.GetLabels(), input: step.Input}
	// -f and --composition can name the same file.
	others := slices.DeleteFunc(s.compositions[kind], func(c composition) bool { return c.name == added.name && reflect.DeepEqual(c.input, added.input) })
	s.compositions[kind] = append(others, added)
	return nil
}

// AllowAnyNodes changes settings that require Nodes with certain labels: files do not have the Nodes.
func (s *Cluster) AllowAnyNodes() {
	s.installation.allowAnyNodes()
	for _, ofKind := range s.compositions {
		for i := range ofKind {
			ofKind[i].allowAnyNodes()
		}
	}
}

func (c *composition) allowAnyNodes() {
	path := []string{"vald", "config", "operator", "node_pool", "require_match"}
	if required, _, _ := unstructured.NestedBool(c.input, path...); required {
		with, err := settings.Parse(c.input, preview.Offline())
		c.checksWrongNodes = err == nil && with.Vald.DeliverObjects
		unstructured.RemoveNestedField(c.input, path...)
	}
}

// WrongNodes names the settings of an object, and says whether they require Nodes in Crossplane's cluster, and deliver Vald to other clusters.
func (s *Cluster) WrongNodes(object manifest.Object) (settings string, wrong bool) {
	chosen, _ := s.CompositionOf(object)
	if _, replaces := chosen.input["vald"]; !replaces {
		chosen = s.installation
	}
	return chosen.String(), chosen.checksWrongNodes
}

// composedKind is the kind that a Composition for the object names: for a claim, XChroma.
func (s *Cluster) composedKind(object manifest.Object) schema.GroupVersionKind {
	if s.isClaim(object) {
		return cluster.XChroma()
	}
	return object.GroupVersionKind()
}

// choiceOf an object: the name or the labels of the Composition that it wants, and the field that says so.
func (s *Cluster) choiceOf(object manifest.Object) (name string, selector map[string]string, field string) {
	path := []string{"spec", "crossplane"}
	if s.composedKind(object) == cluster.XChroma() {
		path = path[:1]
	}
	fields := untyped.At[map[string]any](object.Unstructured, path...)
	name, _, _ = unstructured.NestedString(fields, "compositionRef", "name")
	selector, _, _ = unstructured.NestedStringMap(fields, "compositionSelector", "matchLabels")
	if name == "" && len(selector) > 0 {
		return name, selector, strings.Join(path, ".") + ".compositionSelector"
	}
	return name, selector, strings.Join(path, ".") + ".compositionRef"
}

// CompositionOf an object, by its compositionRef or compositionSelector. In doubt it is the last one, with a warning.
func (s *Cluster) CompositionOf(object manifest.Object) (composition, []manifest.Problem) {
	kind := s.composedKind(object)
	name, selector, field := s.choiceOf(object)
	all := s.compositions[kind]
	matching := slices.DeleteFunc(slices.Clone(all), func(c composition) bool {
		return name != "" && c.name != name || name == "" && !labels.SelectorFromSet(selector).Matches(c.labels)
	})
	warning := func(format string, args ...any) []manifest.Problem {
		return []manifest.Problem{{Field: field, Warning: true, Message: fmt.Sprintf(format, args...)}}
	}
	// Crossplane writes this name into each object that uses the Composition of our package.
	packaged := strings.ToLower(kind.Kind) + "s." + kind.Group
	switch {
	case len(matching) == 1 && name == "" && len(selector) == 0 && matching[0].name != packaged && s.named[matching[0].name]:
		// A Composition that other objects name is probably only for them.
		return composition{}, warning("Crossplane can choose %s or the Composition %s. The result uses the second. Name one here.", matching[0], packaged)
	case len(matching) == 1, len(matching) == 0 && (name == packaged || name == "" && len(selector) == 0):
		return last(matching), nil
	case len(matching) > 1:
		return last(matching), warning("%d Compositions match, so the result uses %s. Name one here, and give only one of that name.", len(matching), last(matching))
	}
	used := last(all)
	if len(all) == 0 {
		used = s.installation
	}
	return last(all), warning("the files do not have this Composition, so the result uses %s. Give it with --composition.", used)
}

func last(all []composition) composition {
	if len(all) == 0 {
		return composition{}
	}
	return all[len(all)-1]
}

func (c composition) String() string {
	switch {
	case c.source == "":
		return "the default settings"
	case c.name == "":
		return "the settings of " + c.source
	}
	return fmt.Sprintf("Composition %s of %s", c.name, c.source)
}

// Settings of the function for an object.
func (s *Cluster) Settings(object manifest.Object) (settings.Settings, error) {
	chosen, _ := s.CompositionOf(object)
	return settings.Parse(chosen.input, s.environment())
}
