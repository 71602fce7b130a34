package status

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// growthOf a single-node Chroma. It is nil without a ceiling.
func growthOf(of *chroma.Chroma) *v1.Growth {
	out, grown := v1.Growth{}, cmp.Or(of.Status.Sizes, &chroma.Sizes{})
	if storage := of.Spec.Storage; storage != nil && storage.MaxSize != nil {
		out.Size, out.MaxSize = larger(storage.Size, grown.Storage), storage.MaxSize.String()
	}
	if of.Spec.MaxMemory != nil && of.Spec.Resources != nil {
		out.Memory, out.MaxMemory = larger(of.Spec.Resources.Limits.Memory(), grown.Memory), of.Spec.MaxMemory.String()
	}
	if out == (v1.Growth{}) {
		return nil
	}
	return &out
}

// larger of two sizes, as text. Each can be nil.
func larger(inSpec, grown *resource.Quantity) string {
	switch {
	case grown != nil && (inSpec == nil || grown.Cmp(*inSpec) > 0):
		return grown.String()
	case inSpec != nil:
		return inSpec.String()
	}
	return ""
}

func growsMemory(s v1.Status) bool { return s.Growth != nil && s.Growth.MaxMemory != "" }

func (p printer) growth(growth *v1.Growth) {
	if growth == nil {
		return
	}
	var parts []string
	if growth.MaxSize != "" {
		parts = append(parts, "volume "+growth.Size+" of at most "+growth.MaxSize)
	}
	if growth.MaxMemory != "" {
		parts = append(parts, "memory "+growth.Memory+" of at most "+growth.MaxMemory)
	}
	p.line("Growth", strings.Join(parts, ", "))
}
