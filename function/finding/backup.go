package finding

// Backup is the part of the table for the backups of a single-node Chroma.
//
// <cronjob> makes the backups, and has the name of the Secret that users should create.
func Backup() []Entry {
	now := do("To start a backup now", "kubectl chroma backup create <name> -n <namespace> --wait")
	log := do("Correct the cause. To read the log", "kubectl logs -n <namespace> -l "+backupPods+" --prefix --tail=20")
	return []Entry{
		good(BackupSucceeded, on(BackupReady), "The last backup is from <time>. It has <records> records in <collections> collections (<size>).", now),
		waiting(BackupPending, on(BackupReady), "There is no backup yet. The first one follows the schedule.", now),
		problem(BackupFailed, on(BackupReady), "The last backup failed.", log),
		problem(BackupOverdue, on(BackupReady), "The backup scheduled for <scheduled> has not succeeded within an hour. The last successful backup: <last>.",
			do("To see why", "kubectl get jobs,pods -n <namespace> -l "+backupPods)),
		problem(BackupSuspended, on(BackupReady), "CronJob <cronjob> is suspended, so there are no scheduled backups.",
			do("To resume them", "kubectl patch cronjob <cronjob> -n <namespace> -p", `{"spec":{"suspend":false}}`)),
		problem(BackupRefused, on(BackupReady), "The API server refused the CronJob or its Service.",
			do("To see why", "kubectl events -n <events> --for=<xr>"),
			do("To correct spec.backup", "kubectl edit chroma <name> -n <namespace>")),
		problem(BackupNeedsAgent, on(BackupReady), "Backups are not possible: the server runs without the agent.",
			advise("Set agent.mode to <agent-mode> in the Input of the Composition. Then restart the server."),
			do("To restart the server", "kubectl chroma restart <name> -n <namespace>")).
			because("A backup reads the data from the agent."),
		problem(BackupNeedsLog, on(BackupReady), "Backups are not possible: Chroma's write-ahead log is incomplete, so a backup would lack vectors.",
			do("Correct the cause, which the condition DataIntact shows. Then restart the server", "kubectl chroma restart <name> -n <namespace>")),
		problem(BackupNeedsDisk, on(BackupReady), "Backups are not possible: the volume is on a network file system, like NFS.",
			advise("Copy the data into a new Chroma whose StorageClass has local or block volumes.")).
			because("SQLite cannot copy a database there without stopping the writes."),
		good(BackupDisabled, on(BackupReady), "spec.backup is not set, so there are no scheduled backups. Earlier backups stay in the repository."),
	}
}

// backupPods selects the Jobs and Pods of the backups of a Chroma.
const backupPods = "chroma.chromadotnet.org/chroma=<name>,app.kubernetes.io/component=backup"
