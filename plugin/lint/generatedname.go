package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render"
)

const generatedNameRisk = "backups belong to a name, and this %s gets another name each time that it is created. " +
	"After a disaster, it would start empty. %s If it exists already, use its current name."

// generatedName warns of a composite with backups whose name the API server or Crossplane generates.
func generatedName(of subject) []manifest.Problem {
	prefix := of.GetGenerateName()
	// The output of crossplane render can have the name that Crossplane has derived from the UID of the parent.
	isDerived := of.GetAnnotations()[render.AnnotationRole] != "" && strings.HasPrefix(of.GetName(), prefix)
	if prefix == "" || !isDerived && !of.HasGeneratedName() || !namesBackups(of.Object) ||
		untyped.At[any](of.Unstructured, "spec", "backup") == nil {
		return nil
	}
	message := fmt.Sprintf(generatedNameRisk, of.GetKind(), "Set metadata.name instead.")
	return []manifest.Problem{{Field: "metadata.generateName", Warning: true, Message: message}}
}

// namesBackups says whether backups get the name of such an object. Those of an XChroma get the name of its claim.
func namesBackups(object manifest.Object) bool {
	return object.Composite() && object.GetKind() != chroma.KindXChroma
}

// templates are the Input of function-patch-and-transform. Other functions have programs, which lint cannot run.
type templates struct {
	Resources []template `json:"resources"`
	PatchSets []template `json:"patchSets"`
}

type template struct {
	Name    string          `json:"name"`
	Base    map[string]any  `json:"base"`
	Patches []templatePatch `json:"patches"`
}

type templatePatch struct {
	Type          string `json:"type"`
	FromFieldPath string `json:"fromFieldPath"`
	ToFieldPath   string `json:"toFieldPath"`
	PatchSetName  string `json:"patchSetName"`
}

// generatedNamesIn warns of each composite with backups that a Composition composes without a name.
func generatedNamesIn(of subject) (problems []manifest.Problem) {
	if of.GetKind() != render.KindComposition {
		return nil
	}
	for i, step := range slices.Collect(untyped.Items(of.Unstructured, "spec", "pipeline")) {
		var all templates
		input, _ := step["input"].(map[string]any)
		if runtime.DefaultUnstructuredConverter.FromUnstructured(input, &all) != nil {
			continue // It is the Input of another function.
		}
		for j, one := range all.Resources {
			base := manifest.Object{Unstructured: &unstructured.Unstructured{Object: one.Base}}
			if namesBackups(base) && all.sets(one, "spec.backup") && !all.sets(one, "metadata.name") {
				problems = append(problems, manifest.Problem{
					Field: fmt.Sprintf("spec.pipeline[%d].input.resources[%d].base", i, j), Warning: true,
					Message: fmt.Sprintf(generatedNameRisk, base.GetKind(), "Set metadata.name in the base, or with a patch."),
				})
			}
		}
	}
	return problems
}

// sets says whether the base or a patch of a resource sets a field, or a part of that field.
func (t templates) sets(resource template, field string) bool {
	patches := slices.Clone(resource.Patches)
	for _, set := range t.PatchSets {
		if slices.ContainsFunc(resource.Patches, func(p templatePatch) bool { return p.PatchSetName == set.Name }) {
			patches = append(patches, set.Patches...)
		}
	}
	value, _, _ := unstructured.NestedFieldNoCopy(resource.Base, strings.Split(field, ".")...)
	return value != nil && value != "" || slices.ContainsFunc(patches, func(p templatePatch) bool {
		readsResource := strings.HasPrefix(p.Type, "To") || strings.HasPrefix(p.Type, "CombineTo")
		return !readsResource && strings.HasPrefix(cmp.Or(p.ToFieldPath, p.FromFieldPath)+".", field+".")
	})
}
