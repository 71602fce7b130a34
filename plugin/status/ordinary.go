package status

import (
	"slices"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// UsualWait is how long a step of a start can take before its details matter to the user.
const UsualWait = 2 * time.Minute

const stepStarting, stepChanging = "Starting the server.", "Waiting for the change to take effect."

// OrdinaryStep names a wait that each start, upgrade or restore has, in the user's words. Empty: the reason is another one.
func OrdinaryStep(reason finding.Reason) string {
	const preparing, components = "Preparing the volume.", "Preparing the components."
	return map[finding.Reason]string{
		finding.NotReconciled: stepChanging, finding.Observing: stepChanging,
		finding.PVCPending: preparing, finding.VersionRecordPending: preparing, finding.ConfigPending: preparing,
		finding.PodStarting: stepStarting, finding.PodTerminating: "Stopping the server.",
		finding.PVCReplacing: "Replacing the volume.", finding.Restoring: "Restoring the backup.",
		finding.GatewayStarting:   "Starting the gateway.",
		finding.FoundationPending: components, finding.MemberListPending: components,
		finding.MigrationRunning: "Preparing Postgres.",
	}[reason]
}

// IsPartOfFilling says whether a wait belongs to a restore that fills a volume. That restore runs in the server's Pod,
// so the start of the Pod is no step of its own.
func IsPartOfFilling(reason finding.Reason) bool {
	return slices.Contains([]finding.Reason{finding.PodStarting, finding.Restoring, finding.RestoreRunning, finding.RestoreWaiting}, reason)
}

// ordinaryStepOf a status. Empty: its headline says more.
func ordinaryStepOf(s Model) string {
	reason := finding.Reason(s.Attention)
	isFilling := s.Restore != nil && s.Restore.Phase == string(chroma.RestoreFilling)
	switch {
	case reason == finding.PodStarting && s.Pod != nil && s.cause.Detail != "":
		return ""
	case isFilling && IsPartOfFilling(reason) && s.Restore.ID == chroma.RestoreOnCreate:
		return "Looking for a backup to restore."
	case isFilling && IsPartOfFilling(reason):
		return OrdinaryStep(finding.Restoring)
	case reason == finding.RestoreWaiting && s.Pod != nil: // The status of the Pod can be older than that of the restore.
		return stepStarting
	// For a moment, a list of Pods can have the server's own Pod while a read of that Pod finds none.
	case reason == finding.PVCInUse && finding.Names(s.cause.Text, "Pod", chroma.PodName(s.Name)):
		return stepChanging
	}
	return OrdinaryStep(reason)
}
