package manifest

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/objectmeta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A Problem of a field.
type Problem struct {
	Field, Message string
	// Reason that the function would report. Empty: the check that has found the problem gives it its own.
	Reason finding.Reason
	// Warning: the API server can accept the object.
	Warning bool
	// Unknown: the field does not exist, and the rest of the object can be read.
	Unknown bool
}

// HasErrors says whether one of the problems is no warning.
func HasErrors(problems []Problem) bool {
	return slices.ContainsFunc(problems, func(p Problem) bool { return !p.Warning })
}

// Problems of an object that need no schema of its kind: in its metadata, and in the spelling of our kinds.
func (o Object) Problems() []Problem { return append(o.mistyped(), o.invalidMetadata()...) }

// Complete an object as kubectl create and the API server do: with a namespace and a generated name. Fields of another type
// are unchanged.
func (o Object) Complete(namespace string) {
	metadata, _ := o.Object["metadata"].(map[string]any)
	unset := func(field string) bool { return metadata != nil && (metadata[field] == nil || metadata[field] == "") }
	if unset("namespace") && namespace != "" {
		o.SetNamespace(namespace)
	}
	if unset("name") && o.GetGenerateName() != "" {
		o.SetName(o.generatedName())
	}
}

// HasGeneratedName says whether Complete has given the object its name.
func (o Object) HasGeneratedName() bool { return o.GetName() == o.generatedName() }

func (o Object) generatedName() string { return fmt.Sprintf("%.58sxxxxx", o.GetGenerateName()) }

func (o Object) invalidMetadata() []Problem {
	metadata, isMap := o.Object["metadata"].(map[string]any)
	if !isMap && o.Object["metadata"] != nil {
		return []Problem{{Field: "metadata", Message: "must be a map with the field name"}}
	}
	var out []Problem
	needString := func(field string, value any) {
		switch value.(type) {
		case nil, string:
		case map[string]any, []any:
			out = append(out, Problem{Field: field, Message: "must be a string, not a map or a list. Put the value in quotes."})
		case bool:
			out = append(out, Problem{Field: field, Message: "must be a string, but YAML reads the value as a boolean. Put the value in quotes."})
		default:
			out = append(out, Problem{Field: field, Message: "must be a string, but YAML reads the value as a number. Put the value in quotes."})
		}
	}
	for _, field := range []string{"name", "generateName", "namespace"} {
		needString("metadata."+field, metadata[field])
	}
	for _, field := range []string{"labels", "annotations"} {
		values, isMap := metadata[field].(map[string]any)
		if !isMap && metadata[field] != nil {
			out = append(out, Problem{Field: "metadata." + field, Message: "must be a map, like {key: value}"})
		}
		for _, key := range slices.Sorted(maps.Keys(values)) {
			needString(fmt.Sprintf("metadata.%s[%s]", field, key), values[key])
		}
	}
	if len(out) > 0 {
		return out
	}
	_, _, unknown, err := objectmeta.GetObjectMetaWithOptions(o.Object, objectmeta.ObjectMetaOptions{ReturnUnknownFieldPaths: true})
	if err != nil {
		out = append(out, Problem{Field: "metadata", Message: err.Error()})
	}
	for _, field := range unknown {
		out = append(out, metadataFields().Unknown(field))
	}
	switch {
	case o.GetName() != "", o.GetGenerateName() != "":
	case strings.HasSuffix(o.GetKind(), "List") && metadata == nil, o.GetKind() == "List":
		out = append(out, Problem{Field: "items", Message: "a List has its objects in this field: set it, or correct its spelling"})
	default:
		out = append(out, Problem{Field: "metadata.name", Message: "the object has no name: set this field"})
	}
	return out
}

// Composite says whether the function composes objects of this kind.
func (o Object) Composite() bool {
	return slices.ContainsFunc(composites(), func(kind schema.GroupVersionKind) bool { return kind.GroupKind() == o.GroupVersionKind().GroupKind() })
}

func composites() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{chroma.GroupVersionKind(), chroma.GroupVersion().WithKind(chroma.KindXChroma), vald.GroupVersionKind()}
}

// mistyped finds an object that is probably meant as one of our kinds. It would otherwise pass as the object of another project.
func (o Object) mistyped() []Problem {
	if o.Composite() {
		return nil
	}
	// typos is the largest distance of a mistyped name, as of .com from .org.
	const typos = 3
	group, version, _ := strings.Cut(o.GetAPIVersion(), "/")
	for _, ours := range composites() {
		kindDistance := distance(strings.ToLower(o.GetKind()), strings.ToLower(ours.Kind))
		if ours.Kind == chroma.Kind && strings.EqualFold(o.GetKind(), chroma.KindXChroma) {
			continue
		}
		use := fmt.Sprintf("Use apiVersion %s and kind %s.", ours.GroupVersion(), ours.Kind)
		switch {
		case group == ours.Group && version != "" && (kindDistance <= typos || group == chroma.Group):
			return []Problem{{Field: "kind", Message: fmt.Sprintf("%s has no kind %s. %s", group, o.GetKind(), use)}}
		case kindDistance <= typos && distance(strings.ToLower(group), ours.Group) <= typos, kindDistance == 0 && version == "":
			return []Problem{{Field: "apiVersion", Message: fmt.Sprintf("%s has no kind %s. %s", o.GetAPIVersion(), o.GetKind(), use)}}
		case kindDistance == 0:
			return []Problem{
				{Field: "apiVersion", Warning: true, Message: fmt.Sprintf("%s is not the API of this function, so the object is not checked. %s", o.GetAPIVersion(), use)},
			}
		}
	}
	return nil
}

// distance is the number of bytes to insert, delete or replace that turn one text into another.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			replaced := diagonal
			if a[i] != b[j] {
				replaced++
			}
			diagonal, row[j+1] = row[j+1], min(replaced, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
