package simulator

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// compact the volume if the arguments have a new request, and return the last result. Nil: there is none.
func (v *Volume) compact(told arguments.Prepare, state chroma.VolumeState, now time.Time) *chroma.CompactResult {
	if v.isNew(told.Compact) && state != chroma.VolumeRefused {
		result := v.compacted(told)
		result.Request, result.Time = told.Compact, new(metav1.NewTime(now))
		v.Compacts = append(v.Compacts, result)
	}
	if len(v.Compacts) == 0 {
		return nil
	}
	return &v.Compacts[len(v.Compacts)-1]
}

func (v *Volume) isNew(request string) bool {
	return request != "" && (len(v.Compacts) == 0 || v.Compacts[len(v.Compacts)-1].Request != request)
}

func (v *Volume) compacted(told arguments.Prepare) chroma.CompactResult {
	switch {
	case !told.Version.Known():
		return chroma.CompactResult{State: chroma.CompactUnsupported, Message: "The agent does not compact the data of " + told.Version.Title() + "."}
	case v.Unreadable:
		return chroma.CompactResult{State: chroma.CompactFailed, Message: "The agent cannot read the volume."}
	case v.Needs > 0:
		return chroma.CompactResult{State: chroma.CompactNoSpace, Needed: v.Needs}
	case told.RemoveFolders:
		v.Folders = 0
	}
	result := chroma.CompactResult{State: chroma.CompactErased, Freed: v.Deleted, Folders: v.Folders}
	v.Deleted = 0
	if v.Folders > 0 {
		result.State = chroma.CompactIncomplete
	}
	return result
}

// compactTime that a container with these arguments needs beside its usual time.
func (c *kubelet) compactTime(pvcs, written []string) time.Duration {
	if len(pvcs) == 0 || c.volumes[pvcs[0]] == nil || c.volumes[pvcs[0]].CompactTime == 0 {
		return 0
	}
	if told, _ := arguments.Parse[arguments.Prepare](written); !c.volumes[pvcs[0]].isNew(told.Compact) {
		return 0
	}
	return c.volumes[pvcs[0]].CompactTime
}
