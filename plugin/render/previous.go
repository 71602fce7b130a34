package render

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/pflag"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/manifest/pipeline"
	"github.com/function-chroma/function-chroma/plugin/preview"
)

// AddPreviousFlag adds the flag for the earlier version of the files.
func (f *Files) AddPreviousFlag(flags *pflag.FlagSet, usage string) {
	flags.StringSliceVar(&f.previous, "previous", nil, usage)
}

// readPrevious reads the earlier manifests. Their warnings no longer matter.
func (s *Cluster) readPrevious(f *Files) error {
	if len(f.previous) == 0 {
		return nil
	}
	objects, err := manifest.Read(f.Stdin, f.recursive, f.previous...)
	if err != nil {
		return fmt.Errorf("--previous: %w", err)
	}
	s.Previous, s.previousChromas = map[store.Key]manifest.Object{}, map[store.Key][]manifest.Object{}
	for _, object := range objects {
		if object.GetKind() != valdv1.Kind && !object.Composite() && !isConfiguration(object) {
			continue
		}
		object.Complete(NamespaceFor(object, cmp.Or(f.Namespace, simulator.Namespace)))
		key := store.KeyOf(object.Unstructured)
		if object.Composite() && object.GetKind() != valdv1.Kind {
			s.previousChromas[key] = append(s.previousChromas[key], object)
			continue
		}
		if first, twice := s.Previous[key]; twice {
			return exit.Errorf(exit.Usage, "--previous: %s is in %s and in %s. Name only one file", object.Title(), first.Source, object.Source)
		}
		s.Previous[key] = object
	}
	return nil
}

// isConfiguration says whether an object can change a ValdRelease: a Composition has settings, and a ConfigMap can have the template.
func isConfiguration(object manifest.Object) bool {
	return object.GetKind() == KindComposition || object.GroupVersionKind() == cluster.ConfigMap()
}

// earlier returns the Cluster with the earlier Compositions and ConfigMaps. Those that --previous lacks count as unchanged.
func (s *Cluster) earlier() (*Cluster, error) {
	out := *s
	out.Others, out.compositions = s.Others.Clone(), map[schema.GroupVersionKind][]composition{}
	for kind, all := range s.compositions {
		out.compositions[kind] = slices.DeleteFunc(slices.Clone(all), func(c composition) bool {
			_, replaced := s.Previous[store.Key{GVK: cluster.Composition(), Name: c.name}]
			return replaced
		})
	}
	for _, key := range slices.SortedFunc(maps.Keys(s.Previous), store.Key.Compare) {
		object := s.Previous[key]
		if key.GVK == cluster.ConfigMap() {
			out.Others.Add(object.Unstructured)
		}
		if err := out.addComposition(object); err != nil && !errors.Is(err, pipeline.ErrNoStep) {
			return nil, fmt.Errorf("--previous: %w", err)
		}
	}
	out.AllowAnyNodes()
	return &out, nil
}

// A ValdChange is a new manifest of a ValdOperatorRelease, with its defaults.
type ValdChange struct {
	manifest.Object

	cluster *Cluster
}

// ChangeTo returns the change to a ValdOperatorRelease of the files.
func (s *Cluster) ChangeTo(object manifest.Object) ValdChange {
	object.Unstructured = AsNew(object.Unstructured)
	s.defaults.Default(object.Object)
	return ValdChange{Object: object, cluster: s}
}

// NoPrevious is the remark about an object that the earlier files lack.
const NoPrevious = "--previous has no object with this name and namespace, so it counts as new. If it exists, add its file to --previous, even an unchanged one"

// Previous returns the object in the earlier files. It is nil if they lack it.
func (c ValdChange) Previous() *unstructured.Unstructured {
	return c.cluster.Previous[store.KeyOf(c.Unstructured)].Unstructured
}

// ConfigMaps returns those of the files in the namespace of the object.
func (c ValdChange) ConfigMaps() []*unstructured.Unstructured {
	return c.cluster.Others.Find(reconcile.Requirement{APIVersion: "v1", Kind: cluster.ConfigMap().Kind, Namespace: c.GetNamespace()})
}

// InputOf returns the Input of a Composition of the files, and whether the files have that Composition.
func (c ValdChange) InputOf(name string) (map[string]any, bool) {
	for _, candidate := range slices.Backward(c.cluster.compositions[c.GroupVersionKind()]) {
		if candidate.name == name {
			return candidate.input, true
		}
	}
	return nil, false
}

// ApplyTo gives an existing object the spec of the manifest, and optionally its permissions. It has no other permissions afterwards.
func (c ValdChange) ApplyTo(existing *unstructured.Unstructured, withPermissions bool) {
	for _, field := range []string{"infrastructure", "vectorEngine"} {
		_ = unstructured.SetNestedField(existing.Object, untyped.At[any](c.Unstructured, "spec", field), "spec", field) // Both have a spec.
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

// An Effect is what the function says after a change.
type Effect struct {
	// Conditions have no ids, which no cluster would accept.
	Conditions []reconcile.Condition
	// Warnings are about a change that the function applies.
	Warnings []string
}

// Simulate runs the earlier files and then the new ones.
func (c ValdChange) Simulate(withPermissions bool) (Effect, error) {
	earlier, err := c.cluster.earlier()
	if err != nil {
		return Effect{}, err
	}
	key, first := store.KeyOf(c.Unstructured), c.Object
	if c.Previous() != nil {
		first = c.cluster.Previous[key]
	}
	first = earlier.ChangeTo(first).Object
	c = c.cluster.ChangeTo(c.Object) // The ids must not reach the caller's object.
	assumeClusterIDs(first.Unstructured, c.Unstructured)
	// Only a simulation with steps has the managed fields that remove a value from a ValdRelease.
	run, err := earlier.prepare([]manifest.Object{first}, Details{Steps: true})
	if err == nil {
		err = runWithProviderConfigs(run)
	}
	if err != nil {
		return Effect{}, fmt.Errorf("cannot simulate %s: %w", first, err)
	}
	isRelease := func(object *unstructured.Unstructured) bool { return valuesOf(object) != nil }
	if c.Previous() != nil && !slices.ContainsFunc(run.Objects(), isRelease) {
		return Effect{}, fmt.Errorf("cannot compare with %s: it gives no ValdRelease. To see why, render that file", first)
	}
	if err := errors.Join(c.applyIn(run, withPermissions), runWithProviderConfigs(run)); err != nil {
		return Effect{}, fmt.Errorf("cannot simulate %s: %w", c.Object, err)
	}
	effect := Effect{Conditions: run.Conditions(run.Store().Peek(key))}
	for _, event := range run.Events() {
		if event.Reason == string(finding.ReplicasNotAdded) {
			effect.Warnings = append(effect.Warnings, event.Message)
		}
	}
	return effect, nil
}

// runWithProviderConfigs assumes that the cluster of each Vald can be reached. Otherwise the function would wait, and build no ValdRelease.
func runWithProviderConfigs(run *preview.Simulation) error {
	if err := run.Run(); err != nil {
		return err
	}
	var missing []*unstructured.Unstructured
	for _, object := range run.Objects() {
		reference := untyped.At[map[string]any](object, "spec", "providerConfigRef")
		if reference == nil || object.GetLabels()[valdv1.LabelManagedResource] == "" {
			continue
		}
		config := preview.ProviderConfig(object.GetNamespace(), *reconcile.Convert[settings.ProviderConfig](reference))
		if run.Store().Peek(store.KeyOf(config)) == nil {
			missing = append(missing, config)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return errors.Join(run.Place(missing...), run.Run())
}

// applyIn writes the new manifest, its settings and its ConfigMaps to a simulated cluster, all before the next reconciliation.
func (c ValdChange) applyIn(run *preview.Simulation, withPermissions bool) error {
	var input *structpb.Struct
	if chosen, _ := c.cluster.CompositionOf(c.Object); chosen.input != nil {
		var err error
		if input, err = structpb.NewStruct(chosen.input); err != nil {
			return fmt.Errorf("cannot encode the Input of %s: %w", chosen, err)
		}
	}
	key := store.KeyOf(c.Unstructured)
	run.SetInput(key.GVK, input)
	apply := func(existing *unstructured.Unstructured) { c.ApplyTo(existing, withPermissions) }
	return errors.Join(run.Replace(c.ConfigMaps()...), run.Edit(key.GVK, key.Namespace, key.Name, simulator.ManagerEdit, apply))
}

// assumeClusterIDs gives an id to each cluster without one, because another system can write the ids. A name keeps its id in all manifests.
func assumeClusterIDs(manifests ...*unstructured.Unstructured) {
	var clusters []map[string]any
	for _, object := range manifests {
		for entry := range untyped.Items(object, "spec", "infrastructure") {
			clusters = slices.AppendSeq(clusters, untyped.Items(&unstructured.Unstructured{Object: entry}, "clusters"))
		}
	}
	hasID := func(one map[string]any) bool { return one["id"] != nil && one["id"] != "" }
	for _, one := range clusters {
		known := slices.IndexFunc(clusters, func(other map[string]any) bool { return other["name"] == one["name"] && hasID(other) })
		switch {
		case hasID(one):
		case known >= 0:
			one["id"] = clusters[known]["id"]
		case one["name"] != nil:
			one["id"] = one["name"]
		}
	}
}
