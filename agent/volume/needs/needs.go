// Package needs finds out whether the server needs more space or memory, or a restart that frees some.
package needs

import (
	"cmp"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/sizing"
)

// An Observation of a server. Sizes are in bytes.
type Observation struct {
	Disk filesystem.Space
	// Unsaved is the space that the indexes take at their next save.
	Unsaved int64
	// FreeForIndexes is the free space with which a restart builds the indexes that did not fit. 0: all did.
	FreeForIndexes int64
	// Full says that the brake refuses additions.
	Full bool
	// Memory that the server uses, and its Limit. 0: unknown.
	Memory, Limit int64
	// DeletedMemory and DeletedSpace are what a restart would free.
	DeletedMemory, DeletedSpace int64
	// KilledAt is the Unix time of the last kill for lack of memory. 0: the agent has seen none.
	KilledAt int64
}

// Next returns the needs after an observation. Each change restarts a container to report it, so a need stays until it
// is clearly over. A size that the volume has reached can stay, because it asks for nothing.
func Next(last v1alpha1.Needs, now Observation) v1alpha1.Needs {
	next, size := last, int64(now.Disk.Size)
	// Indexes cannot use the free pages of the database, so those count only while the file system has room too.
	free := min(now.Disk.Free+now.Disk.FreePages, 2*now.Disk.Free) - float64(now.Unsaved)
	// The size of some file systems changes a little as they fill.
	isSameVolume := size <= last.FileSystem+last.FileSystem/50
	switch {
	case (free < now.Disk.Size/3 || now.Full) && !isSameVolume:
		next.Size, next.FileSystem, next.NodeDisk = 2*size, size, now.Disk.OfNode
	case last.IndexLacksRoom:
	case free > now.Disk.Size*0.45 && isSameVolume, !isSameVolume && size < last.Size/4*3:
		next.Size, next.FileSystem, next.NodeDisk = 0, 0, false
	}
	next.Full, next.KilledAt = now.Full, max(last.KilledAt, now.KilledAt)
	isFreed := now.FreeForIndexes > 0 && int64(now.Disk.Free) >= now.FreeForIndexes // Other files can have filled a shared disk for a while.
	next.RestartBuildsIndex = last.RestartBuildsIndex || last.IndexLacksRoom && (!isSameVolume || isFreed)
	next.RestartFreesSpace = now.Full && (last.RestartFreesSpace || now.DeletedSpace > size/20)
	switch {
	case sizing.NearLimit(now.Memory, now.Limit):
		next.Memory = cmp.Or(last.Memory, now.Memory)
		next.RestartFreesMemory = last.RestartFreesMemory || now.DeletedMemory > now.Limit/5
	case now.Memory > 0 && now.Memory < now.Limit*2/3:
		next.Memory, next.RestartFreesMemory = 0, false
	}
	return next
}
