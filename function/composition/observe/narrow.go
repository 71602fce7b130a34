package observe

import (
	"bytes"
	"fmt"
	"strings"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/runtime/schema"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// A Narrower removes unused fields from an encoded request. A decoded field needs ten times the memory. When 300 Chromas of
// a namespace ask for its Pods at once, that is 1.3 GB instead of 0.3 GB.
type Narrower struct{ request change }

// NewNarrower keeps, of the answers to some questions, only the fields in reconcile.FieldsOfAnswers.
//
// Of other objects it removes the fields in managedFields, and the spec of the manifest in the status of an Object, unless
// a decider reads them. They are half of a request.
func NewNarrower() Narrower { return narrowerOf(reconcile.FieldsOfAnswers()) }

func narrowerOf(reads map[string][]string) Narrower {
	resource := unlessReadWhole(pathsOf(whole, none,
		"metadata.managedFields.fieldsV1", "status.atProvider.manifest.metadata.managedFields", "status.atProvider.manifest.spec"))
	others, answers := answerOf(resource), make(map[string]change, len(reads))
	for question, paths := range reads {
		answers[question] = answerOf(each{fieldResource: pathsOf(none, whole, paths...)}.of)
	}
	answer := func(out, entry []byte) []byte {
		question, _ := sole(entry, fieldKey)
		if dot := bytes.IndexByte(question, '.'); dot >= 0 {
			question = question[:dot+1]
		}
		if narrowed, is := answers[string(question)]; is {
			return narrowed(out, entry)
		}
		return others(out, entry)
	}
	observed := each{fieldComposite: resource, fieldResources: each{fieldValue: resource}.of}
	return Narrower{each{fieldObserved: observed.of, fieldRequiredResources: answer}.of}
}

// Append the narrowed request to out. What cannot be decoded is not changed. The result is never longer than the request.
func (n Narrower) Append(out, request []byte) []byte { return n.request(out, request) }

// Resource returns what Append leaves of one answer to a question, or of an observed object if the question is empty.
// The simulator and the tests of the deciders call it, so that they see no field that the shipped function lacks.
func (n Narrower) Resource(question string, whole *fnv1.Resource) (*fnv1.Resource, error) {
	request := &fnv1.RunFunctionRequest{Observed: &fnv1.State{Composite: whole}}
	if question != "" {
		request = &fnv1.RunFunctionRequest{RequiredResources: map[string]*fnv1.Resources{question: {Items: []*fnv1.Resource{whole}}}}
	}
	sent, err := proto.Marshal(request)
	if err != nil {
		return nil, fmt.Errorf("cannot encode an object: %w", err)
	}
	if err := proto.Unmarshal(n.Append(make([]byte, 0, len(sent)), sent), request); err != nil {
		return nil, fmt.Errorf("cannot decode what is left of an object: %w", err)
	}
	if question != "" {
		return request.GetRequiredResources()[question].GetItems()[0], nil
	}
	return request.GetObserved().GetComposite(), nil
}

// answerOf a question: each Resource that was found.
func answerOf(resource change) change { return each{fieldValue: each{fieldItems: resource}.of}.of }

// unlessReadWhole changes the object of a Resource, unless a decider reads all of it.
func unlessReadWhole(object change) change {
	changed := each{fieldResource: object}
	return func(out, resource []byte) []byte {
		content, is := sole(resource, fieldResource)
		if !is || isReadWhole(content) {
			return whole(out, resource)
		}
		return changed.of(out, resource)
	}
}

// isReadWhole says whether a decider reads the managedFields of an object, or the spec of what an Object only observes.
func isReadWhole(object []byte) bool {
	kind := text(object, "kind")
	if kind == valdv1.KindValdRelease || previous.Reads(schema.FromAPIVersionAndKind(text(object, "apiVersion"), kind)) {
		return true
	}
	for _, field := range []string{"spec", "forProvider", "manifest"} {
		object = member(object, field, fieldStructValue)
	}
	looksUpVald := text(object, "kind") == valdv1.KindValdRelease && member(object, "spec", fieldStructValue) == nil
	return looksUpVald || text(object, "apiVersion") == "apps/v1"
}

// escapedDot stands for the dot of a key while a path is split.
const escapedDot = "\x00"

// pathsOf changes the fields of a Struct: those at the end of a path by one change, those beside the paths by another. In a
// list, a path applies to each item.
func pathsOf(others, end change, paths ...string) change {
	below := map[string][]string{}
	for _, path := range paths {
		name, rest, _ := strings.Cut(strings.ReplaceAll(path, `\.`, escapedDot), ".")
		name = strings.ReplaceAll(name, escapedDot, ".")
		below[name] = append(below[name], rest)
	}
	fields := make(map[string]change, len(below))
	for name, rest := range below {
		fields[name] = end
		if rest[0] != "" {
			fields[name] = each{fieldValue: inside(pathsOf(others, end, rest...))}.of
		}
	}
	return each{fieldFields: func(out, entry []byte) []byte {
		name, known := sole(entry, fieldKey)
		if !known {
			return whole(out, entry)
		}
		if change, is := fields[string(name)]; is {
			return change(out, entry)
		}
		return others(out, entry)
	}}.of
}

// inside a Value: of the Struct in it, or of each in its list.
func inside(object change) change {
	return each{fieldStructValue: object, fieldListValue: each{fieldValues: each{fieldStructValue: object}.of}.of}.of
}

// text of a field of a Struct.
func text(object []byte, field string) string { return string(member(object, field, fieldStringValue)) }

// member returns the value of a field of a Struct, if it has this type. As in any map, the last field of a name counts.
func member(object []byte, field string, of protowire.Number) (content []byte) {
	for entry := range values(object, fieldFields) {
		if name, _ := sole(entry, fieldKey); string(name) == field {
			value, _ := sole(entry, fieldValue)
			content, _ = sole(value, of)
		}
	}
	return content
}
