package singlenode

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// This file finds the events for transitions.go, and carries out the effects.

// withAttempt returns the record after the observed state of the Pod. If it has an attempt, no server has started since
// the attempt began.
func (a assessment) withAttempt(r record) record {
	r.attempt = a.memory.attempt
	if a.pod != nil {
		r.attempt = ledger.AttemptOfPod(a.pod.GetAnnotations())
	}
	if report := reportOf(a.pod); report != nil {
		r = a.withReport(r, *report)
	}
	if !r.attempt.Pending() {
		return r
	}
	step := transitionOn(r.attempt.State, a.observedEvent(r))
	r = a.withEffect(r, step.effect)
	r.attempt = after(step, r.attempt.Opened)
	return r
}

// after returns the attempt that a transition leads to. The record is the one with which the attempt began.
func after(step transition, opened ledger.Record) ledger.Attempt {
	if step.to == ledger.NoAttempt {
		return ledger.Attempt{}
	}
	return ledger.Attempt{State: step.to, Opened: opened}
}

// observedEvent for the attempt of a record.
func (a assessment) observedEvent(r record) event {
	switch {
	case r.attempt.Opened.PVCUID != r.PVCUID, r.Newer(), r.Unknown:
		return recordUnreliable
	case a.pod == nil:
		return a.missingPodState(r)
	case a.edit.manual, a.edit.seen != nil:
		return podEdited
	}
	return a.podState()
}

// missingPodState says why there is no Pod.
func (w world) missingPodState(r record) event {
	switch inStatus := w.memory.record; {
	case inStatus == nil, inStatus.Serial != r.Serial: // A user can have restored an older status.
		return recordUnreliable
	case w.LastRefused(chroma.RolePod):
		return podForbidden
	case r.attempt.State != ledger.Recorded, w.namesPod:
		return podVanished
	}
	return podNotSent
}

// podState of an existing Pod with the image that the function gave it.
func (a assessment) podState() event {
	server := cmp.Or(containerOf(a.pod), &corev1.ContainerStatus{})
	exited := server.RestartCount > 0 || server.LastTerminationState.Terminated != nil ||
		server.State.Terminated != nil && server.ContainerID != ""
	switch {
	case exited && !hasAgent(a.pod):
		return podExitedWithoutAgent
	case exited:
		return podExited
	case server.State.Running != nil:
		return podRunning
	}
	node, deleting := a.pod.Spec.NodeName, a.pod.GetDeletionTimestamp() != nil
	switch blocked := a.cannotStart(server); {
	case deleting && (node == "" || blocked && a.lostNode(node).None()):
		return podRemoved
	case node == "":
		return podUnscheduled
	case blocked:
		return podStuck
	case !deleting && a.asksForPodImage():
		return podStarting
	}
	return podOvertaken
}

// cannotStart says whether something keeps the kubelet from starting the server's first container.
func (w world) cannotStart(server *corev1.ContainerStatus) bool {
	// Before the kubelet removes a Pod, it reports a container that it never created as terminated.
	neverCreated := server.State.Terminated != nil
	// While a Pod with the agent ends, the kubelet forgets a failed pull. If the server has started after all, the next
	// agent finds out.
	endsAfterAgent := reportOf(w.pod) != nil && w.pod.GetDeletionTimestamp() != nil && server.ContainerID == ""
	return neverCreated || endsAfterAgent || refusedForCollections(w.pod) || w.agentFailure() != "" ||
		podFinding(w.pod).Reason == finding.ImagePullBackOff
}

func (a assessment) asksForPodImage() bool {
	return a.pod.GetAnnotations()[chroma.AnnotationWantedImage] == cmp.Or(a.blueprint.spec.Image, a.memory.defaultImage)
}

// withEffect of a transition on the versions of the record.
func (a assessment) withEffect(r record, of effect) record {
	if of == allPending || of == allOpened {
		return r
	}
	version := a.versionOf(imageOf(a.pod))
	onlyPod, allowed := r.with(r.WithOnly(r.attempt.Opened, version)), a.wantedImage(r).allowed()
	if of == podOpenedLast && !version.IsZero() {
		onlyPod = r.with(r.Raise(version))
	}
	switch {
	case of == podPending && a.asksForPodImage(), of == onlyPodOpened && (a.asksForPodImage() || !allowed):
		return onlyPod
	case of != podPending && allowed && !a.wantedImage(onlyPod.seen(a.edit)).allowed():
		return onlyPod
	}
	return r
}

// withReport adds the versions that the agent found on the volume. If the attempt began without them, it begins again
// with the volume's versions.
func (a assessment) withReport(r record, report chroma.VolumeStatus) record {
	started, edited := compatibility.Version{}, a.edit.seen
	if report.State != chroma.VolumeRefused {
		started = a.versionOf(imageOf(a.pod))
	}
	if r.Lost() && edited != nil && r.IsSettled(edited.Incident(r.PVCUID)) {
		return r.afterReport(
			reportUnreliable,
			nil,
		) // The report is older than the edit, so the user must declare the version again.
	}
	r = r.with(r.Joined(report, started))
	if edited == nil && !r.Unknown && !started.IsZero() &&
		started.String() == report.LastVersion { // The volume names no repository.
		r = r.recoverWith(a.pod.GetAnnotations()[chroma.AnnotationWantedImage], started)
	}
	opened, onVolume := r.attempt.Opened, r.OnVolume(report)
	switch {
	case r.attempt.Pending() && opened.Equal(opened.Joined(report, started)):
		return r.afterReport(reportAgrees, onVolume)
	case onVolume == nil, len(r.Settled) > 0: // What a user declared stays, although the volume does not show it.
		return r.afterReport(reportUnreliable, onVolume)
	}
	return r.afterReport(reportAdds, onVolume)
}

// afterReport returns the record with its attempt after the transition on a report.
func (r record) afterReport(on event, onVolume *ledger.Record) record {
	step, opened := transitionOn(r.attempt.State, on), r.attempt.Opened
	if step.effect == volumeOpened {
		opened = *onVolume
	}
	r.attempt = after(step, opened)
	return r
}

// attemptAfter returns the state of the attempt once this reconciliation has written its record and carried out its
// plan.
func (a assessment) attemptAfter(raised record, plan podPlan) ledger.Attempt {
	attempt := a.record.attempt
	if !attempt.Pending() {
		attempt = a.nextAttempt(raised)
	}
	if attempt.Pending() && plan.policy == protocol.Apply {
		return after(transitionOn(attempt.State, podSent), attempt.Opened)
	}
	return attempt
}

// nextAttempt begins after the last one has ended. The Pod of the last one can still exist.
func (a assessment) nextAttempt(raised record) ledger.Attempt {
	attempt := a.attemptOfNextPod()
	if !attempt.Pending() && raised.Serial > a.record.Serial {
		return after(transitionOn(ledger.NoAttempt, versionRecorded), a.record.Record)
	}
	return attempt
}

// attemptOfNextPod is the attempt for the next Pod, while the Pod of an ended attempt still exists.
func (a assessment) attemptOfNextPod() ledger.Attempt {
	inStatus, stored := a.memory.record, a.memory.attempt
	switch {
	case a.pod == nil, inStatus == nil:
		return ledger.Attempt{}
	case a.statusMissedVersion(*inStatus):
		return after(transitionOn(ledger.NoAttempt, versionRecorded), *inStatus)
	case inStatus.Serial == a.record.Serial && stored.Pending() && a.followsPod(stored):
		return after(transitionOn(stored.State, earlierPodStays), stored.Opened)
	}
	return ledger.Attempt{}
}

// attemptWithoutPod is the pending attempt, unless a Pod with the wanted image exists already.
func (a assessment) attemptWithoutPod() ledger.Attempt {
	switch {
	case !a.record.attempt.Pending():
		return a.attemptOfNextPod()
	case a.pod != nil && a.asksForPodImage():
		return ledger.Attempt{}
	}
	return a.record.attempt
}

// followsPod says whether an attempt is for the next Pod, not for the observed one. It must have begun with a record
// that has the Pod's version. Both attempts can have begun with the same record.
func (a assessment) followsPod(stored ledger.Attempt) bool {
	opened, version := stored.Opened, a.versionOf(imageOf(a.pod))
	if version.IsZero() { // No attempt is for such an image: a user has declared its version.
		return !stored.SameOpened(ledger.AttemptOfPod(a.pod.GetAnnotations()))
	}
	return opened.Covers(version) && (!stored.SameOpened(ledger.AttemptOfPod(a.pod.GetAnnotations())) ||
		opened.Serial < a.record.Serial && a.record.IsRaised(opened, a.wanted.release.Version))
}

// statusMissedVersion says whether the wanted version was recorded, but Crossplane could not write the status
// afterwards. That version has not started if the status names this Pod, and the Pod has only ever run a version that
// the status has.
func (a assessment) statusMissedVersion(inStatus ledger.Record) bool {
	server, wanted := containerOf(a.pod), a.wanted.release.Version
	unchanged := a.memory.pod.uid == a.pod.GetUID() && server != nil && server.RestartCount == 0 && !a.edit.manual
	onlyWantedIsNew := inStatus.Serial < a.record.Serial && !inStatus.Covers(wanted) && a.record.IsRaised(inStatus, wanted)
	return unchanged && onlyWantedIsNew && inStatus.Covers(a.versionOf(imageOf(a.pod)))
}

// statusHasEndedAttempt says whether the status still has an attempt whose Pod has vanished. It must lose the attempt
// before the next Pod is sent: if the API server refused that Pod, the attempt would count again.
func (a assessment) statusHasEndedAttempt() bool {
	return !a.record.attempt.Pending() && a.memory.attempt.State == ledger.Sent
}

// namesPod says whether the composite names the Pod. Crossplane writes the name before it creates the Pod.
func namesPod(xr *unstructured.Unstructured, name string) bool {
	return slices.ContainsFunc(reconcile.References(xr), func(item any) bool {
		reference, _ := item.(map[string]any)
		return reference["kind"] == "Pod" && reference["name"] == name
	})
}
