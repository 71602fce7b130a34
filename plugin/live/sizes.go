package live

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/growth"
	"github.com/function-chroma/function-chroma/internal/quantity"
)

// VolumeSizes of a single node: the size that a new PVC gets, and the largest one that it can have without a change of
// the spec. Both are zero without spec.storage.size.
func VolumeSizes(of *chroma.Chroma) (present, largest resource.Quantity) {
	spec, grown := cmp.Or(of.Spec.Storage, &chroma.Storage{}), cmp.Or(of.Status.Sizes, &chroma.Sizes{})
	if spec.Size == nil {
		return present, largest
	}
	present = larger(*spec.Size, grown.Storage)
	return present, larger(present, spec.MaxSize)
}

func larger(size resource.Quantity, other *resource.Quantity) resource.Quantity {
	if other != nil && other.Cmp(size) > 0 {
		return *other
	}
	return size
}

// GrownResources are those that the next server of a single node gets. They can be nil.
func GrownResources(of *chroma.Chroma) *chroma.Resources {
	inSpec := cmp.Or(of.Spec.Resources, &chroma.Resources{}).Limits.Memory().Value()
	limit := growth.Limit(inSpec, growth.Bytes(of.Spec.MaxMemory), *cmp.Or(of.Status.Sizes, &chroma.Sizes{}))
	return growth.WithLimit(of.Spec.Resources, limit)
}

// SharesDisk says whether a file system of some bytes is more than the volume of a PVC with this request and this capacity.
func SharesDisk(fileSystem int64, request, capacity string) bool {
	bytes := func(text string) int64 {
		parsed, _ := quantity.Parse(text) // A PVC without a volume has no capacity.
		return parsed.Value()
	}
	return growth.Storage{Request: bytes(request), Capacity: bytes(capacity), Needs: chroma.Needs{FileSystem: fileSystem}}.IsShared()
}
