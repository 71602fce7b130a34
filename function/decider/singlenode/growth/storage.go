package growth

import (
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// expansionTime is how long a driver may take to expand a volume, before that counts as a failure.
const expansionTime = 10 * time.Minute

// Storage has the facts about the volume.
type Storage struct {
	// Size and Ceiling are from the spec, and Remembered from the status.
	Size, Ceiling, Remembered int64
	// Request and Capacity are those of the PVC. Trouble is what it says about its expansion.
	Request, Capacity int64
	Trouble           string
	// Needs are the last ones of the agent, also of an earlier Pod.
	Needs chroma.Needs
}

// isManaged says whether the size can differ from the spec without a fault.
func (s Storage) isManaged() bool { return s.Ceiling > 0 || s.Remembered > s.Size }

// isShared says whether the volume is a folder on a larger disk. A larger PVC would change nothing there.
func (s Storage) isShared() bool { return s.Capacity > 0 && s.Needs.FileSystem > 2*s.Capacity }

// wanted is the size that would do, if the PVC is smaller.
func (s Storage) wanted() int64 {
	if s.isShared() || s.Needs.Size <= s.Request {
		return 0
	}
	return rounded(s.Needs.Size)
}

// Desired size of the PVC. A larger size in the spec comes first, so that a refusal of it is reported as the user's.
func (s Storage) Desired() int64 {
	switch {
	case s.Request == 0:
		return max(s.Size, s.Remembered)
	case !s.isManaged(), s.Size > s.Request:
		return s.Size
	case s.Capacity == 0: // A PVC without a volume cannot change.
		return s.Request
	}
	return max(s.Request, min(s.wanted(), s.Ceiling))
}

// Grows says whether Desired is the function's own wish for a larger PVC.
func (s Storage) Grows() bool { return s.Request > 0 && s.Desired() > max(s.Request, s.Size) }

// HasOutgrown says whether the PVC is larger than the volume for which the agent has reported its needs.
func (s Storage) HasOutgrown(needs chroma.Needs) bool { return s.Request > needs.FileSystem/4*5 }

// IsShort says whether the advice depends on the StorageClass.
func (s Storage) IsShort() bool { return s.Needs.Full || s.Ceiling > 0 && s.wanted() > 0 }

// present size for the status. Nil: it follows the spec.
func (s Storage) present() *resource.Quantity {
	switch {
	case !s.isManaged():
		return nil
	case s.Request == 0:
		return Quantity(s.Desired())
	}
	return Quantity(s.Request)
}

// Enough is a size that would end the shortage. Empty: the size of the PVC is not the cause.
func (s Storage) Enough() string {
	if s.isShared() {
		return ""
	}
	return Quantity(max(s.wanted(), rounded(2*max(s.Request, s.Size)))).String()
}

func (s Storage) finding(outcome Outcome, previous feature.Condition, now time.Time) finding.Finding {
	found := finding.Finding{Facts: finding.Facts{"more-space": s.Enough()}, Detail: outcome.Storage}
	found.Facts.Set(finding.FixedPVC, outcome.Fixed)
	found.Facts.Set(finding.HasCeiling, s.Ceiling > 0)
	isBlocked := outcome.Storage != ""
	isExpanding := !isBlocked && (s.Grows() || s.Capacity > 0 && s.Capacity < s.Request)
	isStuck := previous.Duration(finding.VolumeGrowing, now) > expansionTime || previous.Reason == finding.VolumeCannotGrow
	// The Pod is not ready then, as after a restore, so no client is refused.
	awaitsIndexes := s.Needs.IndexLacksRoom && s.Ceiling > 0 && !isBlocked && (s.Grows() || s.HasOutgrown(s.Needs))
	switch {
	case s.Needs.Full && !awaitsIndexes:
		found.Reason = finding.VolumeFull
		// The agent notices a larger volume a moment after the PVC has its size.
		isExpanding = isExpanding || s.Needs.Size > 0 && s.Needs.Size <= s.Request
		found.Facts.Set(finding.GrowingPVC, isExpanding)
		if isExpanding || isBlocked && !outcome.Fixed { // A still larger size would not help.
			delete(found.Facts, "more-space")
		}
		found = found.Adding(s.Trouble)
		if s.isShared() {
			found = found.Adding("The volume shares its disk, so other files can have filled it.").In(finding.SharedDisk)
		}
	case s.Ceiling == 0:
	case isBlocked:
		found.Reason = finding.VolumeCannotGrow
	case isExpanding && isStuck && !s.Grows():
		found.Reason = finding.VolumeCannotGrow
		return found.Adding("Its driver has not expanded it yet.").Adding(s.Trouble)
	case isExpanding:
		facts := finding.Facts{"size": Quantity(s.Capacity).String(), "more-space": Quantity(s.Desired()).String()}
		return finding.New(finding.VolumeGrowing, facts)
	case s.wanted() > 0 && !s.HasOutgrown(s.Needs): // A step that the ceiling has cut short can be enough.
		found.Reason = finding.VolumeAtCeiling
	}
	return found
}
