package manifest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// decode the YAML documents or JSON objects of a file, and the items of Lists. These are the steps of kubectl, with its
// libraries. Its package resource, which combines them, would add kustomize to the plugin, and names no field in its errors.
func decode(source string, from io.Reader) (Content, error) {
	text, err := textOf(from)
	if err != nil {
		return Content{}, err
	}
	outline, err := outlineOf(source, text)
	if err != nil {
		return Content{}, err
	}
	out := Content{Repeated: outline.repeated, Skipped: afterDocumentEnds(source, text)}
	file := &locator{text: text}
	documents := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096)
	for number := 0; ; {
		var document runtime.RawExtension
		switch err := documents.Decode(&document); {
		case errors.Is(err, io.EOF) && number < outline.documents:
			return Content{}, fmt.Errorf("kubectl would read only %d of %d documents: end each line with LF or CR LF", number, outline.documents)
		case errors.Is(err, io.EOF):
			return out, nil
		case errors.Is(err, io.ErrUnexpectedEOF):
			return Content{}, lineError{line: 1 + newlines(bytes.TrimRight(text, " \r\n")), error: fmt.Errorf(
				"the file ends inside document %d: check that the file is complete, and that all brackets and quotes are closed", number+1)}
		case err != nil:
			return Content{}, outline.explain(text, err)
		case len(document.Raw) == 0 || string(document.Raw) == "null":
			continue
		}
		number++
		objects, err := objectsOf(document.Raw, Object{Source: source, file: file, document: number})
		if err != nil {
			err = fmt.Errorf("document %d: %w", number, err)
			if isForeign(source, text) {
				err = foreignError{err}
			}
			return Content{}, err
		}
		out.Objects = append(out.Objects, objects...)
	}
}

// afterDocumentEnds finds text between a line with ... and the next line with ---.
func afterDocumentEnds(source string, text []byte) []Note {
	var out []Note
	number, end := 0, 0
	for line := range bytes.Lines(text) {
		number++
		switch words := bytes.TrimSpace(line); {
		case bytes.HasPrefix(line, []byte("---")):
			end = 0
		case bytes.HasPrefix(line, []byte("...")) && (len(words) == 3 || line[3] == ' ' || line[3] == '\t'):
			end = number
		case end > 0 && len(words) > 0 && words[0] != '#' && words[0] != '%':
			out = append(out, Note{
				Source: source, Line: number, Message: fmt.Sprintf("kubectl ignores the text after the ... in line %d. To start another object, use a line with ---.", end),
			})
			end = 0
		}
	}
	return out
}

// textOf a file in UTF-8. A byte order mark says that the file has UTF-16.
func textOf(from io.Reader) ([]byte, error) {
	raw, err := io.ReadAll(io.LimitReader(from, maxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("cannot read the file: %w", err)
	}
	if len(raw) > maxBytes {
		return nil, errTooLarge
	}
	text, _, err := transform.Bytes(unicode.BOMOverride(unicode.UTF8.NewDecoder()), raw)
	if err != nil || bytes.IndexByte(text, 0) >= 0 {
		return nil, errors.New("the file is not text in UTF-8, or in UTF-16 with a byte order mark: save it as UTF-8")
	}
	return text, nil
}

// objectsOf a document in JSON. Errors do not quote the document: it can be a Secret.
func objectsOf(document []byte, place Object) ([]Object, error) {
	var content any
	if err := utiljson.Unmarshal(document, &content); err != nil {
		return nil, withoutValues(nil, err)
	}
	if deeperThan(content, maxLevels) {
		return nil, errTooDeep
	}
	file := filepath.Base(place.Source)
	// Kustomize knows its file by the name, and needs neither field.
	if fields, isMap := content.(map[string]any); isMap && fields["apiVersion"] == nil && (file == "kustomization.yaml" || file == "kustomization.yml") {
		fields["apiVersion"], fields["kind"] = GroupKustomize+"/v1beta1", "Kustomization"
	}
	return flatten(content, &unstructured.Unstructured{}, place)
}

// flatten an object or a List. The items of a list of one kind need not repeat the kind.
func flatten(content any, ofList *unstructured.Unstructured, place Object) ([]Object, error) {
	refuse := func(field string, err error) error { return lineError{error: err, line: place.Line(field)} }
	fields, ok := content.(map[string]any)
	if !ok {
		return nil, refuse("", errors.New("this is not an object with apiVersion and kind: put a line with --- between objects, or use a List"))
	}
	object := &unstructured.Unstructured{Object: fields}
	if fields["kind"] == nil && fields["apiVersion"] == nil {
		object.SetAPIVersion(ofList.GetAPIVersion())
		object.SetKind(strings.TrimSuffix(ofList.GetKind(), "List"))
	}
	if object.GetKind() == "" || object.GetAPIVersion() == "" {
		return nil, refuse("",
			fmt.Errorf("%s needs apiVersion and kind: set both, or remove the file if it is not for Kubernetes", cmp.Or(object.GetKind(), "the object")))
	}
	items, isList := fields["items"]
	if !isList {
		place.Unstructured = object
		return []Object{place}, nil
	}
	list, ok := items.([]any)
	if !ok && items != nil {
		return nil, refuse("items", fmt.Errorf("items of %s must be a list", object.GetKind()))
	}
	var out []Object
	for i, item := range list {
		inList := place
		inList.item += fmt.Sprintf(".items[%d]", i)
		objects, err := flatten(item, object, inList)
		if err != nil {
			return nil, fmt.Errorf("items[%d]: %w", i, err)
		}
		out = append(out, objects...)
	}
	return out, nil
}
