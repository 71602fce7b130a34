// Package state is what the agent remembers about a volume, in a file beside the database.
package state

import (
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/receipt"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// A Host identifies where the files were last written. On the same host, the page cache still has what the last server wrote, so the
// index cannot be damaged by a power failure.
type Host struct {
	// Boot is the boot ID of the node. Empty: unknown.
	Boot string `json:"boot"`
	// PVC is the UID of the PersistentVolumeClaim. A restored or cloned volume has another one.
	PVC string `json:"pvc"`
}

// State is what the volume remembers. Its parts last for different times. The file has all their keys side by side.
type State struct {
	Lasting
	Origin
	Findings
	Start
}

// Lasting facts say what the agent has done with the volume. They survive each start, even one without a database.
type Lasting struct {
	// Checked is when the data was last checked.
	Checked time.Time `json:"checked,omitzero"`
	// Erased is the result of the last request to compact the volume.
	Erased *v1alpha1.CompactResult `json:"erased,omitempty"`
	// BackedUp is when the last successful backup was started.
	BackedUp time.Time `json:"backedUp,omitzero"`
	// Receipt of the last backup or step that the volume has given.
	Receipt receipt.Receipt `json:"receipt,omitzero"`
	// RestartedFor is the entry of the log for which the agent has last asked for a restart.
	RestartedFor int64 `json:"restartedFor,omitempty"`
}

// Origin says where the database comes from. Each start continues it, and each copy of the database includes it.
type Origin struct {
	// Record of the versions that opened the data.
	Record versions.Record `json:"record"`
	// Migration by a server that the agent does not know.
	Migration Migration `json:"migration,omitzero"`
	// Lineage is random, and stays while the log explains each change of the records. Steps continue only a full backup
	// with the same lineage. Empty: no continuous backup has asked for one since.
	Lineage string `json:"lineage,omitempty"`
	// Copied is set in a copy of the database. The copy has all writes before this time.
	Copied time.Time `json:"copied,omitzero"`
}

// Findings about the log and the indexes. The check before a start reads the last ones, and replaces all of them.
type Findings struct {
	Suspicion

	// Log is what the agent vouches for. The file has it as the fields of storedLog.
	Log Log `json:"-"`
	// OnlyInLog says that an index could lack vectors that the log has. Then the server must not delete the log, even if
	// the volume is full.
	OnlyInLog bool `json:"onlyInLog,omitempty"`
	// CompactionFailure is the error that keeps the agent from compacting the log.
	CompactionFailure string `json:"compactionFailure,omitempty"`
	// CheckAll says that the user wants the next start to compare every vector.
	CheckAll bool `json:"checkAll,omitempty"`
}

// Start has the facts of one Pod. The next Pod reads them to choose its check, and keeps none.
type Start struct {
	Host Host `json:"host"`
	// KeepLog says that the server should keep the log, if the format of the data is known.
	KeepLog bool `json:"keepLog"`
	// Tuning that the agent beside the server maintains. Empty: it leaves the database unchanged.
	Tuning v1alpha1.Tuning `json:"tuning,omitempty"`
	// FirstStart is the number of the server's first start in this Pod. 0: unknown.
	FirstStart int `json:"firstStart,omitempty"`
	// ReportedStart is the last start in this Pod after which the agent has looked for torn indexes.
	ReportedStart int `json:"reportedStart,omitempty"`
	// Prepared is the last status. While the server runs, only its log or damage can change it.
	Prepared *v1alpha1.VolumeStatus `json:"prepared,omitempty"`
	// Unprotected says why the data may not be protected, although it was intact before the server started.
	Unprotected string `json:"doubt,omitempty"`
	// Needs of the server for space and memory.
	Needs v1alpha1.Needs `json:"needs,omitzero"`
	// FreeForIndexes is the free space with which another start would build the indexes that did not fit. 0: all did.
	FreeForIndexes int64 `json:"freeForIndexes,omitempty"`
	// Unshrunk is the size of the deleted vectors that this start has left in the indexes. Another start would too.
	Unshrunk int64 `json:"unshrunk,omitempty"`
	// Stall of the running server. Nil: there is none.
	Stall *Stall `json:"stall,omitempty"`
	// Changed says that the status has changed since the server started.
	Changed bool `json:"changed,omitempty"`
	// Synced is a digest of the index files, which the agent has synced after the last server had ended.
	Synced string `json:"synced,omitempty"`
	// LeftWAL says that the agent has ended SQLite's WAL mode after the last server, so the next start resumes it.
	LeftWAL bool `json:"leftWAL,omitempty"`
}

// LastingOn returns the lasting facts for a start on a host. A clone has had no backup and no restart yet.
func (s State) LastingOn(host Host) Lasting {
	lasting := s.Lasting
	if host.PVC != s.Host.PVC {
		lasting.BackedUp, lasting.RestartedFor = time.Time{}, 0
	}
	return lasting
}

// ForCopy returns the state for a copy of the database that has all writes before a time.
func (s State) ForCopy(copied time.Time) State {
	origin := s.Origin
	origin.Copied = copied
	return State{Origin: origin, Log: s.Log.After(DatabaseCopied)}
}

// Status of the volume now. Nil: no agent has prepared it.
func (s State) Status() *v1alpha1.VolumeStatus {
	if s.Prepared == nil {
		return nil
	}
	status := report.UnlessAtRisk(*s.Prepared, report.Unprotected(s.Unprotected))
	if !s.IsDamaged() { // A restart repairs no database.
		status = s.Stall.report(status)
	}
	status.HistoryShortened, status.Compact = s.Log == LogShortened, s.Erased
	if s.Needs != (v1alpha1.Needs{}) {
		status.Needs = &s.Needs
	}
	return new(report.WithSuspectVectors(status, s.SuspectVectors))
}

// Message with the status. Nil: there is none.
func (s State) Message() []byte {
	if s.Prepared == nil {
		return nil
	}
	return report.Message(*s.Status())
}

// protected says whether the last status promises that a power failure loses nothing.
func (s State) protected() bool {
	return s.Prepared != nil && report.Protected(s.Prepared.State)
}

// MayAddTables says whether the agent beside the server may add its tables and triggers: it has prepared the start, and found no damage.
func (s State) MayAddTables() bool {
	return !s.Record.Running().IsZero() && s.Prepared != nil && !s.IsDamaged()
}

// IndexesChecked says whether the agent could check the indexes before this Pod's first server.
func (s State) IndexesChecked() bool {
	return s.Prepared != nil && s.Prepared.State != v1alpha1.VolumeNotChecked && !s.IsDamaged()
}

// ServerRestarted says whether the server has started again without a check, given the number of all its starts.
func (s State) ServerRestarted(starts int) bool { return s.FirstStart != 0 && starts > s.FirstStart }

// Trusted says whether intact indexes still have all writes: in the page cache of this host, or in the synced files with this digest.
// The agent must have counted all starts of the server. A restarted server can have finished a torn index, which then looks whole.
func (s State) Trusted(host Host, starts int, digest string) bool {
	cached, synced := host.Boot != "" && s.Host.Boot == host.Boot, digest != "" && s.Synced == digest
	if !cached && !synced || s.Host.PVC != host.PVC || s.Record.Starts != starts || s.ServerRestarted(starts) || s.CheckAll || s.Prepared == nil {
		return false
	}
	return s.protected() || s.Prepared.State == v1alpha1.VolumeLogIncomplete
}

// Distrust the indexes until a full check has finished, and write the file if the state changes.
func (s *State) Distrust(folder string) error {
	if s.Host.Boot == "" && s.Synced == "" {
		return nil
	}
	s.Host.Boot, s.Synced = "", ""
	return Write(folder, *s)
}

// IsCopy says whether the data was restored or cloned since the last start.
func (s State) IsCopy(now Host) bool { return !s.Copied.IsZero() || s.Host.PVC != now.PVC }

// ReportLog as incomplete if the data was intact until now, and say whether it did.
func (s *State) ReportLog(disk filesystem.Space) bool {
	if s.Log.HasVectors() || !s.protected() {
		return false
	}
	s.Prepared.State, s.Prepared.Collections, s.Prepared.Message = v1alpha1.VolumeLogIncomplete, nil, "Chroma has deleted a part of the log."
	if disk.Scarce() {
		s.Prepared.Message = report.MessageFull
	}
	return true
}
