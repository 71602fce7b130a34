package versioning

import (
	"slices"

	"github.com/function-chroma/function-chroma/function/shared/ledger"
)

// The function records a version before it creates the Pod. If the image does not exist, because of a mistyped tag for
// example, the version never opens the data. Until that is decided, the version belongs to an attempt. This file has
// all rules by which an attempt changes. docs/development/version-record.md shows the same table.

// An event is a state of the Pod, as far as it shows whether a server has started, or a step of the function.
type event string

// States without a Pod.
const (
	// podNotSent: Crossplane has not tried to create the Pod of the attempt.
	podNotSent event = "NotSent"
	// podForbidden: the API server refused the Pod.
	podForbidden event = "Refused"
	// podVanished: the Pod may have existed, and nobody saw how it ended.
	podVanished event = "Vanished"
)

// States of a Pod in which no server has started.
const (
	// podUnscheduled: it has no node.
	podUnscheduled event = "Unscheduled"
	// podStarting: it has a node, and the spec still asks for its image.
	podStarting event = "Starting"
	// podStuck: its image cannot be pulled, or its agent fails.
	podStuck event = "Stuck"
	// podRemoved: it is being deleted. The kubelet of a healthy node starts nothing in such a Pod.
	podRemoved event = "Removed"
)

// States of a Pod in which a server may have started.
const (
	// podOvertaken: its server can start at any moment, while the function wants to replace the Pod or a user deletes it.
	podOvertaken event = "Overtaken"
	// podRunning: its first container runs.
	podRunning event = "Running"
	// podExited: a container has ended, or may have. With the agent, all its containers had the same image.
	podExited event = "Exited"
	// podExitedWithoutAgent: the function may have corrected its image in place, after the earlier one had started.
	podExitedWithoutAgent event = "ExitedWithoutAgent"
	// podEdited: a user or a webhook gave it another image.
	podEdited event = "Edited"
)

// Reports of the agent about the volume. A report comes before the state of its Pod.
const (
	// reportAgrees: the attempt began with all versions that the volume shows.
	reportAgrees event = "ReportAgrees"
	// reportAdds: the volume shows other versions, or the Pod has no attempt.
	reportAdds event = "ReportAdds"
	// reportUnreliable: the volume shows no versions, or it cannot show the version that a user declared.
	reportUnreliable event = "ReportInDoubt"
)

// Other events.
const (
	// recordUnreliable: the version record is unknown, newer than this function, of another PVC, or newer than the status.
	recordUnreliable event = "RecordInDoubt"
	// versionRecorded: the function adds a version to the record.
	versionRecorded event = "VersionRecorded"
	// earlierPodStays: the Pod from before the attempt still exists.
	earlierPodStays event = "EarlierPodStays"
	// podSent: the function sends the Pod to Crossplane.
	podSent event = "PodSent"
)

// An effect says what becomes of the versions of an attempt.
type effect string

const (
	// allPending: none has opened the data.
	allPending effect = "All stay pending."
	// podPending: a user who deletes a Pod without a node removes it at once, and with it the proof that nothing has
	// started.
	podPending effect = "The Pod's version stays pending. If the spec asks for it, the others are dropped."
	// onlyPodOpened drops the mistyped versions. A version for the next Pod may be among the others.
	onlyPodOpened effect = "The Pod's version has opened the data. The others are dropped, unless the spec asks for an " +
		"image that may follow."
	// podOpened: the next version was allowed on the data from before this Pod. It must be allowed after this Pod too.
	podOpened effect = "All count as opened. If the Pod's version forbids the image of the spec, the others are dropped."
	// podOpenedLast: none can be dropped, but the Pod's product must not pass for an earlier one.
	podOpenedLast effect = "All count as opened. If the Pod's version forbids the image of the spec, it counts as the " +
		"last one."
	// volumeOpened: the agent has read the volume before the server of its Pod could start.
	volumeOpened effect = "The attempt begins again: the versions on the volume have opened the data, and all others " +
		"are pending."
	// allOpened is the safe side.
	allOpened effect = "All count as opened."
)

// A transition of an attempt.
type transition struct {
	from   ledger.AttemptState
	on     event
	to     ledger.AttemptState
	effect effect
}

// transitions of an attempt. In every other case, the attempt ends on the safe side.
func transitions() []transition {
	const none, recorded, sent, waiting = ledger.NoAttempt, ledger.Recorded, ledger.Sent, ledger.Waiting
	return []transition{
		{none, versionRecorded, recorded, allPending},
		{recorded, earlierPodStays, recorded, allPending},
		{recorded, podNotSent, recorded, allPending},
		{recorded, podForbidden, recorded, allPending},
		{recorded, podSent, sent, allPending},
		{sent, earlierPodStays, recorded, allPending}, // Crossplane's cache is out of date.
		{sent, podForbidden, recorded, allPending},
		{none, reportAdds, waiting, volumeOpened},
		{waiting, reportAdds, waiting, volumeOpened},
		{waiting, reportAgrees, waiting, allPending},
		{waiting, podUnscheduled, waiting, podPending},
		{waiting, podStarting, waiting, allPending},
		{waiting, podStuck, waiting, allPending},
		{waiting, podRemoved, recorded, allPending},
		{waiting, podRunning, none, onlyPodOpened},
		{waiting, podOvertaken, none, podOpened},
		{waiting, podExited, none, podOpened},
		{waiting, podExitedWithoutAgent, none, podOpenedLast},
	}
}

// transitionOn an event.
func transitionOn(from ledger.AttemptState, on event) transition {
	all := transitions()
	if i := slices.IndexFunc(all, func(t transition) bool { return t.from == from && t.on == on }); i >= 0 {
		return all[i]
	}
	return transition{from, on, ledger.NoAttempt, allOpened}
}
