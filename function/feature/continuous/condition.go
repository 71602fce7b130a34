package continuous

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
)

// startTimeout leaves time for a large full backup. A scheduled one is overdue after the same time.
const startTimeout = time.Hour

func (b Backup) condition(in feature.Input, found finding.Finding) []reconcile.Condition {
	status := protocol.Status(found.Reason == finding.ContinuousCurrent)
	if found.Level() == finding.Waiting || found.Reason == finding.ContinuousDisabled {
		status = metav1.ConditionUnknown
	}
	return in.Report(finding.ContinuousBackupReady, status, found.With(finding.Facts{"deployment": b.name()}))
}

func because(reason finding.Reason, detail string) finding.Finding {
	return finding.Finding{Reason: reason, Detail: detail}
}

// finding says whether the repository has the latest writes, or else the first cause that a user must correct.
func (b Backup) finding(in feature.Input, server Server) finding.Finding {
	pod := ptr.Deref(b.activePod(), corev1.Pod{})
	events, _ := eventsOf(pod)
	lost, obstacle := nodes.Finding(in.Names, pod), b.Full.Obstacle(in, server.Server)
	switch failure := cmp.Or(failureOf(pod, in.Now), backup.StartFailure(pod, in.Now), b.eviction(in.Now)); {
	case server.Spec.Hibernate:
		return b.lastStep(in, server).found
	case server.Restore.AwaitsBackup():
		return because(finding.ContinuousPaused, "The steps begin after the first backup of the restored data.")
	case server.Restoring:
		return because(finding.ContinuousPaused, "No backup runs until the restore is verified.")
	case !lost.None(): // Its containers still seem ready.
		return because(finding.ContinuousPodFailed, lost.Text())
	case b.isCurrent(pod):
		return because(finding.ContinuousCurrent, events.Warning)
	case !obstacle.None():
		return because(finding.ContinuousBlocked, obstacle.With(in.Facts).Text())
	case failure != "":
		return because(finding.ContinuousPodFailed, failure)
	}
	return finding.First(refused(workload.ReplicaFailure(b.deployment)), b.delay(in, server, pod))
}

// isCurrent asks the container, because the Pod is unready after each report. Where no Pods are seen, as in a preview,
// the Deployment answers.
func (b Backup) isCurrent(pod corev1.Pod) bool {
	return b.isScaledUp() &&
		(protocol.ContainerStatus(pod, chroma.ContainerContinuous).Ready ||
			len(b.pods) == 0 && b.deployment.Status.ReadyReplicas > 0)
}

// delay tells a start from a delay. The Pod is empty if there is none.
func (b Backup) delay(in feature.Input, server Server, pod corev1.Pod) finding.Finding {
	events, reported := eventsOf(pod)
	isRecent := func(at time.Time) bool { return in.Now.Sub(at) < report.ToleratedDelay(b.interval()) }
	running := protocol.ContainerStatus(pod, chroma.ContainerContinuous).State.Running
	hasStarted := running != nil && !isRecent(running.StartedAt.Time) && in.Previous.Reason == finding.ContinuousCurrent
	switch {
	case server.State.Level() == finding.Waiting && (!b.isScaledUp() || isRecent(server.Since)):
		return because(finding.ContinuousStarting, "It waits for the server.")
	case !server.isReady():
		return because(finding.ContinuousNeedsServer, server.State.With(in.Facts).Text())
	case !server.ServesSteps:
		return because(finding.ContinuousNeedsServer, "The server must restart first: see the condition UpgradeBlocked.")
	case isRecent(server.Since) && !reported.After(server.Since): // An earlier problem was about the missing server.
	case events.Problem != "":
		return because(finding.ContinuousDelayed, events.Problem)
	case hasStarted, in.Previous.Reason == finding.ContinuousDelayed,
		in.Previous.Duration(finding.ContinuousStarting, in.Now) > startTimeout:
		return because(finding.ContinuousDelayed, "It has reported no error, and may be creating a full backup.")
	}
	return finding.New(finding.ContinuousStarting, nil)
}
