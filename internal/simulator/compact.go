package simulator

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// Compact an intact volume if the arguments have a new request, and return the last result. Nil: there is none.
func (v *Volume) Compact(told arguments.Prepare, state chroma.VolumeState, now time.Time) *chroma.CompactResult {
	if v.IsNew(told.Compact) && state != chroma.VolumeRefused {
		result := chroma.CompactResult{State: chroma.CompactErased, Request: told.Compact, Time: new(metav1.NewTime(now))}
		if !told.Version.Known() {
			result.State, result.Message = chroma.CompactUnsupported, "The agent does not compact the data of "+told.Version.Title()+"."
		}
		v.Compacts = append(v.Compacts, result)
	}
	if len(v.Compacts) == 0 {
		return nil
	}
	return &v.Compacts[len(v.Compacts)-1]
}

// IsNew says that the agent has not answered a request to compact yet.
func (v *Volume) IsNew(request string) bool {
	return request != "" && (len(v.Compacts) == 0 || v.Compacts[len(v.Compacts)-1].Request != request)
}
