package render

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/apis/definition/validation"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/settings"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/cluster"
	"github.com/function-chroma/function-chroma/plugin/exit"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/pipeline"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/plugin/simulator"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

const (
	annotationRole  = "crossplane.io/composition-resource-name"
	kindComposition = "Composition"
)

// Files with composites, for render and lint.
type Files struct {
	Stdin io.Reader
	// Namespace of objects that name none.
	Namespace string

	composites, compositions []string
	// required and observed are only for render.
	required, observed []string
	recursive, claims  bool
}

// AddFlags to a command.
func (f *Files) AddFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringSliceVarP(&f.composites, "filename", "f", nil, "files and folders with Chromas and ValdOperatorReleases; - reads standard input")
	_ = command.MarkFlagRequired("filename")
	flags.BoolVarP(&f.recursive, "recursive", "R", false, "read subfolders too")
	flags.StringSliceVar(&f.compositions, "composition", nil, "files with Compositions that have settings for the function")
	flags.BoolVar(&f.claims, "claims", false, "treat a Chroma as the claim of an XChroma")
}

// scene is the cluster that the files describe.
type scene struct {
	// objects of -f and --required, in the order of the files. The composites are among them.
	objects, composites []manifest.Object
	// observed are the composed objects of the only composite.
	observed []manifest.Object
	// others are the objects beside the composites, and byNamespace the same for a simulation that needs them all.
	others      preview.Pool
	byNamespace map[string][]manifest.Object
	// running are the namespaces in which the files have composed objects.
	running map[string]bool
	// inputs of the composition step by kind of composite.
	inputs map[schema.GroupVersionKind]map[string]any
	claims bool
	// warnings about the files and the Compositions.
	warnings []v1.Finding

	validators map[definition.Kind]*validation.Validator
	defaults   definition.Defaults
}

// scene of the files. Objects beside the composites are part of the cluster.
func (f *Files) scene() (*scene, error) {
	s := &scene{
		claims: f.claims, others: preview.Pool{}, byNamespace: map[string][]manifest.Object{}, running: map[string]bool{},
		inputs: map[schema.GroupVersionKind]map[string]any{}, validators: map[definition.Kind]*validation.Validator{},
	}
	var given, compositions, required []manifest.Object
	var errs [5]error
	given, errs[0] = s.read(f, f.composites)
	compositions, errs[1] = s.read(f, f.compositions)
	required, errs[2] = s.read(f, f.required)
	s.observed, errs[3] = s.read(f, f.observed)
	s.defaults, errs[4] = definition.NewDefaults()
	if err := errors.Join(errs[:]...); err != nil {
		return nil, err
	}
	for _, o := range compositions {
		if err := s.addSettings(o); err != nil {
			return nil, err
		}
	}
	s.objects = slices.Concat(given, required)
	for i, o := range s.objects {
		o.Complete(namespaceFor(o, cmp.Or(f.Namespace, simulator.Namespace)))
		if i < len(given) && o.Composite() {
			s.claims = s.claims || o.GetKind() == chroma.KindXChroma || o.GetKind() == chroma.Kind && hasFieldsOfClaims(o.Unstructured)
			s.composites = append(s.composites, o)
			continue
		}
		// A repository can have Compositions of other functions.
		if err := s.addSettings(o); err != nil && !errors.Is(err, pipeline.ErrNoStep) {
			return nil, err
		}
		composed := o.GetAnnotations()[annotationRole] != ""
		if composed && o.GetUID() != "" && store.At[any](o.Unstructured, "metadata", "managedFields") == nil {
			continue // kubectl get has left out which fields the function applied. The simulation composes the object again.
		}
		s.others.Add(o.Unstructured)
		s.running[o.GetNamespace()] = s.running[o.GetNamespace()] || composed
		s.byNamespace[o.GetNamespace()] = append(s.byNamespace[o.GetNamespace()], o)
	}
	// An object with a problem can be a mistyped Chroma.
	if len(s.composites) == 0 && !slices.ContainsFunc(given, func(o manifest.Object) bool { return hasErrors(findingsOf(o, o.Problems())) }) {
		return nil, exit.Errorf(exit.Usage, "the files contain no %s and no %s", chroma.Kind, vald.Kind)
	}
	return s, nil
}

func (s *scene) read(f *Files, names []string) ([]manifest.Object, error) {
	if len(names) == 0 {
		return nil, nil
	}
	content, err := manifest.ReadContent(f.Stdin, f.recursive, names...)
	for _, key := range content.Repeated {
		s.warnings = append(s.warnings, v1.Finding{Source: key.Source, Field: key.Key, Level: v1.LevelWarning, Message: fmt.Sprintf(
			"line %d repeats this key of line %d, and only the last value counts. Remove one key, or put a line with --- between two objects.", key.Line, key.First)})
	}
	return content.Objects, err
}

// addSettings of a Composition. Other kinds have none.
func (s *scene) addSettings(o manifest.Object) error {
	if o.GetKind() != kindComposition {
		return nil
	}
	step, err := pipeline.Find(o.Unstructured)
	if err != nil {
		return fmt.Errorf("%s: %w", o.Source, err)
	}
	if _, err := settings.Parse(step.Input, preview.Offline()); err != nil {
		return fmt.Errorf("%s: Composition %s, step %s: %w", o.Source, o.GetName(), step.Name, err)
	}
	if step.Input["claims"] != nil {
		s.warnings = append(s.warnings, findingsOf(o, []manifest.Problem{{Field: "input.claims", Warning: true, Message: "claims is the old name of pvcs. Rename the field."}})...)
	}
	s.inputs[pipeline.For(o.Unstructured)] = step.Input
	return nil
}

// namespaceFor an object that names none. It is empty for the cluster-scoped kinds that matter to a simulation.
func namespaceFor(o manifest.Object, namespace string) string {
	if strings.HasPrefix(o.GetKind(), "Cluster") || slices.Contains([]string{
		chroma.KindXChroma, kindComposition, "Namespace", "Node", "StorageClass", "PriorityClass", "PersistentVolume", "CustomResourceDefinition", "FunctionRevision",
	}, o.GetKind()) {
		return ""
	}
	return namespace
}

// hasFieldsOfClaims: a claim has Crossplane's fields in spec, a namespaced composite in spec.crossplane.
func hasFieldsOfClaims(object *unstructured.Unstructured) bool {
	spec, _ := object.Object["spec"].(map[string]any)
	return slices.ContainsFunc([]string{"compositionRef", "compositionSelector", "compositionRevisionRef", "compositionRevisionSelector",
		"compositionUpdatePolicy", "compositeDeletePolicy", "resourceRef", "writeConnectionSecretToRef"}, func(field string) bool { return spec[field] != nil })
}

func (s *scene) isClaim(object manifest.Object) bool {
	return s.claims && object.GetKind() == chroma.Kind
}

// definition of an object.
func (s *scene) definition(object manifest.Object) definition.Kind {
	switch {
	case object.GetKind() == vald.Kind:
		return definition.KindValdOperatorRelease
	case object.GetKind() == chroma.KindXChroma:
		return definition.KindXChroma
	case s.claims:
		return definition.KindChromaClaim
	}
	return definition.KindChroma
}

// settings of the function for an object: for a claim, those of its XChroma.
func (s *scene) settings(object manifest.Object) (settings.Settings, error) {
	kind := object.GroupVersionKind()
	if s.isClaim(object) {
		kind = cluster.XChroma()
	}
	return settings.Parse(s.inputs[kind], preview.Offline())
}
