package volume

import "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"

// A remedy for a collection.
type remedy string

const (
	remedyNone remedy = "None"
	// remedyRebuild builds a damaged index again from the log.
	remedyRebuild remedy = "Rebuild"
	// remedySetAside renames an index that the server cannot read. Records and documents are then served, without the lost vectors.
	remedySetAside remedy = "SetAside"
	// remedyCompleteLog writes the vectors of a readable index into the log.
	remedyCompleteLog remedy = "CompleteLog"
)

// remedy for the collection. space says whether the missing vectors fit into the log.
func (c *Check) remedy(space bool) remedy {
	switch {
	case c.Index == IndexDamaged && c.Rebuildable():
		return remedyRebuild
	case c.Index == IndexDamaged && c.index == nil:
		return remedySetAside
	case c.index != nil && c.MissingInLog > 0 && space:
		return remedyCompleteLog
	default:
		return remedyNone
	}
}

// A Report of what Prepare found and did. It names the collections.
type Report struct {
	// Rebuilt collections had a damaged index. The log restores all their records.
	Rebuilt []string
	// Damaged collections have a damaged index, and the log cannot restore all their records.
	Damaged []string
	// NotBuilt collections have a damaged index, and the memory limit is too small to build it.
	NotBuilt []string
	// Unlogged collections have records that the log cannot restore.
	Unlogged []string
	// Kept says that the server keeps the log.
	Kept bool
	// OnlyInLog says that a damaged index was not built, and the log has vectors of it.
	OnlyInLog bool
	// Full says that the volume has too little free space for the log.
	Full bool
	// WithoutWAL says that SQLite cannot use its WAL mode.
	WithoutWAL bool
}

// add a collection after its remedy.
func (r *Report) add(c *Check) {
	r.OnlyInLog = r.OnlyInLog || c.onlyInLog()
	switch {
	case c.notBuilt:
		r.NotBuilt = append(r.NotBuilt, c.Name)
	case c.Index == IndexDamaged && c.Rebuildable():
		r.Rebuilt = append(r.Rebuilt, c.Name)
	case c.Index == IndexDamaged:
		r.Damaged = append(r.Damaged, c.Name)
	case !c.Rebuildable():
		r.Unlogged = append(r.Unlogged, c.Name)
	}
}

// logComplete says whether a power failure cannot lose records.
func (r *Report) logComplete() bool {
	return r.Kept && len(r.Damaged)+len(r.NotBuilt)+len(r.Unlogged) == 0
}

const messageFull = "Less than 15 % of the volume is free, so Chroma deletes the log."

// status of the volume for the function: the worst of what the report has.
func (r *Report) status() v1alpha1.VolumeStatus {
	switch {
	case len(r.Damaged) > 0:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeIndexDamaged, Collections: r.Damaged}
	case len(r.NotBuilt) > 0:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeIndexNotBuilt, Collections: r.NotBuilt}
	case r.Full:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeLogIncomplete, Message: messageFull}
	case !r.Kept:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeLogIncomplete, Message: "Chroma does not keep the log."}
	case len(r.Unlogged) > 0:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeLogIncomplete, Collections: r.Unlogged}
	case len(r.Rebuilt) > 0:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeIndexRebuilt, Collections: r.Rebuilt}
	default:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact}
	}
}
