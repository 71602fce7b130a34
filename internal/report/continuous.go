package report

import (
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const (
	// PathStep takes POST on the port for backups with a cursor, and answers with the changes since.
	PathStep = "/step"
	// PathContinuous takes POST on the port for backups with a Continuous. The answer has no body.
	PathContinuous = "/continuous"
	// PathStop takes POST on the port for backups. The headers of its answer come when the server's Pod begins to stop,
	// and a Stop follows when the last step is due.
	PathStop = "/stop"
	// PathLastStep takes POST on the port for backups with a LastStep. The agent then ends.
	PathLastStep = "/last-step"
	// PathCurrent answers GET on Port in the Pod of a continuous backup: 200 within the ToleratedDelay, and otherwise 503.
	PathCurrent = "/current"
)

// ToleratedDelay of a continuous backup. An ordinary restart of the server takes less.
func ToleratedDelay(interval time.Duration) time.Duration { return max(time.Minute, 3*interval) }

// Continuous is the progress of a continuous backup. Its times are from the clock of the server's Node.
type Continuous struct {
	// Until this time, the repository has all writes. Zero: unknown.
	Until time.Time `json:"until,omitzero"`
	// Lost says that the repository no longer has what it had. Until is then zero.
	Lost bool `json:"lost,omitempty"`
	// DelaySeconds is the time since Until, or since the start of the agent if that is unknown.
	DelaySeconds float64 `json:"delaySeconds"`
	// IntervalSeconds is the time between two steps. 0: the agent has not heard from the continuous backup.
	IntervalSeconds float64 `json:"intervalSeconds,omitempty"`
}

// ContinuousEvents is the termination message of the container that reports for a continuous backup.
type ContinuousEvents struct {
	// Backup is the last full backup that this Pod has created. It can be incomplete.
	Backup *chroma.BackupStatus `json:"backup,omitempty"`
	// Ahead is the last backup if the volume lacks writes of it.
	Ahead chroma.NewerBackup `json:"ahead,omitzero"`
	// Problem says why the continuous backup is delayed. Empty: it is not, or it is only busy with a full backup.
	Problem string `json:"problem,omitempty"`
	// Warning is about a failure that delays nothing yet.
	Warning string `json:"warning,omitempty"`
	// LastStep is that of the last server that has stayed away after its stop.
	LastStep LastStep `json:"lastStep,omitzero"`
}

// VariablePodUID tells the agent beside the server the UID of its Pod.
const VariablePodUID = "POD_UID"

// A Stop of the server asks the continuous backup for a last step.
type Stop struct {
	// PodUID is that of the server.
	PodUID string `json:"podUID"`
	// Ended says that the server can acknowledge no more writes.
	Ended bool `json:"ended"`
}

// A LastStep says what the repository has of a server that has stopped.
type LastStep struct {
	// PodUID is that of the server.
	PodUID string `json:"podUID"`
	// Saved says that the repository has every write that the server has acknowledged.
	Saved bool `json:"saved"`
	// Until this time, the repository has all writes. Zero: unknown.
	Until time.Time `json:"until,omitzero"`
	// Cause says why later writes are not saved.
	Cause string `json:"cause,omitempty"`
}
