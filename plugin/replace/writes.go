package replace

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// LastWrites says what becomes of the writes that no backup has yet.
type LastWrites int

// The first three save them. The others say why they stay only on the old volume.
const (
	SavedAlready LastWrites = iota
	SavedByStep
	SavedByBackup
	NoBackups
	NoServer
	Damaged
	Outdated
	HeldByRestore
)

// LastWritesOf a single node.
func LastWritesOf(v *live.View) LastWrites {
	steps := live.ConditionOf(v.Reported(), string(finding.ContinuousBackupReady))
	switch {
	case v.Chroma.Spec.Backup == nil:
		return NoBackups
	case v.LastStepSaved():
		return SavedAlready
	case v.Chroma.Spec.Hibernate, !Serves(v):
		return NoServer
	case live.ConditionOf(v.Reported(), string(finding.DataIntact)).Reason == string(finding.VolumeOutdated):
		return Outdated
	case isDamaged(v):
		return Damaged
	case steps.Reason == string(finding.ContinuousCurrent) && !lacksLastStep(v):
		return SavedByStep
	case v.Restore().Runs(), v.Restore().LacksData(), v.PendingRestore() != nil && !v.PendingRestore().Cancel:
		return HeldByRestore
	}
	return SavedByBackup
}

// Serves says whether the server of a single node answers its clients.
func Serves(v *live.View) bool {
	if v.PodError != nil {
		return live.ConditionOf(v.Reported(), string(finding.ServerReady)).Status == string(metav1.ConditionTrue)
	}
	return live.IsServing(v.Pod)
}

func lacksLastStep(v *live.View) bool {
	return v.Pod != nil && objects.LacksLastStep(reconcile.Convert[corev1.Pod](v.Pod.Object))
}

// isDamaged ignores the indexes, which no backup needs.
func isDamaged(v *live.View) bool {
	reason := finding.Reason(live.ConditionOf(v.Reported(), string(finding.DataIntact)).Reason)
	return reason == finding.DatabaseDamaged || reason == finding.DataMissing
}

// CanBackUp says whether the server would answer a backup.
func (w LastWrites) CanBackUp() bool { return w == SavedByStep || w == SavedByBackup }

// String is for the question.
func (w LastWrites) String() string {
	const unsaved = ", so it cannot save its last writes. Only the old volume can have them."
	return map[LastWrites]string{
		SavedAlready:  "The continuous backup has all writes of the old volume.",
		SavedByStep:   "The server stops, and its continuous backup saves its last writes.",
		SavedByBackup: "The server is backed up, and then stops. Writes after that backup's copy are only on the old volume.",
		NoBackups:     "The Chroma has no spec.backup" + unsaved,
		NoServer:      "The server is not ready" + unsaved,
		Damaged:       "The server has damaged data" + unsaved,
		Outdated:      "The volume has gone back in time" + unsaved,
		HeldByRestore: "The Chroma has an unfinished restore" + unsaved,
	}[w]
}

// Save the last writes, if that needs a backup. A failure must not keep a user from leaving a broken volume.
func (w LastWrites) Save(ctx context.Context, o *change.Options, v *live.View) error {
	if w != SavedByBackup {
		return nil
	}
	object, err := backups.JobOf(ctx, o, v, backups.WithoutRetention)
	if err == nil {
		_, err = backups.RunBeforeRestore(ctx, o, v, object)
	}
	code := exit.CodeOf(err)
	if code != exit.Unhealthy && code != exit.Refused {
		return err
	}
	fmt.Fprintln(o.Streams.ErrOut, "Warning: the last writes stay only on the old volume:", err)
	if o.Dry() {
		return nil
	}
	return o.Confirm(ctx, "Continue without this backup?")
}

// Abandoned returns the last backup that an owner has made until a time, or nil. The list has the oldest data first.
func Abandoned(all []chroma.BackupStatus, owner string, until time.Time) *chroma.BackupStatus {
	for i := range slices.Backward(all) {
		if all[i].OwnerUID == owner && !all[i].Time.After(until) {
			return &all[i]
		}
	}
	return nil
}

// NotLatest is the error for a Chroma whose new data has no backup.
func NotLatest(v *live.View, cause error) error {
	commands := "kubectl chroma backup create " + change.Arguments(v.Object) + " --wait"
	if v.Chroma.Spec.Hibernate {
		commands = "kubectl chroma wake " + change.Arguments(v.Object) + " --wait\n  " + commands
	}
	return exit.Errorf(exit.Unhealthy, "the data is back, but latest can still mean the abandoned data: %w\n"+
		"To back it up:\n  %s", cause, commands)
}

// CheckLatest returns an error if the agent has found that latest does not choose a new backup, which can be nil.
func CheckLatest(saved *chroma.BackupStatus) error {
	if saved == nil || !saved.NotLatest {
		return nil
	}
	return exit.Errorf(exit.Unhealthy, "the data is back, and is in the backup %.8s. %s",
		saved.Snapshot, terminal.Escape(saved.Message))
}
