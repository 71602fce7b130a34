package render

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/plugin/render/crossplane"
)

// maxSimulations at the same time. Each needs up to 20 MB.
const maxSimulations = 4

// settlingTime is longer than a simulation takes. Crossplane's CLI runs the function with the real clock, for which the
// objects must be neither overdue nor from the future.
const settlingTime = 15 * time.Minute

var errInterrupted = errors.New("interrupted")

// render each composite in a cluster of its own, so that the time grows linearly. Composites that affect each other share a cluster.
func (s *Cluster) render(ctx context.Context, details Details) ([]*outcome, error) {
	outcomes, err := s.simulateEach(ctx, s.groupsOf(s.Composites, func(o manifest.Object) bool { return s.shared(NamespaceOf(o.Unstructured)) }), details)
	if err != nil {
		return nil, err
	}
	// Only the simulations show which composites want the same names.
	var rivals []manifest.Object
	users := map[store.Key]int{}
	for _, o := range outcomes {
		for _, key := range o.names() {
			users[key]++
		}
	}
	outcomes = slices.DeleteFunc(outcomes, func(o *outcome) bool {
		contested := slices.ContainsFunc(o.names(), func(key store.Key) bool { return users[key] > 1 })
		if contested {
			rivals = append(rivals, o.composites...)
		}
		return contested
	})
	together, err := s.simulateEach(ctx, s.groupsOf(rivals, func(manifest.Object) bool { return true }), details)
	return append(outcomes, together...), err
}

// names of the composites and of what they compose.
func (o *outcome) names() []store.Key {
	var keys []store.Key
	for _, object := range o.composites {
		keys = append(keys, store.KeyOf(object.Unstructured))
	}
	for _, object := range o.composed {
		keys = append(keys, store.KeyOf(object))
	}
	slices.SortFunc(keys, store.Key.Compare)
	return slices.Compact(keys)
}

// groupsOf composites in their order. Each is alone, unless it joins the others of its namespace. A simulated cluster has one
// Composition for each kind, so a composite with another one than the usual joins only its like.
func (s *Cluster) groupsOf(composites []manifest.Object, joins func(manifest.Object) bool) [][]manifest.Object {
	var groups [][]manifest.Object
	type place struct{ namespace, composition string }
	groupAt := map[place]int{}
	for _, o := range composites {
		if joins(o) {
			here := place{namespace: NamespaceOf(o.Unstructured)}
			if chosen, _ := s.CompositionOf(o); chosen.name != last(s.compositions[s.composedKind(o)]).name {
				here.composition = chosen.name
			}
			if at, found := groupAt[here]; found {
				groups[at] = append(groups[at], o)
				continue
			}
			groupAt[here] = len(groups)
		}
		groups = append(groups, []manifest.Object{o})
	}
	return groups
}

// simulateEach group. The simulations only read the Cluster, so they run at the same time.
func (s *Cluster) simulateEach(ctx context.Context, groups [][]manifest.Object, details Details) ([]*outcome, error) {
	outcomes, errs := make([]*outcome, len(groups)), make([]error, len(groups))
	var running errgroup.Group
	running.SetLimit(min(runtime.GOMAXPROCS(0), maxSimulations))
	for i, group := range groups {
		running.Go(func() error {
			if ctx.Err() == nil {
				outcomes[i], errs[i] = s.simulate(group, details)
			}
			return nil
		})
	}
	_ = running.Wait() // The first error in the order of the files counts.
	if ctx.Err() != nil {
		return nil, errInterrupted
	}
	return outcomes, cmp.Or(errs...)
}

func (s *Cluster) simulate(group []manifest.Object, details Details) (*outcome, error) {
	run, err := s.prepare(group, details)
	if err != nil {
		return nil, err
	}
	start := run.Now()
	if err := runWithProviderConfigs(run); err != nil {
		return nil, err
	}
	result := outcomeOf(run, group, start)
	if !details.CasesAt.IsZero() {
		result.cases = s.casesOf(run, group)
	}
	return result, nil
}

// casesOf a simulation, which has one Composition for each kind.
func (s *Cluster) casesOf(run *preview.Simulation, group []manifest.Object) (cases []crossplane.Case) {
	inputs := s.inputsOf(group)
	for _, call := range run.NextCalls() {
		cases = append(cases, crossplane.Case{Call: call, Settings: settings.Overlay(s.installation.input, inputs[call.Composite.GroupVersionKind()])})
	}
	return cases
}

// inputsOf the Compositions of some composites, by the kind that they compose.
func (s *Cluster) inputsOf(composites []manifest.Object) map[schema.GroupVersionKind]map[string]any {
	inputs := map[schema.GroupVersionKind]map[string]any{}
	for _, object := range composites {
		chosen, _ := s.CompositionOf(object)
		inputs[s.composedKind(object)] = chosen.input
	}
	return inputs
}

// shared says whether the composites of a namespace depend on each other: they use one quota, or the files have what they composed.
func (s *Cluster) shared(namespace string) bool {
	return s.running[namespace] || len(s.Others.Find(reconcile.Requirement{APIVersion: "v1", Kind: "ResourceQuota", Namespace: namespace})) > 0
}

// pvcOf a composite, if the files have it.
func (s *Cluster) pvcOf(object manifest.Object) []*unstructured.Unstructured {
	name := cmp.Or(untyped.Text(object.Unstructured, "spec", "claimRef", "name"), object.GetName())
	return s.Others.Find(reconcile.Requirement{
		APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: NamespaceOf(object.Unstructured), Name: chroma.PVCName(name),
	})
}

// hasState says whether the files have the objects that the status of a composite refers to. Without them, the function would
// report a Chroma from kubectl get as one that has lost its PVC.
func (s *Cluster) hasState(object manifest.Object) bool {
	hasPVC := untyped.Text(object.Unstructured, "status", "pvc") != ""
	return len(s.pvcOf(object)) > 0 || !hasPVC && s.running[NamespaceOf(object.Unstructured)]
}

// AsNew is an object without the fields that only a cluster sets. The API server ignores them when it creates the object.
func AsNew(object *unstructured.Unstructured) *unstructured.Unstructured {
	out := object.DeepCopy()
	for _, path := range []string{
		"status", "metadata.uid", "metadata.resourceVersion", "metadata.generation", "metadata.creationTimestamp", "metadata.deletionTimestamp",
		"metadata.deletionGracePeriodSeconds", "metadata.managedFields",
	} {
		unstructured.RemoveNestedField(out.Object, strings.Split(path, ".")...)
	}
	return out
}

// prepare a cluster with composites of one namespace.
func (s *Cluster) prepare(composites []manifest.Object, details Details) (*preview.Simulation, error) {
	namespace := NamespaceOf(composites[0].Unstructured)
	// The function reads the managed fields of objects from a real cluster, and a quick simulation does not keep them.
	quick := details == Details{} && !s.running[namespace]
	setting := preview.Setting{
		Claims: s.claims, Inputs: s.inputsOf(composites), Environment: s.environment(), Others: s.Others, Quick: quick,
	}
	if !details.CasesAt.IsZero() {
		setting.Start = details.CasesAt.Add(-settlingTime)
	}
	run, err := preview.New(setting)
	if err != nil {
		return nil, err
	}
	existing := []*unstructured.Unstructured{preview.Release()}
	for _, object := range composites {
		with, err := s.Settings(object)
		if err != nil {
			return nil, err
		}
		existing = append(append(existing, preview.Prerequisites(object.Unstructured)...), preview.ProviderConfig(namespace, with.PVCs.ProviderConfig))
	}
	existing = append(existing, s.surroundings(namespace)...)
	for _, object := range composites {
		existing = append(existing, s.pvcOf(object)...)
	}
	if err := run.Place(existing...); err != nil {
		return nil, err
	}
	for _, object := range composites {
		if err := s.place(run, object); err != nil {
			return nil, fmt.Errorf("%s: %w", object, err)
		}
	}
	run.Steps = nil
	return run, nil
}

// surroundings are the objects of the files that matter in a namespace although the function may not ask for them.
func (s *Cluster) surroundings(namespace string) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	for _, kind := range []reconcile.Requirement{
		{APIVersion: "v1", Kind: "Node"}, {APIVersion: "storage.k8s.io/v1", Kind: "StorageClass"}, {APIVersion: "scheduling.k8s.io/v1", Kind: "PriorityClass"},
		{APIVersion: "v1", Kind: "LimitRange", Namespace: namespace}, {APIVersion: "v1", Kind: "ResourceQuota", Namespace: namespace},
	} {
		out = append(out, s.Others.Find(kind)...)
	}
	for _, object := range s.ByNamespace[""] {
		if object.GetKind() == "ClusterProviderConfig" {
			out = append(out, object.Unstructured)
		}
	}
	for _, object := range s.ByNamespace[namespace] {
		if object.GetKind() == "ProviderConfig" || s.running[namespace] {
			out = append(out, object.Unstructured)
		}
	}
	return out
}

// place a composite with its defaults.
func (s *Cluster) place(run *preview.Simulation, object manifest.Object) error {
	composite := object.DeepCopy()
	if !s.hasState(object) {
		composite = AsNew(composite)
	}
	composite.SetOwnerReferences(nil) // The garbage collector would miss the owners.
	s.defaults.Default(composite.Object)
	return run.Place(composite)
}

// NamespaceOf the objects that a composite composes.
func NamespaceOf(composite *unstructured.Unstructured) string {
	return cmp.Or(composite.GetNamespace(), untyped.Text(composite, "spec", "claimRef", "namespace"))
}
