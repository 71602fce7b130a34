package lint

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/apis/definition/validation"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render"
)

// maxObjectBytes is the largest request that etcd accepts by default.
const maxObjectBytes = 3 << 19

// refusedByAPIServer returns the problems that kubectl or the API server would have with an object.
func refusedByAPIServer(of subject) []manifest.Problem {
	problems := of.Problems()
	switch {
	case slices.ContainsFunc(problems, func(p manifest.Problem) bool { return !p.Warning && !p.Unknown }):
		// The schema cannot read the object.
	case of.Composite():
		more, err := problemsOfComposite(of.Object, of.cluster.Definition(of.Object))
		if err != nil {
			more = []manifest.Problem{{Message: "cannot check the object: " + err.Error()}}
		}
		return append(problems, more...)
	case len(problems) == 0:
		return problemsOfOther(of.Object)
	}
	return problems
}

func unclearComposition(of subject) []manifest.Problem {
	if !of.Composite() || of.cluster.IsReal {
		return nil
	}
	_, doubts := of.cluster.CompositionOf(of.Object)
	return doubts
}

// perKind computes a value once in a process for each kind, because that takes tens of milliseconds.
func perKind[T any](compute func(definition.Kind) (T, error)) map[definition.Kind]func() (T, error) {
	all := map[definition.Kind]func() (T, error){}
	for _, kind := range definition.Kinds() {
		all[kind] = sync.OnceValues(func() (T, error) { return compute(kind) })
	}
	return all
}

var validators, definitions = perKind(validation.New), perKind(definition.CustomResourceDefinition) //nolint:gochecknoglobals // They never change.

// problemsOfComposite by the API server's own code.
func problemsOfComposite(object manifest.Object, kind definition.Kind) ([]manifest.Problem, error) {
	if of := object.GroupVersionKind(); of.Version != chroma.Version && of.Group == chroma.Group {
		return []manifest.Problem{{Field: "apiVersion", Message: fmt.Sprintf("%s is not served: use %s", object.GetAPIVersion(), chroma.GroupVersion())}}, nil
	}
	text, err := object.MarshalJSON()
	if err != nil {
		return nil, err
	}
	if len(text) > maxObjectBytes {
		return []manifest.Problem{{Message: "the object is larger than 1.5 MiB, which etcd does not store: remove the largest values"}}, nil
	}
	validator, err := validators[kind]()
	if err != nil {
		return nil, err
	}
	unknown, err := validator.UnknownFields(object.Object)
	if err != nil {
		return nil, err
	}
	var out []manifest.Problem
	for _, field := range unknown {
		crd, err := definitions[kind]()
		if err != nil {
			return nil, err
		}
		problem := manifest.FieldsOf(crd.Spec.Versions[0].Schema.OpenAPIV3Schema).Unknown(field)
		if advice := ReplicasAdvice(field, isDistributed(object)); advice != "" && object.GroupVersionKind().Group == chroma.Group {
			problem.Message = "unknown field. " + advice
		}
		out = append(out, problem)
	}
	sent := render.AsNew(object.Unstructured)
	if object.GetKind() == chroma.KindXChroma {
		sent.SetNamespace("") // kubectl removes it from a cluster-scoped object.
	}
	for _, problem := range causes(validator.Validate(sent.Object, nil)) {
		if !named(problem) {
			problem.Field = ""
		}
		for _, place := range placesOf(problem, sent, validator) {
			out = append(out, manifest.Problem{Field: place, Message: messageOf(problem)})
		}
	}
	if len(out) > 0 || object.GroupVersionKind().Group != chroma.Group {
		return out, nil
	}
	return requestsAboveLimits(object), nil
}

// requestsAboveLimits are what the admission policy chroma-resources refuses. Call it only for a Chroma that its definition accepts.
func requestsAboveLimits(object manifest.Object) []manifest.Problem {
	parts := [][]string{{"spec"}, {"spec", "backup"}, {"spec", "gateway"}, {"spec", "storage", "source", "backup"}}
	for _, component := range slices.Sorted(maps.Keys(untyped.At[map[string]any](object.Unstructured, "spec", "distributed"))) {
		parts = append(parts, []string{"spec", "distributed", component})
	}
	var out []manifest.Problem
	for _, part := range parts {
		resources := as[chroma.Resources](untyped.At[map[string]any](object.Unstructured, append(part, "resources")...))
		for _, name := range slices.Sorted(maps.Keys(resources.Limits)) {
			if request, limit := resources.Requests[name], resources.Limits[name]; request.Cmp(limit) > 0 {
				out = append(out, manifest.Problem{
					Field:   fmt.Sprintf("%s.resources.requests[%s]", strings.Join(part, "."), name),
					Message: fmt.Sprintf("%s is above its limit %s: lower the request or raise the limit", &request, &limit),
				})
			}
		}
	}
	return out
}

var (
	metadataField = regexp.MustCompile(`^spec\..*\.(labels|annotations)$`)
	secretField   = regexp.MustCompile(`Secret(s\[\d+\])?$`)
)

// placesOf a problem: its field, or the keys in it. A rule about labels or annotations names no key, so each key is tried alone.
func placesOf(problem *field.Error, object *unstructured.Unstructured, validator *validation.Validator) []string {
	if problem.Type != field.ErrorTypeInvalid || !metadataField.MatchString(problem.Field) {
		return []string{problem.Field}
	}
	path, trial := strings.Split(problem.Field, "."), object.DeepCopy().Object
	all, _, _ := unstructured.NestedMap(trial, path...)
	var out []string
	for _, key := range slices.Sorted(maps.Keys(all)) {
		_ = unstructured.SetNestedMap(trial, map[string]any{key: all[key]}, path...) // The path exists.
		if slices.ContainsFunc(validator.Validate(trial, nil), func(e *field.Error) bool { return e.Field == problem.Field && e.Detail == problem.Detail }) {
			out = append(out, fmt.Sprintf("%s[%s]", problem.Field, key))
		}
	}
	if len(out) == 0 {
		return []string{problem.Field}
	}
	return out
}

// causes of a refusal. The API server also reports what follows from a cause: several errors about the type of one field, and
// errors without a field. A regular expression is left out if another error explains the field.
func causes(all field.ErrorList) field.ErrorList {
	var out field.ErrorList
	dotted := strings.NewReplacer("[", ".", "]", "").Replace // Only the rules write the key of a map in brackets.
	for _, problem := range all {
		if isPattern(problem) && slices.ContainsFunc(all, func(other *field.Error) bool {
			return dotted(other.Field) == dotted(problem.Field) && !isPattern(other)
		}) {
			continue
		}
		if named(problem) && !slices.ContainsFunc(out, func(known *field.Error) bool {
			return known.Field == problem.Field && known.Type == problem.Type && known.Type == field.ErrorTypeTypeInvalid
		}) {
			out = append(out, problem)
		}
	}
	if len(out) == 0 {
		return all
	}
	return out
}

// isPattern tells whether an error only shows a regular expression.
func isPattern(problem *field.Error) bool {
	return strings.Contains(problem.Detail, " should match '") || strings.Contains(problem.Detail, "regex used for validation")
}

// messageOf a problem in the API server's words. It repeats the field and the value in errors about types.
func messageOf(problem *field.Error) string {
	if problem.Type != field.ErrorTypeTypeInvalid {
		shown := *problem
		if value, isText := problem.BadValue.(string); isText {
			shown.BadValue = manifest.MaskValue(value)
		}
		if isPattern(problem) && strings.Contains(problem.Detail, "[KMGTPE]i") {
			shown.Detail = "must be a quantity, like 500m or 2Gi"
		}
		return shown.ErrorBody()
	}
	text := strings.TrimPrefix(problem.Detail, problem.Field+" in body ")
	switch {
	case strings.Contains(text, "string: "):
		text += ". Put the value in quotes."
	case strings.Contains(text, "object: ") && secretField.MatchString(problem.Field):
		text += ". Name the Secret like this: {name: NAME}"
	}
	return text
}

// named problem: one with a field. A nil path prints as <nil>.
func named(problem *field.Error) bool { return problem.Field != (*field.Path)(nil).String() }
