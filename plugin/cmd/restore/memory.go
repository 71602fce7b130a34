package restore

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/quantity"
	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// largeVector has 1,536 dimensions. A backup does not say how much of its size are vectors, and its documents need no memory.
const largeVector = 1536 * 4

// setMemory gives a new Chroma a memory limit. The original can be nil.
func setMemory(object, original *unstructured.Unstructured) {
	from := &chroma.Chroma{}
	if original != nil {
		from = reconcile.Convert[chroma.Chroma](original.Object)
	}
	volume, _ := quantity.Parse(live.Text(object, "spec", "storage", "size")) // The API server refuses an invalid size.
	resources, ceiling := memoryFor(from, volume)
	setField(object, "resources", resources)
	setField(object, "maxMemory", ceiling)
}

// memoryFor a new Chroma returns resources with a memory limit, and its ceiling. The original is empty if it is unknown.
func memoryFor(original *chroma.Chroma, volume resource.Quantity) (_ *chroma.Resources, ceiling *resource.Quantity) {
	resources := cmp.Or(live.GrownResources(original), &chroma.Resources{}).DeepCopy()
	if original.Spec.Mode == chroma.ModeDistributed { // Its resources are those of components.
		resources = &chroma.Resources{}
	}
	if !resources.Limits.Memory().IsZero() {
		return resources, original.Spec.MaxMemory
	}
	limit := resource.MustParse(sizing.UsualLimit)
	if last := original.Status.Backup; last != nil && last.Collections > 0 {
		limit = resource.MustParse(sizing.Limit(last.Collections, last.Records, min(last.Size, last.Records*largeVector)))
	}
	limit = larger(limit, *resources.Requests.Memory())
	if resources.Limits == nil {
		resources.Limits = corev1.ResourceList{}
	}
	resources.Limits[corev1.ResourceMemory] = limit
	// The limit is only a guess, which must not stop a restore. Indexes that fit on the volume also fit into as much memory.
	return resources, new(larger(*resource.NewQuantity(sizing.GrowthOfMemory*limit.Value(), resource.BinarySI), volume))
}

func larger(a, b resource.Quantity) resource.Quantity {
	if b.Cmp(a) > 0 {
		return b
	}
	return a
}
