package versioning

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// This file finds the events for transitions.go, and carries out the effects.

// An attemptTracker has the evidence of whether a recorded version has started.
type attemptTracker struct {
	// stored, storedRecord and storedPod come from the status.
	stored       ledger.Attempt
	storedRecord *ledger.Record
	storedPod    types.UID

	pod    *Pod
	edit   Edit
	images imageJudge
	// namesPod and podRefused explain a missing Pod.
	namesPod, podRefused bool
}

func (in Input) attemptTracker(images imageJudge) attemptTracker {
	return attemptTracker{
		stored: in.Remembered.Attempt, storedRecord: in.Remembered.Record, storedPod: in.Remembered.Pod,
		pod: in.Pod, edit: in.Edit, images: images, namesPod: in.PodNamed, podRefused: in.PodRefused,
	}
}

// withAttempt returns the record after the observed state of the Pod. If it has an attempt, no server has started since
// the attempt began.
func (t attemptTracker) withAttempt(r Record) Record {
	r.Attempt = t.stored
	if t.pod != nil {
		r.Attempt = t.pod.Attempt
	}
	if t.pod != nil && t.pod.Report != nil {
		r = t.withReport(r, *t.pod.Report)
	}
	if !r.Attempt.Pending() {
		return r
	}
	step := transitionOn(r.Attempt.State, t.observedEvent(r))
	r = t.withEffect(r, step.effect)
	r.Attempt = after(step, r.Attempt.Opened)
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
func (t attemptTracker) observedEvent(r Record) event {
	switch {
	case r.Attempt.Opened.PVCUID != r.PVCUID, r.Newer(), r.Unknown:
		return recordUnreliable
	case t.pod == nil:
		return t.missingPodState(r)
	case t.edit.Manual, t.edit.Seen != nil:
		return podEdited
	}
	return t.podState()
}

// missingPodState says why there is no Pod.
func (t attemptTracker) missingPodState(r Record) event {
	switch inStatus := t.storedRecord; {
	case inStatus == nil, inStatus.Serial != r.Serial: // A user can have restored an older status.
		return recordUnreliable
	case t.podRefused:
		return podForbidden
	case r.Attempt.State != ledger.Recorded, t.namesPod:
		return podVanished
	}
	return podNotSent
}

// podState of an existing Pod with the image that the function gave it.
func (t attemptTracker) podState() event {
	server := cmp.Or(t.pod.Server, &corev1.ContainerStatus{})
	exited := t.pod.GivenUp || server.RestartCount > 0 || server.LastTerminationState.Terminated != nil ||
		server.State.Terminated != nil && server.ContainerID != ""
	switch {
	case exited && !t.pod.HasAgent:
		return podExitedWithoutAgent
	case exited:
		return podExited
	case server.State.Running != nil:
		return podRunning
	}
	switch blocked := t.cannotStart(server); {
	case t.pod.Deleting && (!t.pod.HasNode || blocked && t.pod.NodeResponds):
		return podRemoved
	case !t.pod.HasNode:
		return podUnscheduled
	case blocked:
		return podStuck
	case !t.pod.Deleting && t.asksForPodImage():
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
	endsAfterAgent := t.pod.Report != nil && t.pod.Deleting && server.ContainerID == ""
	return neverCreated || endsAfterAgent || t.pod.refusedForContents() || t.pod.Stuck
}

func (t attemptTracker) asksForPodImage() bool {
	return t.pod.SentImage == cmp.Or(t.images.image, t.images.keptDefault)
}

// withEffect of a transition on the versions of the record.
func (t attemptTracker) withEffect(r Record, of effect) Record {
	if of == allPending || of == allOpened {
		return r
	}
	version := t.pod.Version
	onlyPod, allowed := r.with(r.WithOnly(r.Attempt.Opened, version)), t.images.desiredImage(r.Record).Allowed()
	if of == podOpenedLast && !version.IsZero() {
		onlyPod = r.with(r.Raise(version))
	}
	switch {
	case of == podPending && t.asksForPodImage(), of == onlyPodOpened && (t.asksForPodImage() || !allowed):
		return onlyPod
	case of != podPending && allowed && !t.images.desiredImage(onlyPod.seen(t.edit).Record).Allowed():
		return onlyPod
	}
	return r
}

// withReport adds the versions that the agent found on the volume. If the attempt began without them, it begins again
// with the volume's versions.
func (t attemptTracker) withReport(r Record, report chroma.VolumeStatus) Record {
	started, edited := compatibility.Version{}, t.edit.Seen
	if report.State != chroma.VolumeRefused {
		started = t.pod.Version
	}
	if r.Lost() && edited != nil && r.IsSettled(edited.Incident(r.PVCUID)) {
		// The report is older than the edit, so the user must declare the version again.
		return r.afterReport(reportUnreliable, nil)
	}
	r = r.with(r.Joined(report, started))
	if edited == nil && !r.Unknown && !started.IsZero() &&
		started.String() == report.LastVersion { // The volume names no repository.
		r = r.recoverWith(t.pod.SentImage, started)
	}
	opened, onVolume := r.Attempt.Opened, r.OnVolume(report)
	switch {
	case r.Attempt.Pending() && opened.Equal(opened.Joined(report, started)):
		return r.afterReport(reportAgrees, onVolume)
	case onVolume == nil, len(r.Settled) > 0: // What a user declared stays, although the volume does not show it.
		return r.afterReport(reportUnreliable, onVolume)
	}
	return r.afterReport(reportAdds, onVolume)
}

// afterReport returns the record with its attempt after the transition on a report.
func (r Record) afterReport(on event, onVolume *ledger.Record) Record {
	step, opened := transitionOn(r.Attempt.State, on), r.Attempt.Opened
	if step.effect == volumeOpened {
		opened = *onVolume
	}
	r.Attempt = after(step, opened)
	return r
}

// attemptOfNextPod is the attempt for the next Pod, while the Pod of an ended attempt still exists.
func (t attemptTracker) attemptOfNextPod(r Record, desired compatibility.Version) ledger.Attempt {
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
func (t attemptTracker) attemptWithoutPod(r Record, desired Candidate) ledger.Attempt {
	switch {
	case !r.Attempt.Pending():
		return t.attemptOfNextPod(r, desired.Release.Version)
	case t.pod != nil && t.asksForPodImage():
		return ledger.Attempt{}
	}
	return r.Attempt
}

// followsPod says whether the stored attempt is for the next Pod, not for the observed one. It must have begun with a
// record that has the Pod's version. Both attempts can have begun with the same record.
func (t attemptTracker) followsPod(r Record, desired compatibility.Version) bool {
	opened, version := t.stored.Opened, t.pod.Version
	if version.IsZero() { // No attempt is for such an image: a user has declared its version.
		return !t.stored.SameOpened(t.pod.Attempt)
	}
	return opened.Covers(version) && (!t.stored.SameOpened(t.pod.Attempt) ||
		opened.Serial < r.Serial && r.IsRaised(opened, desired))
}

// statusMissedVersion says whether the desired version was recorded, but Crossplane could not write the status
// afterwards. That version has not started if the status names this Pod, and the Pod has only ever run a version that
// the status has.
func (t attemptTracker) statusMissedVersion(r Record, desired compatibility.Version) bool {
	server, inStatus := t.pod.Server, *t.storedRecord
	unchanged := t.storedPod == t.pod.UID && server != nil && !t.pod.MayHaveRestarted && !t.edit.Manual
	onlyDesiredIsNew := inStatus.Serial < r.Serial && !inStatus.Covers(desired) && r.IsRaised(inStatus, desired)
	return unchanged && onlyDesiredIsNew && inStatus.Covers(t.pod.Version)
}
