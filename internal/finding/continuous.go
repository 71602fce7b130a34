package finding

import chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"

// Continuous is the part of the table for the continuous backup of a single-node Chroma.
func Continuous() []Entry {
	const pods, unsaved = " -n <namespace> -l " + chroma.LabelContinuous + "=<name>", "New writes are not backed up"
	of := on(ContinuousBackupReady)
	log := do("To read the log", "kubectl logs"+pods+" -c "+chroma.ContainerContinuous+" --tail=20")
	status := do("To see the fix", "kubectl chroma status <name> -n <namespace>")
	edit := advise("Correct the cause.").then(editSpec("To change the spec"))
	return []Entry{
		good(ContinuousCurrent, of, "New writes are backed up continuously."),
		waiting(ContinuousStarting, of, "The continuous backup is starting.", log).
			because("It first creates a full backup, unless it can continue one."),
		waiting(ContinuousPaused, of, "The continuous backup is paused.").
			because("It has no Pod while the Chroma hibernates, or until a restore is verified. " +
				"The condition is True if the last step before the hibernation has saved all writes."),
		problem(ContinuousUnsaved, of, "The Chroma hibernates, but its last step has failed.",
			do("To save all writes, correct the cause and start the server", "kubectl chroma wake <name> -n <namespace>")).
			because("The volume has all writes. The Pod of the continuous backup stays, " +
				"and saves what it has fetched when the store is back."),
		problem(ContinuousDelayed, of, "The continuous backup is delayed.", log).
			because("The delay is above a minute and above three intervals. It catches up when the cause is corrected."),
		problem(ContinuousNeedsServer, of, "The continuous backup cannot read the server.", status),
		problem(ContinuousBlocked, of, unsaved+".", status).
			because("The cause affects all backups, so the condition BackupReady has the fix."),
		problem(ContinuousPodFailed, of, unsaved+": the Pod of the continuous backup does not run.",
			edit, do("To see why", "kubectl describe pods"+pods), log),
		problem(ContinuousRefused, of, "Deployment <deployment> cannot get the desired Pod.",
			edit, do("To see why", "kubectl events -n <events> --for=<xr>")),
		good(ContinuousDisabled, of, "spec.backup.continuous is not set, so no writes are saved between full backups."),
	}
}
