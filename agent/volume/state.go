package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/report"
	"github.com/function-chroma/function-chroma/agent/volume/versions"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// fileState is the file beside the database that stores the state.
const fileState = "function-chroma.json"

// A Host identifies where the files were last written. On the same host, the page cache still has what the last server wrote, so the
// index cannot be damaged by a power failure.
type Host struct {
	// Boot is the boot ID of the node. Empty: unknown.
	Boot string `json:"boot"`
	// PVC is the UID of the PersistentVolumeClaim. A restored or cloned volume has another one.
	PVC string `json:"pvc"`
}

// state that the volume remembers.
type state struct {
	Host Host `json:"host"`
	// KeepLog says that the server should keep the log, if the format of the data is known.
	KeepLog bool `json:"keepLog"`
	// LogComplete says that the log had all records, and that the server keeps the log since then.
	LogComplete bool `json:"logComplete"`
	// WholeLog says that the log also has all documents and metadata, since the start of the history in the database. An older agent, which
	// does not keep that true, drops this field.
	WholeLog bool `json:"wholeLog,omitempty"`
	// HistoryShortened says that the log has less history than the user wants, because space was short.
	HistoryShortened bool `json:"historyShortened,omitempty"`
	// CompactionFailure is the error that keeps the agent from compacting the log.
	CompactionFailure string `json:"compactionFailure,omitempty"`
	// Erased is the result of the last request to compact the volume.
	Erased *v1alpha1.CompactResult `json:"erased,omitempty"`
	// Copied is set in a copy of the database. The copy has all writes before this time.
	Copied time.Time `json:"copied,omitzero"`
	// OnlyInLog says that an index could lack vectors that the log has. Then the server must not delete the log, even if the volume is full.
	OnlyInLog bool `json:"onlyInLog,omitempty"`
	// CheckAll says that the user wants the next start to compare every vector.
	CheckAll bool `json:"checkAll,omitempty"`
	// Record of the versions that opened the data.
	Record versions.Record `json:"record"`
	// Prepared is the last status. While the server runs, only its log can change it.
	Prepared *v1alpha1.VolumeStatus `json:"prepared,omitempty"`
	// Doubt says why the data may not be protected, although it was intact before the server started.
	Doubt string `json:"doubt,omitempty"`
	// SuspectVectors says that the log has got vectors of a damaged index, and that no status has said so yet.
	SuspectVectors bool `json:"suspectVectors,omitempty"`
	// Stall of the running server. Nil: there is none.
	Stall *stall `json:"stall,omitempty"`
	// RestartedFor is the entry of the log for which the agent has last asked for a restart.
	RestartedFor int64 `json:"restartedFor,omitempty"`
	// Changed says that the status has changed since the server started.
	Changed bool `json:"changed,omitempty"`
	// Checked is when the data was last checked.
	Checked time.Time `json:"checked,omitzero"`
	// BackedUp is when the last successful backup was started.
	BackedUp time.Time `json:"backedUp,omitzero"`
}

// status of the volume now. Nil: no agent has prepared it.
func (s state) status() *v1alpha1.VolumeStatus {
	if s.Prepared == nil {
		return nil
	}
	status := s.Stall.report(report.UnlessAtRisk(*s.Prepared, report.Doubt(s.Doubt)))
	status.HistoryShortened, status.Compact = s.HistoryShortened && s.WholeLog, s.Erased
	return &status
}

// protected says whether the last status promises that a power failure loses nothing.
func (s state) protected() bool {
	return s.Prepared != nil && report.Protected(s.Prepared.State)
}

// onlyInLog is OnlyInLog, unless an earlier release has set it only because it did not know the version of the server.
func (s state) onlyInLog() bool {
	unknownVersion := s.Prepared != nil && s.Prepared.State == v1alpha1.VolumeNotChecked && !s.KeepLog && s.Doubt == ""
	return s.OnlyInLog && !unknownVersion
}

// trusted says whether the page cache still has all writes to intact indexes. The last server must have run on this host, and the agent must
// have counted all its starts.
func (s state) trusted(host Host, starts int) bool {
	if host.Boot == "" || s.Host != host || s.Record.Starts != starts || s.CheckAll || s.Prepared == nil {
		return false
	}
	return s.protected() || s.Prepared.State == v1alpha1.VolumeLogIncomplete
}

// isCopy says whether the data was restored or cloned since the last start.
func (s state) isCopy(now Host) bool { return !s.Copied.IsZero() || s.Host.PVC != now.PVC }

// distrustLog before the server keeps the log again. Otherwise, after an interruption, the log would count as complete, although the server
// has deleted entries.
func (s *state) distrustLog(folder string) error {
	if !s.LogComplete && !s.WholeLog {
		return nil
	}
	s.LogComplete, s.WholeLog = false, false
	return writeState(folder, *s)
}

// reportLog as incomplete if the data was intact until now, and say whether it did.
func (s *state) reportLog(disk disk) bool {
	if s.LogComplete || !s.protected() {
		return false
	}
	s.Prepared.State, s.Prepared.Collections, s.Prepared.Message = v1alpha1.VolumeLogIncomplete, nil, "Chroma has deleted a part of the log."
	if disk.full() {
		s.Prepared.Message = messageFull
	}
	return true
}

func readState(folder string) (state, error) {
	text, err := os.ReadFile(filepath.Join(folder, fileState))
	if errors.Is(err, fs.ErrNotExist) {
		return state{}, nil
	}
	if err != nil {
		return state{}, fmt.Errorf("cannot read %s: %w", fileState, err)
	}
	s := state{}
	// After a power failure the file can be old or empty. Then everything is checked.
	if json.Unmarshal(text, &s) != nil {
		return state{}, nil
	}
	return s, nil
}

// writeState replaces the file, and syncs it before the server starts.
func writeState(folder string, s state) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("cannot write %s: %w", fileState, err)
		}
	}()
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	path := filepath.Join(folder, fileState)
	file, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Rename(path+".new", path); err != nil {
		return err
	}
	names, err := os.Open(folder)
	if err != nil {
		return err
	}
	return errors.Join(names.Sync(), names.Close())
}
