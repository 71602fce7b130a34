package backup

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Restored is the last successful restore of an object. Zero: none is known.
type Restored struct {
	// snapshot is the ID of the backup, or its beginning. Empty: it is unknown, or only a part was restored.
	snapshot string
	time     time.Time
}

// LastRestored reads the status of a restore. A later restore that fails replaces this status, so the command of the
// CronJob is the memory. Both can be nil.
func LastRestored(status *chroma.RestoreStatus, cronJob *batchv1.CronJob) Restored {
	if status != nil && status.Phase == chroma.RestoreSucceeded {
		return Restored{snapshot: wholeSnapshot(status), time: status.Time.Time}
	}
	if cronJob == nil {
		return Restored{}
	}
	for _, container := range cronJob.Spec.JobTemplate.Spec.Template.Spec.Containers {
		command, _ := arguments.Parse[arguments.Backup](container.Args) // Export has the same flag.
		snapshot, text, _ := strings.Cut(command.Restored, "@")
		at, err := time.Parse(time.RFC3339, text)
		if err == nil {
			return Restored{snapshot: snapshot, time: at}
		}
	}
	return Restored{}
}

// wholeSnapshot names the backup of which a restore has left out nothing. For files, only the request has the ID.
func wholeSnapshot(status *chroma.RestoreStatus) string {
	var request chroma.RestoreRequest
	_ = json.Unmarshal([]byte(status.Request), &request) // A restore that the spec has started has no request.
	switch {
	case !request.Choice.All(), request.At != nil:
		return ""
	case status.Snapshot != "", request.Snapshot == "latest":
		return status.Snapshot
	}
	return request.Snapshot
}

// argument is the value of the agent's flag.
func (r Restored) argument() string {
	if r.time.IsZero() {
		return ""
	}
	return r.snapshot + "@" + r.time.UTC().Format(time.RFC3339)
}

// EndLoss returns a backup, which can be nil, without a loss that the restore has repaired since. If the loss names a
// second, the whole backup lacks the records too.
func (r Restored) EndLoss(last *chroma.BackupStatus) *chroma.BackupStatus {
	if last == nil || last.Loss == nil || last.Loss.At != nil {
		return last
	}
	if r.snapshot == "" || !strings.HasPrefix(last.Loss.Snapshot, r.snapshot) || r.time.Before(last.Time.Time) {
		return last
	}
	ended := *last
	ended.Loss = nil
	ended.Message = finding.Append(last.Message, fmt.Sprintf("The backup %.8s has been restored since.", r.snapshot))
	return &ended
}

// WarnsOfLoss says whether a backup, which can be nil, has a loss whose week has not passed.
func WarnsOfLoss(last *chroma.BackupStatus, now time.Time) bool {
	return last != nil && last.Loss != nil && now.Before(last.Loss.WarnUntil.Time)
}
