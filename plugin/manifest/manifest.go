// Package manifest reads Kubernetes objects from files, folders and standard input, like kubectl.
package manifest

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/plugin/exit"
)

// standardInput is its file name.
const standardInput = "-"

// An Object and its file.
type Object struct {
	*unstructured.Unstructured
	Source string
}

// Title is the kind, the namespace and the name as the file has them, also if they are not strings.
func (o Object) Title() string {
	metadata, _ := o.Object["metadata"].(map[string]any)
	text := func(field string) string {
		switch value := metadata[field].(type) {
		case string, bool, int64, float64:
			return fmt.Sprint(value)
		}
		return ""
	}
	name := text("name")
	if name == "" {
		name = text("generateName")
	}
	if namespace := text("namespace"); namespace != "" || o.Composite() {
		name = namespace + "/" + name
	}
	return strings.TrimSpace(o.GetKind() + " " + name)
}

// String names the object for messages.
func (o Object) String() string { return o.Source + ": " + o.Title() }

// Content of files.
type Content struct {
	Objects []Object
	// Repeated keys. kubectl accepts them, and uses the last value.
	Repeated []RepeatedKey
}

// Read all objects, and report all errors. The name "-" means standard input. A folder counts with its YAML and JSON files.
func Read(stdin io.Reader, recursive bool, names ...string) ([]Object, error) {
	content, err := ReadContent(stdin, recursive, names...)
	return content.Objects, err
}

// ReadContent is Read for commands that also warn.
func ReadContent(stdin io.Reader, recursive bool, names ...string) (Content, error) {
	var out Content
	var failed []error
	read := func(source string, from io.Reader) {
		content, err := decode(source, from)
		if err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", source, err))
		}
		out.Objects, out.Repeated = append(out.Objects, content.Objects...), append(out.Repeated, content.Repeated...)
	}
	for _, name := range names {
		switch {
		case name == standardInput:
			read("standard input", stdin)
		case strings.HasPrefix(name, "http://"), strings.HasPrefix(name, "https://"):
			return Content{}, fmt.Errorf("cannot read %s: download the file first", name)
		default:
			err := visit(name, recursive, read)
			failed = append(failed, err)
		}
	}
	if err := errors.Join(failed...); err != nil {
		return Content{}, fmt.Errorf("cannot read the objects: %w", err)
	}
	if len(out.Objects) == 0 {
		return Content{}, errors.New("the files contain no objects")
	}
	return out, nil
}

// visit a file, or the YAML and JSON files of a folder.
func visit(name string, recursive bool, read func(source string, from io.Reader)) error {
	if info, err := os.Stat(name); err == nil && info.IsDir() {
		name = filepath.Clean(name) + string(filepath.Separator) // WalkDir follows a link to a folder only in this form.
	}
	return filepath.WalkDir(name, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case path != name && entry.IsDir() && !recursive:
			return filepath.SkipDir
		case entry.IsDir(), path != name && !slices.Contains([]string{".json", ".yaml", ".yml"}, filepath.Ext(path)):
			return nil
		}
		file, err := os.Open(path) //nolint:gosec // The user names the file.
		if err != nil {
			return err
		}
		defer file.Close()
		read(path, file)
		return nil
	})
}

// Chromas in files. One without a namespace gets the given one. Files with an object that kubectl would refuse are refused.
func Chromas(stdin io.Reader, namespace string, names ...string) ([]*unstructured.Unstructured, error) {
	objects, err := Read(stdin, false, names...)
	if err != nil {
		return nil, err
	}
	var out []*unstructured.Unstructured
	var refused []error
	for _, object := range objects {
		for _, problem := range object.Problems() {
			if !problem.Warning {
				refused = append(refused, fmt.Errorf("%s: %s: %s", object, problem.Field, problem.Message))
			}
		}
		if object.GroupVersionKind().GroupKind() != chroma.GroupVersionKind().GroupKind() {
			continue
		}
		object.Complete(namespace)
		out = append(out, object.Unstructured)
	}
	switch {
	case len(refused) > 0:
		return nil, exit.With(exit.Refused, errors.Join(refused...))
	case len(out) == 0:
		return nil, exit.Errorf(exit.Usage, "the files contain no %s", chroma.Kind)
	}
	return out, nil
}
