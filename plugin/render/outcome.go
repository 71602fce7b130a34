package render

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/feature/clients"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/plugin/preview/trace"
	"github.com/function-chroma/function-chroma/plugin/render/crossplane"
)

// outcome of a simulation. It does not keep the simulated cluster, which needs much more memory.
type outcome struct {
	composites []manifest.Object
	// composed by the function, and created from these by provider-kubernetes, as in a file.
	composed, created []*unstructured.Unstructured
	steps             []v1.PlanStep
	cases             []crossplane.Case
	// refused and unhealthy composites.
	refused, unhealthy []error
}

func outcomeOf(run *preview.Simulation, composites []manifest.Object, start time.Time) *outcome {
	o := &outcome{composites: composites, steps: trace.Of(run.Steps, start)}
	held := map[store.Key]bool{}
	all := run.Objects()
	for _, object := range all {
		// The Pod of a finished restore stays only for a moment.
		isDone := object.GetKind() == "Pod" && untyped.Text(object, "status", "phase") == "Succeeded"
		if simulator.IsComposed(object) && !isDone {
			o.composed = append(o.composed, plain(object))
			// An Object only observes the workloads of Vald, which the Vald Helm Operator creates.
			manifest := untyped.At[map[string]any](object, "spec", "forProvider", "manifest")
			if manifest != nil && manifest["apiVersion"] != "apps/v1" {
				held[store.KeyOf(&unstructured.Unstructured{Object: manifest})] = true
			}
		}
	}
	for _, object := range all {
		if held[store.KeyOf(object)] {
			o.created = append(o.created, plain(object))
		}
	}
	for _, composite := range composites {
		// A composite of the files is missing if it was being deleted.
		if live := run.Store().Peek(store.KeyOf(composite.Unstructured)); live != nil {
			o.judge(live.GetKind()+" "+live.GetName(), run.Conditions(live))
		}
	}
	return o
}

// objectsOf all simulations: the composed objects, and then the created ones, each in order of kind, namespace and name.
func objectsOf(outcomes []*outcome) []*unstructured.Unstructured {
	var composed, created []*unstructured.Unstructured
	for _, o := range outcomes {
		composed, created = append(composed, o.composed...), append(created, o.created...)
	}
	for _, objects := range [][]*unstructured.Unstructured{composed, created} {
		slices.SortStableFunc(objects, func(a, b *unstructured.Unstructured) int { return store.KeyOf(a).Compare(store.KeyOf(b)) })
	}
	return append(composed, created...)
}

// plain is an object without the fields that the cluster sets, and without tokens.
func plain(object *unstructured.Unstructured) *unstructured.Unstructured {
	out := cmp.Or(clients.WithoutTokens(object), object.DeepCopy())
	for _, path := range []string{
		"status", "metadata.managedFields", "metadata.uid", "metadata.resourceVersion", "metadata.generation", "metadata.creationTimestamp",
		"metadata.finalizers", "metadata.ownerReferences", "spec.nodeName", "spec.volumeName", "spec.clusterIP", "spec.clusterIPs",
	} {
		unstructured.RemoveNestedField(out.Object, strings.Split(path, ".")...)
	}
	annotations := out.GetAnnotations()
	maps.DeleteFunc(annotations, func(key, _ string) bool {
		return strings.HasPrefix(key, "crossplane.io/external-create-") || strings.HasPrefix(key, "pv.kubernetes.io/") || key == "volume.kubernetes.io/selected-node"
	})
	out.SetAnnotations(annotations)
	return out
}

// judge notes whether the function refuses a composite, or its server does not become ready.
func (o *outcome) judge(name string, conditions []reconcile.Condition) {
	ready := ConditionIn(conditions, finding.Ready)
	cause := worst(conditions, func(c reconcile.Condition) bool {
		if c.Type == finding.UpgradeBlocked {
			return fails(c)
		}
		return c.Type.Rank() <= finding.ServerReady.Rank() && c.Status != metav1.ConditionTrue
	})
	switch {
	case cause.Type == finding.UpgradeBlocked:
		o.refused = append(o.refused, fmt.Errorf("%s is refused: %s: %s", name, cause.Reason, MessageOf(cause)))
	case cause.Type == finding.Synced:
		o.unhealthy = append(o.unhealthy, fmt.Errorf("%s is not synced: %s", name, MessageOf(cause)))
	case ready.Status != metav1.ConditionTrue && cause.Reason != finding.Hibernated: // The file asks for a hibernation.
		o.unhealthy = append(o.unhealthy,
			fmt.Errorf("%s does not become ready: %s: %s", name, cmp.Or(cause.Reason, ready.Reason), cmp.Or(MessageOf(cause), ready.Message)))
	}
}

// verdictOf all simulations, with the exit code.
func verdictOf(outcomes []*outcome) error {
	var refused, unhealthy []error
	for _, o := range outcomes {
		refused, unhealthy = append(refused, o.refused...), append(unhealthy, o.unhealthy...)
	}
	if len(refused) > 0 {
		return exit.With(exit.Refused, errors.Join(slices.Concat(refused, unhealthy)...))
	}
	return exit.With(exit.Unhealthy, errors.Join(unhealthy...))
}
