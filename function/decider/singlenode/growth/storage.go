package growth

import (
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// expansionTime is how long a driver may take to expand a volume, before that counts as a failure.
const expansionTime = 10 * time.Minute

// An Expansion says how far the driver has come with the request of a PVC.
type Expansion int

const (
	// Expanded means that the volume has the requested size, or gets it when a Pod mounts it.
	Expanded Expansion = iota
	// Expanding means that the driver has not finished.
	Expanding
	// Failing means that the driver keeps reporting an error, or takes too long. Some drivers do that while a Pod uses the volume.
	Failing
	// Infeasible means that the driver has given up this size. It would try a smaller one.
	Infeasible
)

// Storage has the facts about the volume.
type Storage struct {
	// Size and Ceiling are from the spec. Remembered and Refused are from the status.
	Size, Ceiling, Remembered, Refused int64
	// Request and Capacity are those of the PVC.
	Request, Capacity int64
	// Allowed is the largest request that the namespace allows, and Rule names what sets it. Without a Rule, there is no limit.
	Allowed int64
	Rule    string
	// Trouble is the driver's last error about its Expansion.
	Expansion Expansion
	Trouble   string
	// Needs are the last ones of the agent, also of an earlier Pod.
	Needs chroma.Needs
	// LastWait is from the status. It can be nil.
	LastWait *chroma.StorageWait
	Now      time.Time
}

// isManaged says whether the size can differ from the spec without a fault.
func (s Storage) isManaged() bool { return s.Ceiling > 0 || s.Remembered > s.Size }

// IsShared says whether the volume is a folder on a disk, instead of the PVC's own file system. A larger PVC would change nothing there.
func (s Storage) IsShared() bool {
	isLarger := s.Needs.FileSystem > max(s.Request, s.Capacity)/10*11
	return s.Capacity > 0 && (s.Needs.NodeDisk || isLarger || s.isOnSmallDisk())
}

// isOnSmallDisk says whether the file system stays at most half as large as the PVC. That needs time to show, because right after an
// expansion, the agent's last report is about a smaller file system too.
func (s Storage) isOnSmallDisk() bool { return s.Expansion == Expanded && s.isOverdue() }

// wait of the volume for the requested size. It is nil if the volume has that size, and begins again when the PVC changes.
func (s Storage) wait() *chroma.StorageWait {
	lacksCapacity := s.Needs.Full && s.Needs.Size > 0 && s.Needs.Size <= s.Capacity
	switch last := s.LastWait; {
	case s.Expansion == Expanded && !lacksCapacity:
		return nil
	case last != nil && last.Request.Value() == s.Request && last.Capacity.Value() == s.Capacity:
		return last
	}
	return &chroma.StorageWait{Since: metav1.NewTime(s.Now.Truncate(time.Second)), Request: *Quantity(s.Request), Capacity: *Quantity(s.Capacity)}
}

func (s Storage) isOverdue() bool {
	wait := s.wait()
	return wait != nil && s.Now.Sub(wait.Since.Time) > expansionTime
}

// wanted is the size that would do, if the PVC is smaller. A size that the storage has refused waits for the agent's next need.
func (s Storage) wanted() int64 {
	if s.IsShared() || s.Needs.Size <= s.Request || s.Needs.Size == s.Refused {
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
	case s.Expansion == Infeasible:
		return s.takenBack(roundedDown((s.Capacity + s.Request) / 2))
	case s.Expansion != Expanded && s.Ceiling > 0 && s.Ceiling < s.Request:
		return s.takenBack(s.Ceiling)
	case s.Rule != "":
		return max(s.Request, min(s.wanted(), s.Ceiling, roundedDown(s.Allowed)))
	}
	return max(s.Request, min(s.wanted(), s.Ceiling))
}

// takenBack returns a request that is nearer to a size. It stays above the capacity, because Kubernetes allows no other.
func (s Storage) takenBack(to int64) int64 {
	if s.Ceiling > 0 {
		to = min(to, s.Ceiling)
	}
	return min(s.Request, max(to, s.Size, Above(s.Capacity)))
}

// Above returns the next round size.
func Above(bytes int64) int64 { return rounded(bytes + 1) }

// Grows says whether Desired is the function's own wish for a larger PVC.
func (s Storage) Grows() bool { return s.Request > 0 && s.Desired() > max(s.Request, s.Size) }

// Resizes says whether Desired is the function's own wish for another size.
func (s Storage) Resizes() bool { return s.Grows() || s.isManaged() && s.Desired() < s.Request }

// HasOutgrown says whether the PVC is larger than the volume for which the agent has reported its needs.
func (s Storage) HasOutgrown(needs chroma.Needs) bool { return s.Request > needs.FileSystem/4*5 }

// IsShort says whether the next size or the advice depends on the StorageClass and on the rules of the namespace.
func (s Storage) IsShort() bool { return s.Needs.Full || s.Ceiling > 0 && s.wanted() > 0 }

// remembered returns the sizes for the status. Nil: the present size follows the spec, or none is refused.
func (s Storage) remembered() (present, refused *resource.Quantity) {
	if !s.isManaged() {
		return nil, nil
	}
	if s.Needs.Size > 0 && (s.Expansion == Infeasible || s.Needs.Size == s.Refused) {
		refused = Quantity(s.Needs.Size)
	}
	if s.Request == 0 {
		return Quantity(s.Desired()), refused
	}
	return Quantity(s.Request), refused
}

// Enough is a size that would end the shortage. Empty: the size of the PVC is not the cause.
func (s Storage) Enough() string {
	if s.IsShared() {
		return ""
	}
	return Quantity(max(s.wanted(), rounded(2*max(s.Request, s.Size)))).String()
}

// A course says what becomes of the size of the PVC.
type course int

const (
	// rests: nothing enlarges the PVC.
	rests course = iota
	grows
	// isRefused: the StorageClass or the namespace allows no larger request.
	isRefused
	// isStuck: the driver does not finish.
	isStuck
	// isInfeasible: the driver has given up, and there is no smaller size to try.
	isInfeasible
)

// course of the size, and what users should know about it.
func (s Storage) course(outcome Outcome) (course, string) {
	switch {
	case s.IsShared():
		return rests, ""
	case outcome.Storage != "":
		return isRefused, outcome.Storage
	case s.Resizes():
		return grows, ""
	case s.Expansion == Infeasible:
		return isInfeasible, finding.Append("Its driver cannot provide "+Quantity(s.Request).String()+".", s.Trouble)
	case s.Expansion == Failing, s.Expansion == Expanding && s.isOverdue():
		return isStuck, finding.Append("Its driver has not expanded it yet.", s.Trouble)
	case s.Expansion == Expanding:
		return grows, ""
	case s.Rule != "" && min(s.wanted(), s.Ceiling) > s.Request && !s.HasOutgrown(s.Needs):
		return isRefused, s.Rule + " allows no larger PVC."
	case s.Needs.Full && s.Needs.Size > 0 && (s.Needs.Size <= s.Request || s.Needs.Size == s.Refused):
		return grows, "" // The agent notices a larger volume a moment after the PVC has its size.
	}
	return rests, ""
}

func (s Storage) finding(outcome Outcome) finding.Finding {
	next, detail := s.course(outcome)
	found := finding.Finding{Facts: finding.Facts{"more-space": s.Enough()}, Detail: detail}
	found.Facts.Set(finding.FixedPVC, outcome.Fixed)
	found.Facts.Set(finding.HasCeiling, s.Ceiling > 0)
	found.Facts.Set(finding.GrowingPVC, next == grows)
	found.Facts.Set(finding.StuckPVC, next == isStuck)
	if next != rests && !(next == isRefused && outcome.Fixed) { // A still larger size would not help.
		delete(found.Facts, "more-space")
	}
	if half := roundedDown((s.Capacity + s.Request) / 2); next == isInfeasible && s.Size == s.Request && half > s.Capacity {
		found.Facts["less-space"] = Quantity(half).String()
	}
	// The Pod is not ready then, as after a restore, so no client is refused.
	awaitsIndexes := s.Needs.IndexLacksRoom && s.Ceiling > 0 && (next == grows || next == rests) && (s.Grows() || s.HasOutgrown(s.Needs))
	switch {
	case s.Needs.Full && s.Needs.NodeDisk:
		found.Reason = finding.VolumeFull
		return found.Adding("The volume shares the Node's own disk. The server leaves enough of it free that the kubelet evicts no Pods.").In(finding.SharedDisk)
	case s.Needs.Full && s.IsShared():
		found.Reason = finding.VolumeFull
		return found.Adding("The volume shares its disk, so other files can have filled it.").In(finding.SharedDisk)
	case s.Needs.Full && !awaitsIndexes:
		found.Reason = finding.VolumeFull
	case next == isRefused, next == isStuck, next == isInfeasible:
		found.Reason = finding.VolumeCannotGrow
	case s.Ceiling == 0:
	case next == grows:
		facts := finding.Facts{"size": Quantity(s.Capacity).String(), "more-space": Quantity(s.Desired()).String()}
		return finding.New(finding.VolumeGrowing, facts)
	case s.wanted() > 0 && !s.HasOutgrown(s.Needs): // A step that the ceiling has cut short can be enough.
		found.Reason = finding.VolumeAtCeiling
	}
	return found
}
