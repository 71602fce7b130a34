// Package growth lets the volume and the memory of a single node follow its data, up to the ceilings in the spec.
//
// The next size is the largest that the ceiling and the platform allow, and a size that cannot be had is taken back.
// The spec never changes. The status remembers the present sizes, and the decider uses them in place of smaller ones.
// All sizes are in bytes, and 0 stands for none.
package growth

import (
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// cleanupPause is the least time between two restarts that only free what deleted data holds.
const cleanupPause = 10 * time.Minute

// Remembered is what one reconciliation tells the next.
type Remembered struct {
	Sizes   chroma.Sizes
	Kill    *chroma.Kill
	Cleanup *metav1.Time
}

// Input has the facts of one reconciliation.
type Input struct {
	Storage Storage
	Memory  Memory
	// Cleanup is when the server last restarted to free what deleted data held.
	Cleanup *metav1.Time
	Now     time.Time
}

// NeedsRestart says whether a new Pod with the same sizes ends a shortage.
func (in Input) NeedsRestart() bool {
	needs := in.Memory.Needs // These are from the present Pod.
	return needs.RestartBuildsIndex || in.mayCleanUp() && (needs.RestartFreesMemory || needs.RestartFreesSpace)
}

// GrowsForIndexes says whether the present Pod cannot serve all collections, and the ceilings allow one that can.
func (in Input) GrowsForIndexes() bool {
	m, s := in.Memory, in.Storage
	if m.Needs.IndexLacksRoom {
		return s.Ceiling > 0 && !s.IsShared() && (s.Grows() || s.HasOutgrown(m.Needs))
	}
	return m.Spec > 0 && m.Ceiling > m.PodLimit && (m.IndexNotBuilt || m.Needs.Memory > m.PodLimit)
}

func (in Input) mayCleanUp() bool {
	return in.Cleanup == nil || in.Now.Sub(in.Cleanup.Time) > cleanupPause
}

// An Outcome is what the decider has found out about the wishes of an Input.
type Outcome struct {
	// Storage says why the PVC does not get the desired size.
	Storage string
	// Limit is the next memory limit that the platform allows. 0: the limit stays.
	Limit int64
	// Memory says why no Pod with a larger limit could start.
	Memory string
	// Fixed says that the StorageClass cannot expand the PVC.
	Fixed bool
	// Restarts says that this reconciliation deletes the Pod for NeedsRestart.
	Restarts bool
}

// Decide returns the condition CapacityAvailable, from the first shortage on, and what to remember.
func Decide(of feature.Input, in Input, outcome Outcome) (feature.Result, Remembered) {
	next, ofMemory := in.decideMemory(outcome)
	next.Sizes.Storage, next.Sizes.RefusedStorage = in.Storage.remembered()
	next.Sizes.StorageWait = in.Storage.wait()
	var ofCleanup finding.Finding
	switch {
	case outcome.Restarts && !in.Memory.Needs.RestartBuildsIndex:
		next.Cleanup = new(metav1.NewTime(in.Now.Truncate(time.Second)))
		ofCleanup = finding.New(finding.FreeingDeletedData, nil)
	case !in.mayCleanUp():
		next.Cleanup = in.Cleanup
	}
	found := worst(ofCleanup, in.Storage.finding(outcome), ofMemory)
	if found.Level() == finding.Good && !of.Previous.Exists() {
		return feature.Result{}, next
	}
	status, ttl := protocol.Status(found.Level() == finding.Good), time.Duration(0)
	if found.Level() == finding.Waiting {
		status, ttl = metav1.ConditionUnknown, 2*time.Second // Crossplane does not watch the PVC.
		if of.Previous.Duration(found.Reason, in.Now) > time.Minute {
			ttl = feature.TTLWaiting
		}
	}
	return feature.Result{Conditions: of.Report(finding.CapacityAvailable, status, found), TTL: ttl}, next
}

// worst of the findings. Refused writes come before a kill, and both before the warnings and the waits.
func worst(all ...finding.Finding) finding.Finding {
	for _, why := range []finding.Reason{
		finding.FreeingDeletedData, finding.VolumeFull, finding.RecentlyKilled,
		finding.MemoryCannotGrow, finding.VolumeCannotGrow, finding.MemoryAtCeiling, finding.VolumeAtCeiling,
		finding.MemoryGrowing, finding.VolumeGrowing,
	} {
		for _, found := range all {
			if found.Reason == why {
				return found
			}
		}
	}
	return finding.New(finding.EnoughCapacity, nil)
}

// Bytes of a quantity, which can be nil.
func Bytes(of *resource.Quantity) int64 {
	if of == nil {
		return 0
	}
	return of.Value()
}

// Quantity of some bytes, with a unit like Gi if they allow one.
func Quantity(bytes int64) *resource.Quantity { return resource.NewQuantity(bytes, resource.BinarySI) }

// stepAt is the distance between the sizes that a user would write. Cloud disks have whole Gi.
func stepAt(bytes int64) int64 {
	if bytes > 1<<30 {
		return 1 << 30
	}
	return 50 << 20
}

func rounded(bytes int64) int64 { return (bytes + stepAt(bytes) - 1) / stepAt(bytes) * stepAt(bytes) }

func roundedDown(bytes int64) int64 { return bytes / stepAt(bytes) * stepAt(bytes) }
