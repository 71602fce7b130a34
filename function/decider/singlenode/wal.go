package singlenode

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The agent switches SQLite's WAL mode on before the server starts, and off after the server has stopped. In that mode,
// only the proxy keeps Chroma from acknowledging lost writes. The function can miss the end of a Pod, so each
// reconciliation records what would happen if the Pod stopped now.

// lastMoments of the grace period. The function reads a stopping Pod every second, and can miss the kill itself.
const lastMoments = 3 * time.Second

// walAtStop returns what to remember, given the state of the server.
func (a assessment) walAtStop(server finding.Finding) chroma.WALAtStop {
	known, volume := a.memory.wal, a.volumeStatus()
	if a.volume.Renewed {
		known = ""
	}
	switch {
	case volume != nil && volume.WithoutWAL:
		return chroma.WALEnds
	case volume != nil && server.Reason == finding.NodeLost: // Only a Pod with the agent leaves a report.
		return chroma.WALStays
	case a.pod == nil:
		return known
	case a.startsAsUsual(): // Recording these seconds would cost each start two writes.
		if a.pod.firstReport() == nil {
			return known
		}
		return cmp.Or(known, chroma.WALEnds)
	}
	return a.pod.walAtStop(known, a.Now)
}

// startsAsUsual says whether the proxy of the Pod is about to listen, and nothing has gone wrong so far.
func (w world) startsAsUsual() bool {
	p := w.pod
	proxy := cmp.Or(p.proxy(), &corev1.ContainerStatus{})
	isLeaving := p.DeletionTimestamp != nil || protocol.Ended(p.Pod)
	hasFailed := cmp.Or(p.agentFailure(w.filling, w.Now), p.proxyFailure(w.Now)) != "" || !findingOf(*proxy).None()
	return !objects.HasUnguardedAgent(p.Pod) && !ptr.Deref(proxy.Started, false) && !isLeaving && !hasFailed
}

// walAtStop returns what the Pod does to WAL mode, given what was known before.
func (p *serverPod) walAtStop(known chroma.WALAtStop, now time.Time) chroma.WALAtStop {
	prepare := cmp.Or(statusOf(p.Status.InitContainerStatuses, objects.Prepare), &corev1.ContainerStatus{})
	watch := cmp.Or(statusOf(p.Status.ContainerStatuses, objects.Watch), &corev1.ContainerStatus{})
	isOverdue := p.DeletionTimestamp != nil && p.DeletionTimestamp.Sub(now) < lastMoments
	switch end := watch.State.Terminated; {
	case p.refusedByAgent(): // No server has run.
		return cmp.Or(known, chroma.WALEnds)
	case prepare.State.Running == nil && protocol.Terminated(*prepare) == nil:
		return known
	case objects.HasUnguardedAgent(p.Pod):
		return chroma.WALStays
	case end != nil && end.ExitCode == 0: // An image without the proxy also ends like this, and leaves the mode unchanged.
		return cmp.Or(known, chroma.WALEnds)
	case watch.State.Running != nil && ptr.Deref(watch.Started, false) && !isOverdue:
		return chroma.WALEnds
	}
	return chroma.WALStays
}

// unlessLeftInWAL returns what was found about the data of a Pod, unless it lacks the agent that WAL mode needs.
func (d decision) unlessLeftInWAL(found finding.Finding, without chroma.Retry) finding.Finding {
	if d.pod == nil || d.pod.hasAgent() || d.volume.Renewed || d.memory.wal != chroma.WALStays {
		return found
	}
	facts := finding.Facts{"agent-image": without.Refused}
	facts.Set(finding.AgentOff, d.settings.Agent.Disabled)
	return finding.Finding{Reason: finding.LeftInWAL, Detail: without.Message, Facts: facts}
}
