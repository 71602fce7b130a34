package singlenode

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// This file finds the events for transitions.go, and carries out the effects.

// An attemptTracker has the evidence of whether a recorded version has started.
type attemptTracker struct {
	// stored, storedRecord and storedPod come from the status.
	stored       ledger.Attempt
	storedRecord *ledger.Record
	storedPod    types.UID

	pod    *serverPod
	edit   edit
	images imageJudge
	// namesPod and podRefused explain a missing Pod. The others say whether the server of a Pod can still start.
	namesPod, podRefused, agentFails, nodeResponds bool
}

// withAttempt returns the record after the observed state of the Pod. If it has an attempt, no server has started since
// the attempt began.
func (t attemptTracker) withAttempt(r record) record {
	r.attempt = t.stored
	if t.pod != nil {
		r.attempt = ledger.AttemptOfPod(t.pod.GetAnnotations())
	}
	if report := t.pod.firstReport(); report != nil {
		r = t.withReport(r, *report)
	}
	if !r.attempt.Pending() {
		return r
	}
	step := transitionOn(r.attempt.State, t.observedEvent(r))
	r = t.withEffect(r, step.effect)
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
func (t attemptTracker) observedEvent(r record) event {
	switch {
	case r.attempt.Opened.PVCUID != r.PVCUID, r.Newer(), r.Unknown:
		return recordUnreliable
	case t.pod == nil:
		return t.missingPodState(r)
	case t.edit.manual, t.edit.seen != nil:
		return podEdited
	}
	return t.podState()
}

// missingPodState says why there is no Pod.
func (t attemptTracker) missingPodState(r record) event {
	switch inStatus := t.storedRecord; {
	case inStatus == nil, inStatus.Serial != r.Serial: // A user can have restored an older status.
		return recordUnreliable
	case t.podRefused:
		return podForbidden
	case r.attempt.State != ledger.Recorded, t.namesPod:
		return podVanished
	}
	return podNotSent
}

// podState of an existing Pod with the image that the function gave it.
func (t attemptTracker) podState() event {
	server := cmp.Or(t.pod.server(), &corev1.ContainerStatus{})
	exited := t.pod.givenUp() || server.RestartCount > 0 || server.LastTerminationState.Terminated != nil ||
		server.State.Terminated != nil && server.ContainerID != ""
	switch {
	case exited && !t.pod.hasAgent():
		return podExitedWithoutAgent
	case exited:
		return podExited
	case server.State.Running != nil:
		return podRunning
	}
	node, deleting := t.pod.Spec.NodeName, t.pod.GetDeletionTimestamp() != nil
	switch blocked := t.cannotStart(server); {
	case deleting && (node == "" || blocked && t.nodeResponds):
		return podRemoved
	case node == "":
		return podUnscheduled
	case blocked:
		return podStuck
	case !deleting && t.asksForPodImage():
		return podStarting
	}
	return podOvertaken
}

// cannotStart says whether something keeps the kubelet from starting the server's first container.
func (t attemptTracker) cannotStart(server *corev1.ContainerStatus) bool {
	// Before the kubelet removes a Pod, it reports a container that it never created as terminated.
	neverCreated := server.State.Terminated != nil
	// While a Pod with the agent ends, the kubelet forgets a failed pull. If the server has started after all, the next
	// agent finds out.
	endsAfterAgent := t.pod.firstReport() != nil && t.pod.GetDeletionTimestamp() != nil && server.ContainerID == ""
	return neverCreated || endsAfterAgent || t.pod.refusedForCollections() || t.agentFails ||
		t.pod.problem().Reason == finding.ImagePullBackOff
}

func (t attemptTracker) asksForPodImage() bool {
	return t.pod.sentImage() == cmp.Or(t.images.image, t.images.keptDefault)
}

// withEffect of a transition on the versions of the record.
func (t attemptTracker) withEffect(r record, of effect) record {
	if of == allPending || of == allOpened {
		return r
	}
	version := t.pod.version()
	onlyPod, allowed := r.with(r.WithOnly(r.attempt.Opened, version)), t.images.desiredImage(r.Record).allowed()
	if of == podOpenedLast && !version.IsZero() {
		onlyPod = r.with(r.Raise(version))
	}
	switch {
	case of == podPending && t.asksForPodImage(), of == onlyPodOpened && (t.asksForPodImage() || !allowed):
		return onlyPod
	case of != podPending && allowed && !t.images.desiredImage(onlyPod.seen(t.edit).Record).allowed():
		return onlyPod
	}
	return r
}

// withReport adds the versions that the agent found on the volume. If the attempt began without them, it begins again
// with the volume's versions.
func (t attemptTracker) withReport(r record, report chroma.VolumeStatus) record {
	started, edited := compatibility.Version{}, t.edit.seen
	if report.State != chroma.VolumeRefused {
		started = t.pod.version()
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
		r = r.recoverWith(t.pod.sentImage(), started)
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
func (t attemptTracker) attemptAfter(r, raised record, desired candidate, pod protocol.Policy) ledger.Attempt {
	attempt := r.attempt
	if !attempt.Pending() {
		attempt = t.attemptOfNextPod(r, desired.release.Version)
	}
	if !attempt.Pending() && raised.Serial > r.Serial {
		attempt = after(transitionOn(ledger.NoAttempt, versionRecorded), r.Record)
	}
	if attempt.Pending() && pod == protocol.Apply {
		return after(transitionOn(attempt.State, podSent), attempt.Opened)
	}
	return attempt
}

// attemptOfNextPod is the attempt for the next Pod, while the Pod of an ended attempt still exists.
func (t attemptTracker) attemptOfNextPod(r record, desired compatibility.Version) ledger.Attempt {
	inStatus, stored := t.storedRecord, t.stored
	switch {
	case t.pod == nil, inStatus == nil:
		return ledger.Attempt{}
	case t.statusMissedVersion(r, desired):
		return after(transitionOn(ledger.NoAttempt, versionRecorded), *inStatus)
	case inStatus.Serial == r.Serial && stored.Pending() && t.followsPod(r, desired):
		return after(transitionOn(stored.State, earlierPodStays), stored.Opened)
	}
	return ledger.Attempt{}
}

// attemptWithoutPod is the pending attempt, unless a Pod with the desired image exists already.
func (t attemptTracker) attemptWithoutPod(r record, desired candidate) ledger.Attempt {
	switch {
	case !r.attempt.Pending():
		return t.attemptOfNextPod(r, desired.release.Version)
	case t.pod != nil && t.asksForPodImage():
		return ledger.Attempt{}
	}
	return r.attempt
}

// followsPod says whether the stored attempt is for the next Pod, not for the observed one. It must have begun with a
// record that has the Pod's version. Both attempts can have begun with the same record.
func (t attemptTracker) followsPod(r record, desired compatibility.Version) bool {
	opened, version := t.stored.Opened, t.pod.version()
	if version.IsZero() { // No attempt is for such an image: a user has declared its version.
		return !t.stored.SameOpened(ledger.AttemptOfPod(t.pod.GetAnnotations()))
	}
	return opened.Covers(version) && (!t.stored.SameOpened(ledger.AttemptOfPod(t.pod.GetAnnotations())) ||
		opened.Serial < r.Serial && r.IsRaised(opened, desired))
}

// statusMissedVersion says whether the desired version was recorded, but Crossplane could not write the status
// afterwards. That version has not started if the status names this Pod, and the Pod has only ever run a version that
// the status has.
func (t attemptTracker) statusMissedVersion(r record, desired compatibility.Version) bool {
	server, inStatus := t.pod.server(), *t.storedRecord
	unchanged := t.storedPod == t.pod.GetUID() && server != nil && !t.pod.mayHaveRestarted() && !t.edit.manual
	onlyDesiredIsNew := inStatus.Serial < r.Serial && !inStatus.Covers(desired) && r.IsRaised(inStatus, desired)
	return unchanged && onlyDesiredIsNew && inStatus.Covers(t.pod.version())
}

// namesPod says whether the composite names the Pod. Crossplane writes the name before it creates the Pod.
func namesPod(xr *unstructured.Unstructured, name string) bool {
	return slices.ContainsFunc(reconcile.References(xr), func(item any) bool {
		reference, _ := item.(map[string]any)
		return reference["kind"] == "Pod" && reference["name"] == name
	})
}
