package finding

// Restore is the part of the table for the restores of a Chroma or a Vald.
func Restore() []Entry {
	const into, log = " --into <target> -n <namespace>", "kubectl logs <restore-pod> -n <namespace> -c restore"
	cancel := do("To give up the restore, and use the data as it is", "kubectl chroma restore --cancel"+into)
	return []Entry{
		waiting(RestoreWaiting, on(DataRestored), "The restore waits.",
			do("To stop a backup that hangs", "kubectl delete jobs -n <namespace> -l <backup-pods>").when(BackupRuns), cancel),
		waiting(RestoreRunning, on(DataRestored), "The restore runs.", do("To follow it", log+" -f"), cancel),
		problem(RestoreBlocked, on(DataRestored), "The restore cannot continue, and is retried:",
			do("To read the log", log),
			do("To see why", "kubectl events -n <events> --for=<xr>"),
			advise("It continues by itself when the cause is corrected."),
			do("To restore another backup", "kubectl chroma restore ID"+into), cancel).
			because("A new object never starts empty while the repository can have its data."),
		problem(RestoreIncomplete, on(DataRestored), "The restore has ended, and records can be missing.",
			advise("Correct the cause, and run kubectl chroma restore --into again."), cancel).
			because("After a part of a whole backup, the object is not Ready and has no backups, and latest means that backup."),
		good(RestoreRefused, on(DataRestored), "The last restore wrote nothing:"),
		good(RestoreCancelled, on(DataRestored), "The last restore was given up, so records can be missing."),
		good(Restored, on(DataRestored), "The restore has ended.").
			because("The field status.restore.message keeps the agent's message."),
		good(StartedEmpty, on(DataRestored), "There was no backup to restore, so the server started empty."),
		good(KeptData, on(DataRestored), "The server had data, so no backup was restored."),
		good(LossAccepted, on(DataRestored), "The volume had lost its data, and a user has accepted the loss."),
		waiting(BackupHeld, on(BackupReady), "No backup runs until the restore is verified.").
			because("A backup of half the data would become the latest one. The condition DataRestored shows the restore."),
	}
}
