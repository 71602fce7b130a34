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
	"github.com/function-chroma/function-chroma/internal/exit"
)

// standardInput is its file name.
const standardInput = "-"

// GroupKustomize has the kinds that only Kustomize reads.
const GroupKustomize = "kustomize.config.k8s.io"

// An Object and its file.
type Object struct {
	*unstructured.Unstructured

	Source string

	file *locator
	// document is the number of the object's document, and item its path in a List, like .items[2].
	document int
	item     string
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
	// Skipped is what kubectl silently leaves out.
	Skipped []Note
	// Unreadable files. The content has none of their objects.
	Unreadable []Note
	// Foreign files of a folder are plainly for other programs. Only ReadContent accepts them.
	Foreign []string

	acceptsForeign bool
}

// A Note about a file.
type Note struct {
	Source, Message string
	// Line is 0 for the whole file.
	Line int
}

// Err names the files that cannot be read, or says that there are no objects.
func (c Content) Err() error {
	var failed []error
	for _, file := range c.Unreadable {
		failed = append(failed, fmt.Errorf("%s: %s", Position(file.Source, file.Line), file.Message))
	}
	switch {
	case len(failed) > 0:
		return fmt.Errorf("cannot read the objects: %w", errors.Join(failed...))
	case len(c.Objects) == 0:
		return errors.New("the files contain no objects")
	}
	return nil
}

// Read all objects, and report all errors. The name "-" means standard input. A folder counts with its YAML and JSON files.
func Read(stdin io.Reader, recursive bool, names ...string) ([]Object, error) {
	var content Content
	if err := content.read(stdin, recursive, names); err != nil {
		return nil, err
	}
	return content.Objects, nil
}

// ReadContent is Read for commands that also warn. After an error, the content has the objects of the other files.
func ReadContent(stdin io.Reader, recursive bool, names ...string) (Content, error) {
	out := Content{acceptsForeign: true}
	err := out.read(stdin, recursive, names)
	return out, err
}

func (c *Content) read(stdin io.Reader, recursive bool, names []string) error {
	for _, name := range names {
		switch {
		case name == standardInput:
			c.add("standard input", stdin, false)
		case strings.HasPrefix(name, "http://"), strings.HasPrefix(name, "https://"):
			c.fail(MaskCredentials(name), errors.New("download the file first"))
		default:
			c.visit(name, recursive)
		}
	}
	return c.Err()
}

// add a file. A file that the user names is meant as a manifest, but a folder can have other files.
func (c *Content) add(source string, from io.Reader, inFolder bool) {
	file, err := decode(source, from)
	switch _, foreign := errors.AsType[foreignError](err); {
	case foreign && inFolder && c.acceptsForeign:
		c.Foreign = append(c.Foreign, source)
	case err != nil:
		c.fail(source, err)
	}
	c.Objects, c.Repeated, c.Skipped = append(c.Objects, file.Objects...), append(c.Repeated, file.Repeated...), append(c.Skipped, file.Skipped...)
}

func (c *Content) fail(source string, err error) {
	if ofPath, ok := errors.AsType[*fs.PathError](err); ok {
		err = ofPath.Err // The note has the path already.
	}
	located, _ := errors.AsType[lineError](err)
	c.Unreadable = append(c.Unreadable, Note{Source: source, Line: located.line, Message: err.Error()})
}

// visit a file, or the YAML and JSON files of a folder.
func (c *Content) visit(name string, recursive bool) {
	if isFolder(name) {
		name = filepath.Clean(name) + string(filepath.Separator) // WalkDir follows a link to a folder only in this form.
	}
	_ = filepath.WalkDir(name, func(path string, entry fs.DirEntry, err error) error { // It returns only the errors of this function.
		switch {
		case err != nil:
			c.fail(path, err)
		case path != name && entry.IsDir() && !recursive:
			return filepath.SkipDir
		case entry.IsDir():
		case path == name, slices.Contains([]string{".json", ".yaml", ".yml"}, filepath.Ext(path)):
			c.open(path, path != name)
		case recursive && entry.Type() == fs.ModeSymlink && isFolder(path):
			c.Skipped = append(c.Skipped, Note{Source: path, Message: "this is a link to a folder, and -R does not follow links. To read the folder, name it too."})
		}
		return nil
	})
}

func (c *Content) open(path string, inFolder bool) {
	file, err := os.Open(path) //nolint:gosec // The user names the file.
	if err != nil {
		c.fail(path, err)
		return
	}
	defer file.Close()
	c.add(path, file, inFolder)
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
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
				refused = append(refused, fmt.Errorf("%s: %s: %s: %s", Position(object.Source, object.Line(problem.Field)), object.Title(), problem.Field, problem.Message))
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
