package render

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/pflag"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/reconcile"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/exit"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/simulator"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

// AddPreviousFlag adds the flag for the earlier version of the files.
func (f *Files) AddPreviousFlag(flags *pflag.FlagSet) {
	flags.StringSliceVar(&f.previous, "previous", nil, "files with the earlier ValdOperatorReleases")
}

// readPrevious reads the earlier manifests. Their warnings no longer matter.
func (s *scene) readPrevious(f *Files) error {
	if len(f.previous) == 0 {
		return nil
	}
	objects, err := manifest.Read(f.Stdin, f.recursive, f.previous...)
	if err != nil {
		return fmt.Errorf("--previous: %w", err)
	}
	s.previous = map[store.Key]manifest.Object{}
	for _, object := range objects {
		if !object.Composite() || object.GetKind() != valdv1.Kind {
			continue
		}
		object.Complete(cmp.Or(f.Namespace, simulator.Namespace))
		key := store.KeyOf(object.Unstructured)
		if first, twice := s.previous[key]; twice {
			return exit.Errorf(exit.Usage, "--previous: %s is in %s and in %s. Name only one file", object.Title(), first.Source, object.Source)
		}
		s.previous[key] = object
	}
	return nil
}

// A ValdChange is a new manifest of a ValdOperatorRelease, with its defaults.
type ValdChange struct {
	manifest.Object

	scene *scene
}

// ValdChanges returns the ValdOperatorReleases of files that the API server would accept.
func ValdChanges(f factory.Factory, files Files) (changes []ValdChange, err error) {
	s, err := files.scene()
	if err != nil {
		return nil, err
	}
	if err := s.validate(f); err != nil {
		return nil, err
	}
	s.allowAnyNodes()
	for _, object := range s.composites {
		if object.GetKind() == valdv1.Kind {
			changes = append(changes, s.changeTo(object))
		}
	}
	return changes, nil
}

func (s *scene) changeTo(object manifest.Object) ValdChange {
	object.Unstructured = asNew(object.Unstructured)
	s.defaults.Default(object.Object)
	return ValdChange{Object: object, scene: s}
}

// NoPrevious is the remark about an object that the earlier files lack.
const NoPrevious = "--previous has no object with this name and namespace, so it counts as new"

// HasPrevious says whether the earlier files have the object.
func (c ValdChange) HasPrevious() bool {
	_, found := c.scene.previous[store.KeyOf(c.Unstructured)]
	return found
}

// ApplyTo gives an existing object the spec of the manifest, and optionally its permissions. It has no other permissions afterwards.
func (c ValdChange) ApplyTo(existing *unstructured.Unstructured, withPermissions bool) {
	for _, field := range []string{"infrastructure", "vectorEngine"} {
		_ = unstructured.SetNestedField(existing.Object, store.At[any](c.Unstructured, "spec", field), "spec", field) // Both have a spec.
	}
	annotations := map[string]string{}
	maps.Copy(annotations, existing.GetAnnotations())
	maps.Copy(annotations, c.GetAnnotations())
	for _, key := range []string{valdv1.AnnotationAllowChange, valdv1.AnnotationDisposableData} {
		if !withPermissions || c.GetAnnotations()[key] == "" {
			delete(annotations, key)
		}
	}
	existing.SetAnnotations(annotations)
}

// Simulate runs the earlier manifest and then the new one, and returns the conditions. They have no ids, which no cluster would accept.
func (c ValdChange) Simulate(withPermissions bool) ([]reconcile.Condition, error) {
	key, first := store.KeyOf(c.Unstructured), c.Object
	if c.HasPrevious() {
		first = c.scene.changeTo(c.scene.previous[key]).Object
	}
	// Only a simulation with steps has the managed fields that remove a value from a ValdRelease.
	run, err := c.scene.prepare([]manifest.Object{first}, true)
	if err == nil {
		err = run.Run()
	}
	if err != nil {
		return nil, fmt.Errorf("cannot simulate %s: %w", first, err)
	}
	isRelease := func(object *unstructured.Unstructured) bool { return valuesOf(object) != nil }
	if c.HasPrevious() && !slices.ContainsFunc(run.Objects(), isRelease) {
		return nil, fmt.Errorf("cannot compare with %s: it gives no ValdRelease. To see why, render that file", first)
	}
	apply := func(existing *unstructured.Unstructured) { c.ApplyTo(existing, withPermissions) }
	if err := errors.Join(run.Edit(key.GVK, key.Namespace, key.Name, simulator.ManagerEdit, apply), run.Run()); err != nil {
		return nil, fmt.Errorf("cannot simulate %s: %w", c.Object, err)
	}
	return conditionsOf(run.Store().Peek(key)), nil
}

// heldChange reports what the function holds after the earlier manifest.
func (s *scene) heldChange(object manifest.Object) []v1.Finding {
	if s.previous == nil || object.GetKind() != valdv1.Kind {
		return nil
	}
	change := s.changeTo(object)
	if !change.HasPrevious() {
		return findingsOf(object, []manifest.Problem{{Message: NoPrevious, Warning: true}})
	}
	conditions, err := change.Simulate(true)
	if err != nil { // The new manifest can be the correction of the earlier one.
		return findingsOf(object, []manifest.Problem{{Message: err.Error(), Warning: true}})
	}
	held := conditionIn(conditions, finding.UpgradeBlocked)
	if held.Status != metav1.ConditionTrue {
		return nil
	}
	found, earlier := findingIn(object, v1.LevelError, held), s.previous[store.KeyOf(object.Unstructured)].GetAnnotations()
	if ids := object.GetAnnotations()[valdv1.AnnotationAllowChange]; ids != "" && ids != earlier[valdv1.AnnotationAllowChange] {
		found.Level, found.Message = v1.LevelWarning, "The file has a new permission, which only a cluster can verify. "+found.Message
	}
	return []v1.Finding{found}
}
