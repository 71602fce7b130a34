package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/words"
)

// A remedy for the index of a collection.
type remedy string

const (
	remedyNone remedy = "None"
	// remedyRebuild builds a damaged index again, from all vectors that are left.
	remedyRebuild remedy = "Rebuild"
	// remedyConnect builds an index again that has all vectors, because searches cannot find all of them, or a file lacks its end.
	remedyConnect remedy = "Connect"
	// remedyConvert builds an intact index again, because the next server refuses its files.
	remedyConvert remedy = "Convert"
	// remedyRemoveAside removes the indexes that were set aside, because the index and the log have all vectors again.
	remedyRemoveAside remedy = "RemoveAside"
)

// remedy for the index. One that the server can use is replaced only by a better one.
func (c *Check) remedy() remedy {
	switch {
	case c.foreignIDs && c.WithoutVector > 0: // With the right file, the index can still have all vectors.
		return remedyNone
	case c.Index == IndexDamaged && c.broken:
		return remedyRebuild
	// If the log has only some vectors, and shows that they are old, a new index would hide that the others are old too.
	case c.Index == IndexDamaged && c.correctable > 0 && (c.stale == 0 || c.MissingInLog == 0):
		return remedyRebuild
	case c.Index == IndexIntact && c.refused:
		return remedyConvert
	case c.Index == IndexIntact && (c.index.Cut() || !c.index.Connected(c.Parameters.Space == "ip")):
		return remedyConnect
	case c.Index == IndexIntact && c.MissingInLog == 0:
		return remedyRemoveAside
	}
	return remedyNone
}

// An outcome says what became of an index.
type outcome int

const (
	outcomeUnchanged outcome = iota
	outcomeBuilt
	// outcomeLeftToServer: the index is deleted, and the server builds it from the log.
	outcomeLeftToServer
	// outcomeNotBuilt: the memory limit or the volume is too small.
	outcomeNotBuilt
)

// A Report of what prepare.Run found and did. It names the collections.
type Report struct {
	// Rebuilt collections had a damaged index. The new one has all their records.
	Rebuilt []string
	// Damaged collections have a damaged index, and lack vectors.
	Damaged []string
	// NotBuilt collections have a damaged index, and the memory limit or the volume is too small to build it.
	NotBuilt []string
	// Unlogged collections have records that the log cannot restore.
	Unlogged []string
	// Unknown collections have an index that this package does not understand. WhyUnknown says why, for one of them.
	Unknown    []string
	WhyUnknown string
	// SuspectVectors says that the log lacked vectors, and that those from a damaged index or from earlier writes replace them.
	SuspectVectors bool
	// Failure says why an index could not be built.
	Failure string
	// Unblocked says, in sentences, what the agent has changed in entries that the server could not apply.
	Unblocked []string
	// Converted says, as a sentence, what the agent has changed in the table migrations.
	Converted string
	// Kept says that the server keeps the log.
	Kept bool
	// Log is its state after the steps so far.
	Log state.Log
	// MayCompact says that the agent knows the next server, and has not yet compacted the log to make room.
	MayCompact bool
	// Server that loads the indexes next.
	Server hnsw.Server
	// CompactionFailure says why the log could not be compacted or made whole.
	CompactionFailure string
	// HistoryShortened says that the agent has merged entries to make room.
	HistoryShortened bool
	// OnlyInLog says that a damaged index was not built, and the log has vectors of it.
	OnlyInLog bool
	// Lacking is the size of the indexes that were not built, because they do not fit on the volume.
	Lacking int64
	// Full says that the volume has too little free space to complete the log.
	Full bool
	// WithoutWAL says that SQLite cannot use its WAL mode.
	WithoutWAL bool
}

// add a collection after its remedy.
func (r *Report) add(c *Check, result outcome) {
	r.OnlyInLog = r.OnlyInLog || result != outcomeBuilt && c.onlyInLog()
	r.SuspectVectors = r.SuspectVectors || c.hasEarlier || result == outcomeBuilt && c.takesSuspectVectors()
	switch {
	case c.Index == IndexUnknown:
		r.Unknown, r.WhyUnknown = append(r.Unknown, c.Name), c.Damage
	case result == outcomeNotBuilt:
		r.NotBuilt = append(r.NotBuilt, c.Name)
	case c.Index == IndexDamaged && (result == outcomeUnchanged || c.WithoutVector > 0):
		r.Damaged = append(r.Damaged, c.Name)
	case c.MissingInLog > 0:
		r.Unlogged = append(r.Unlogged, c.Name)
	case c.Index == IndexDamaged:
		r.Rebuilt = append(r.Rebuilt, c.Name)
	}
}

// LogComplete says whether a power failure cannot lose records.
func (r *Report) LogComplete() bool {
	return r.Kept && len(r.Damaged)+len(r.NotBuilt)+len(r.Unlogged)+len(r.Unknown) == 0
}

// Status of the volume for the function.
func (r *Report) Status() v1alpha1.VolumeStatus {
	status := r.worst()
	if len(r.Rebuilt) > 0 && status.State != v1alpha1.VolumeIndexRebuilt {
		status.Message += fmt.Sprintf(" Damaged indexes that were built again: %d, such as that of %q.", len(r.Rebuilt), r.Rebuilt[0])
	}
	if r.Lacking > 0 {
		status.Message += " The new indexes need " + words.Size(r.Lacking) + " of free space."
	}
	if r.Failure != "" {
		status.Message += " The agent " + r.Failure + ". The server builds it if the log has all vectors."
	}
	sentences := slices.Concat([]string{status.Message}, r.Unblocked, []string{r.Converted})
	status.Message, status.WithoutWAL = strings.TrimSpace(strings.Join(sentences, " ")), r.WithoutWAL
	return status
}

// worst of what the report has.
func (r *Report) worst() v1alpha1.VolumeStatus {
	switch {
	case len(r.Damaged) > 0:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeIndexDamaged, Collections: r.Damaged}
	case len(r.NotBuilt) > 0:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeIndexNotBuilt, Collections: r.NotBuilt}
	case len(r.Unknown) > 0:
		return v1alpha1.VolumeStatus{
			State: v1alpha1.VolumeNotChecked, Collections: r.Unknown,
			Message: fmt.Sprintf("The agent has left the index of %q unchanged: %s.", r.Unknown[len(r.Unknown)-1], r.WhyUnknown),
		}
	case r.Full && !r.Kept:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeLogIncomplete, Message: report.MessageFull}
	case !r.Kept:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeLogIncomplete, Message: report.MessageUnkeptLog}
	case len(r.Unlogged) > 0:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeLogIncomplete, Collections: r.Unlogged}
	case len(r.Rebuilt) > 0:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeIndexRebuilt, Collections: r.Rebuilt}
	default:
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeIntact}
	}
}

// HasOnlyIntactIndexes says whether the check has left no index in doubt.
func (r *Report) HasOnlyIntactIndexes() bool {
	return len(r.Damaged)+len(r.NotBuilt)+len(r.Unknown) == 0 && !r.OnlyInLog && r.Failure == ""
}
