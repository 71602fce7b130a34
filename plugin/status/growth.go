package status

import (
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// growthOf a single-node Chroma. It is nil without a ceiling.
func growthOf(of *chroma.Chroma) *v1.Growth {
	var out v1.Growth
	if storage := of.Spec.Storage; storage != nil && storage.MaxSize != nil {
		present, _ := live.VolumeSizes(of)
		out.Size, out.MaxSize = present.String(), storage.MaxSize.String()
	}
	if of.Spec.MaxMemory != nil && of.Spec.Resources != nil {
		out.Memory, out.MaxMemory = live.GrownResources(of).Limits.Memory().String(), of.Spec.MaxMemory.String()
	}
	if out == (v1.Growth{}) {
		return nil
	}
	return &out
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
