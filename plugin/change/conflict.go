package change

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// This file has the rule for writes that Git or a parent composite undoes. A command names who undoes the write, and
// the change to commit. If that is certain, the command refuses.

// An Edit is a write to an object that exists.
type Edit struct {
	Object *unstructured.Unstructured
	// Fields are a JSON merge patch. Nil: the object is deleted.
	Fields  map[string]any
	Caution Caution
}

// A Caution says when a command refuses an edit.
type Caution int

const (
	// RefuseIfUndone refuses an edit that a Controller undoes.
	RefuseIfUndone Caution = iota
	// RefuseInDoubt also refuses it if a Program may undo it. It is for edits that restart the server.
	RefuseInDoubt
	// NeverRefuse is for an edit that is urgent, or whose object may have left Git.
	NeverRefuse
)

// AnnotationEdit sets annotations. A nil value removes one.
func AnnotationEdit(object *unstructured.Unstructured, annotations map[string]any) Edit {
	return Edit{Object: object, Fields: map[string]any{"metadata": map[string]any{"annotations": annotations}}}
}

// SpecEdit sets a field of the spec.
func SpecEdit(object *unstructured.Unstructured, field string, value any) Edit {
	return Edit{Object: object, Fields: map[string]any{"spec": map[string]any{field: value}}}
}

// A Conflict says who undoes an edit. In the zero value, nobody does.
type Conflict struct {
	// By is the kind of the Writers.
	By      Writer
	Writers string
	// Advice is a sentence about the change that lasts. It has no value of a Secret.
	Advice string
}

// Conflict of an edit with the manifest of its object.
func (e Edit) Conflict() Conflict {
	writers, changes := map[Writer][]string{}, []string{}
	add := func(found map[Writer][]string, change string) {
		delete(found, User)
		if len(found) > 0 {
			changes = append(changes, change)
		}
		for kind, names := range found {
			writers[kind] = append(writers[kind], names...)
		}
	}
	if e.Fields == nil {
		add(appliersOf(e.Object), "remove the object")
	}
	for _, path := range leavesOf(e.Fields) {
		value := valueAt(e.Fields, path)
		add(undoersOf(e.Object, path, value), describe(e.Object, path, value))
	}
	if len(writers) == 0 {
		return Conflict{}
	}
	worst := slices.Max(slices.Collect(maps.Keys(writers)))
	return Conflict{
		By: worst, Writers: strings.Join(slices.Compact(slices.Sorted(slices.Values(writers[worst]))), " and "),
		Advice: fmt.Sprintf("For a lasting change, edit the source of %s: %s", Name(e.Object), strings.Join(changes, ", ")),
	}
}

// leavesOf a patch are the paths of its values, in order.
func leavesOf(fields map[string]any) (paths [][]string) {
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		below, isObject := fields[key].(map[string]any)
		if !isObject {
			paths = append(paths, []string{key})
		}
		for _, path := range leavesOf(below) {
			paths = append(paths, append([]string{key}, path...))
		}
	}
	return paths
}

// undoersOf a new value are the writers whose manifest has another one.
func undoersOf(object *unstructured.Unstructured, path []string, value any) map[Writer][]string {
	all := map[Writer][]string{}
	add := func(kind Writer, manager string) { all[kind] = append(all[kind], nameOf(manager, object)) }
	clients := clientSideAppliers(object)
	for _, spelling := range spellings(object, path) {
		// An apply on the client also manages defaults and keys that it has dropped, so only its manifest counts.
		if applied := valueAt(LastApplied(object), spelling); applied != nil && !reflect.DeepEqual(applied, value) {
			for _, manager := range clients {
				add(kindOf(manager), manager)
			}
		}
		for _, owner := range previous.Owners(object, spelling...) {
			kind := kindOf(owner.Manager)
			if kind == Controller && !appliesOnServer(object, owner.Manager) { // Its manifest is unknown.
				kind = Program
			}
			if !slices.Contains(clients, owner.Manager) && !reflect.DeepEqual(valueAt(object.Object, path), value) {
				add(kind, owner.Manager)
			}
		}
	}
	if !isSecretData(object, path) {
		if tools := unappliedBy(object, path); len(tools) > 0 && !reflect.DeepEqual(valueAt(object.Object, path), value) {
			all[Unapplied] = tools
		}
		return all
	}
	// Most programs that write a Secret replace all its keys.
	all[Program] = append(all[Program], WritersOf(object, "data")[Program]...)
	isComposed := previous.IsComposed(object)
	if owner := metav1.GetControllerOf(object); owner != nil && !isComposed {
		all[Controller] = append(all[Controller], owner.Kind+" "+owner.Name)
	}
	maps.DeleteFunc(all, func(_ Writer, names []string) bool { return len(names) == 0 })
	return all
}

// unappliedBy returns the GitOps tools of an object, if a user has set a field of its spec.
func unappliedBy(object *unstructured.Unstructured, path []string) []string {
	isUser := func(owner previous.Owner) bool { return kindOf(owner.Manager) == User }
	isComposed := previous.IsComposed(object) // Crossplane applies each time.
	if path[0] != "spec" || isComposed || valueAt(LastApplied(object), path) != nil ||
		!slices.ContainsFunc(previous.Owners(object, path...), isUser) {
		return nil
	}
	return WritersOf(object, "spec")[Controller]
}

// appliersOf an object create it again. A Program does not count, because Crossplane writes to each composite's spec.
func appliersOf(object *unstructured.Unstructured) map[Writer][]string {
	controllers := WritersOf(object, "spec")[Controller]
	if len(controllers) == 0 {
		return nil
	}
	return map[Writer][]string{Controller: controllers}
}

// describe the change of a field for a user who edits a manifest.
func describe(object *unstructured.Unstructured, path []string, value any) string {
	last := len(path) - 1
	field := strings.Join(path, ".")
	if strings.ContainsAny(path[last], "./") {
		field = strings.Join(path[:last], ".") + "[" + path[last] + "]"
	}
	switch {
	case isSecretData(object, path) && value == nil:
		return "remove the key " + path[last]
	case isSecretData(object, path):
		return "set the key " + path[last]
	case value == nil:
		return "remove " + field
	}
	text, _ := json.Marshal(value) //nolint:errchkjson // The value is a part of a JSON patch.
	return fmt.Sprintf("set %s to %s", field, text)
}

// Weigh edits before the question. It returns a note for each one that may not last, or the refusal.
func (o *Options) Weigh(edits ...Edit) (notes []string, err error) {
	for _, edit := range edits {
		conflict := edit.Conflict()
		if conflict == (Conflict{}) {
			continue
		}
		undoes := fmt.Sprintf(map[Writer]string{
			File: "the next apply of the manifest (%s) undoes this change", Program: "%s can undo this change",
			Controller: "%s will undo this change", Unapplied: "%s undoes this change if the field is in Git",
		}[conflict.By], conflict.Writers)
		isRefused := edit.Caution == RefuseIfUndone && conflict.By == Controller ||
			edit.Caution == RefuseInDoubt && conflict.By >= Program
		if isRefused && !o.Force {
			return nil, exit.Errorf(exit.Refused, "%s, so it was not made.\n%s\nTo make it anyway, use --force-conflicts",
				undoes, conflict.Advice)
		}
		notes = append(notes, undoes+". "+conflict.Advice)
	}
	return notes, nil
}
