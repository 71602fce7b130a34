package restore

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// finding describes the restore. None: there never was one.
func (r Restore) finding(in feature.Input, target Target, obstacle finding.Finding) finding.Finding {
	s := r.status
	switch {
	case s.ID == "" && in.Previous.Status == metav1.ConditionFalse:
		return finding.Finding{Reason: finding.RestoreCancelled, Detail: "The status has lost its state."}
	case s.ID == "":
		return finding.Finding{}
	case r.AwaitsPVCDeletion(types.UID(target.Storage)):
		return finding.Finding{Reason: finding.RestoreWaiting, Detail: "The old PVC must be deleted first. " +
			"If kubectl chroma restore was interrupted, run the same command again."}
	case s.Phase == chroma.RestoreFilling && r.awaitsUser():
		return finding.OfEmptiedVolume(r.Object.Name)
	case s.Phase == chroma.RestoreFilling:
		return r.fillFinding(target.Filling)
	case s.Runs() && obstacle.Reason == finding.NameConflict:
		return finding.Finding{Reason: finding.RestoreBlocked, Detail: obstacle.With(in.Facts).Text()}
	case s.Runs():
		return finding.First(obstacle, r.podFinding())
	case s.Phase == chroma.RestoreCancelled && finding.AcceptsLoss.Begins(s.Message):
		return finding.New(finding.LossAccepted, nil)
	}
	reason, isWhole := map[chroma.RestorePhase]finding.Reason{
		chroma.RestoreSucceeded: finding.Restored, chroma.RestoreStartedEmpty: finding.StartedEmpty,
		chroma.RestoreKeptData: finding.KeptData, chroma.RestoreRefused: finding.RestoreRefused,
		chroma.RestoreCancelled: finding.RestoreCancelled,
	}[s.Phase]
	if !isWhole || s.LacksData() {
		reason = finding.RestoreIncomplete
	}
	return finding.Finding{Reason: reason, Detail: s.Message}
}

// fillFinding repeats what the condition ServerReady says about the container restore.
func (r Restore) fillFinding(server finding.Finding) finding.Finding {
	pod := finding.Facts{"restore-pod": chroma.PodName(r.Object.Name)}
	switch server.Reason {
	case finding.RestoreFailed:
		return finding.Finding{Reason: finding.RestoreBlocked, Detail: server.Detail, Facts: pod}
	case finding.VolumeNotWritable:
		return server
	case finding.RestoreNeedsAgent:
		return finding.Finding{Reason: finding.RestoreBlocked, Detail: server.Text()}
	case finding.Restoring:
		return finding.Finding{Reason: finding.RestoreRunning, Detail: r.Activity(), Facts: pod}
	}
	if r.status.AwaitsServer() {
		return finding.Finding{Reason: finding.RestoreWaiting, Detail: "It ends when the server is ready."}
	}
	return finding.Finding{Reason: finding.RestoreWaiting, Detail: "It begins when the Pod of the server has started."}
}

// Activity says what the container restore does. Until it ends, only the agent knows whether a new object has a backup.
func (r Restore) Activity() string {
	if r.status.ID == chroma.RestoreOnCreate {
		return "It looks for a backup, and restores it if there is one."
	}
	return "It fills the volume from the backup."
}

// SettlingTime is how long a Pod must run until the failure of the last one no longer describes the restore.
const SettlingTime = workload.SchedulingTime

func (r Restore) podFinding() finding.Finding {
	s := r.status
	found := finding.Finding{Reason: finding.RestoreBlocked, Facts: finding.Facts{"restore-pod": s.Pod}}
	pod, exists := r.pods[roleOf(s.Pod)]
	settled := exists && endOf(pod) == nil && r.Now.Sub(pod.CreationTimestamp.Time) > SettlingTime
	switch trouble := protocol.PodFinding(pod); {
	case !trouble.None() && endOf(pod) == nil:
		found.Facts, found.Detail = nil, fmt.Sprintf("Pod %s does not start (%s). %s", s.Pod, trouble.Reason, trouble.Detail)
		if trouble.Reason == finding.Unschedulable && !settled {
			found.Reason = finding.RestoreWaiting
		}
	case settled && pod.Status.Phase == corev1.PodPending:
		found.Facts, found.Detail = nil, "Pod "+s.Pod+" does not start. Its events say why."
	case s.Failures > 0 && !settled:
		found.Detail = s.Message
	case s.Phase == chroma.RestoreWriting:
		found.Reason, found.Detail = finding.RestoreRunning, fmt.Sprintf("It writes the backup %.8s.", s.Snapshot)
	default:
		found.Reason, found.Detail = finding.RestoreRunning, "It looks for a backup, and has written nothing."
	}
	return found
}

func (r Restore) condition(in feature.Input, target Target, found finding.Finding) []reconcile.Condition {
	switch reason := found.Reason; {
	case found.None():
		return nil
	case reason == finding.RestoreRefused, reason == finding.RestoreCancelled,
		reason == finding.RestoreWaiting && target.Filling.Reason == finding.Hibernated:
		return in.Report(finding.DataRestored, metav1.ConditionUnknown, found)
	}
	return in.Report(finding.DataRestored, protocol.Status(found.Level() == finding.Good), found)
}
