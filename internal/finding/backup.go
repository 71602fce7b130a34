package finding

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

const backUpNow = "kubectl chroma backup create <target> -n <namespace> --wait"

// Backup is the part of the table for the backups of a Chroma or a Vald.
//
// <cronjob> makes the backups.
func Backup() []Entry {
	now, again := do("To start a backup now", backUpNow), advise("Correct the cause.").then(do("Then back up again", backUpNow))
	log := do("To read the log", "kubectl logs -n <namespace> -l <backup-pods> --prefix --tail=20")
	completeLog := advise("Correct the cause, which the condition DataIntact shows.").
		then(do("Then restart the server", "kubectl chroma restart <name> -n <namespace>")).when(RestartCompletesLog)
	return []Entry{
		good(BackupSucceeded, on(BackupReady), "The last backup is from <time>. It has <content> (<size>).", now).inGeneral("The last backup has succeeded."),
		waiting(BackupPending, on(BackupReady),
			"The first backup of this object follows the schedule. The repository can have earlier ones.", now,
			do("To list earlier backups", "kubectl chroma backup list <target> -n <namespace>")),
		problem(BackupFailed, on(BackupReady), "The last backup failed:", again, log).
			because("A failure counts until a backup succeeds."),
		problem(BackupIncomplete, on(BackupReady), "The backup <snapshot> from <time> is incomplete: it lacks <lacking>. The last complete backup: <last>.",
			advise("Correct the cause, which the condition DataIntact shows.").
				then(do("Then restart the server, and back up again", "kubectl chroma restart <name> -n <namespace> --wait && "+backUpNow)).when(RestartCompletesLog),
			do("The volume has gone back in time. To see your choices", "kubectl chroma explain <name> -n <namespace>").when(BehindBackups),
			again.unless(BehindBackups), log).
			inGeneral("The backup is incomplete: it lacks some data.").
			because("The backup restores all that it has. It is never the latest backup, so you restore it by its ID."),
		problem(BackupRepositoryDamaged, on(BackupReady), "The backup from <time> succeeded, but the repository fails its check, so older backups may not restore:",
			advise("Find out what deletes files in the store, like a lifecycle rule. Bring the files back if you can.").
				then(do("Then check the repository with another backup", backUpNow)),
			advise("If the files cannot come back, the warning lasts until the damaged backups have expired or are deleted."),
			advise("To test one backup, run restic check --read-data ID.")).
			inGeneral("The backup succeeded, but the repository fails its check, so older backups may not restore."),
		lossEntry(),
		problem(BackupCannotStart, on(BackupReady), "A backup cannot start.",
			advise("Correct the cause.").
				then(do("Then replace the Job, because it keeps its settings", "kubectl delete job <job> -n <namespace> && "+backUpNow)),
			do("To see the events", "kubectl describe jobs,pods -n <namespace> -l <backup-pods>")).
			because("Kubernetes keeps trying for a day. A scheduled Job holds back the next ones meanwhile."),
		problem(BackupOverdue, on(BackupReady), "The backup scheduled for <scheduled> has not succeeded within an hour. The last successful backup: <last>.",
			do("If its Job hangs, stop it and back up again",
				"kubectl delete jobs -n <namespace> -l <backup-pods> && "+backUpNow),
			advise("A large backup can still be at work.").then(do("To see its Job", "kubectl get jobs,pods -n <namespace> -l <backup-pods>")),
			log).
			inGeneral("The backup on schedule has not succeeded within an hour."),
		problem(BackupSuspended, on(BackupReady), "CronJob <cronjob> is suspended, so there are no scheduled backups.",
			do("To resume them", "kubectl patch cronjob <cronjob> -n <namespace> -p", `{"spec":{"suspend":false}}`)),
		problem(BackupInvalid, on(BackupReady), "The function ignores the invalid spec.backup, and leaves an existing CronJob unchanged:",
			edit("<type>", "To correct spec.backup")),
		problem(BackupRefused, on(BackupReady), "The API server refused an object of the backups:",
			advise("The events have the cause.").then(edit("<type>", "To correct spec.backup")),
			do("To see why", "kubectl events -n <events> --for=<xr>")),
		problem(BackupNeedsSecret, on(BackupReady), "Backups are not possible: Secret <repository-secret> in spec.backup.repositorySecret does not exist.",
			do("Correct the name, or create the Secret from a file with restic's variables",
				"kubectl create secret generic <repository-secret> -n <namespace> --from-env-file=backup.env").forFile(".")),
		problem(BackupNeedsAccount, on(BackupReady), "Backups are not possible: ServiceAccount <backup-account> in spec.backup.serviceAccountName does not exist.",
			do("Correct the name, or create the ServiceAccount", "kubectl create serviceaccount <backup-account> -n <namespace>").forFile(".")),
		problem(BackupNeedsAgent, on(BackupReady), "Backups are not possible without the agent.",
			advise("Set agent.mode to Enabled in the installation's settings (the chart's value input, or install --input).").when(AgentOff),
			advise("Set agent.image in the installation's settings (the chart's value input, or install --input).").when(NoAgentImage),
			do("To start the server with the agent", "kubectl chroma restart <name> -n <namespace>").when(RestartCompletesLog)).
			because("The agent of function-chroma is the program that creates a backup. It also reads the volume of a single-node Chroma."),
		problem(BackupNeedsLocalVald, on(BackupReady),
			"The function refuses spec.backup: "+
				"with vald.delivery Objects in the installation's settings (the chart's value input, or install --input), it runs no Pods beside Vald.",
			edit("<type>", "To remove spec.backup"),
			advise("For backups, install function-chroma in the cluster of Vald, with the delivery Local.")),
		problem(BackupCannotReachVald, on(BackupReady), "A backup cannot read this Vald:",
			edit("<type>", "To change the overlay, or to remove spec.backup")).at("spec.backup").
			because("A backup calls the gateway and each agent with gRPC, without TLS. The agents need a StatefulSet and its headless Service."),
		problem(BackupNeedsLog, on(BackupReady), "The next backup may lack vectors: Chroma's write-ahead log is incomplete.", completeLog).
			because("A backup has its vectors in the log. One that lacks vectors is saved as an incomplete backup."),
		problem(BackupNeedsDisk, on(BackupReady), "Backups are not possible: the volume is on a network file system, like NFS.",
			advise("Copy the data into a new Chroma whose StorageClass has local or block volumes.")).
			because("SQLite cannot copy a database there without stopping the writes."),
		good(BackupDisabled, on(BackupReady), "spec.backup is not set, so there are no scheduled backups. Earlier backups stay in the repository."),
	}
}

// backupPods selects the Jobs and Pods of the backups of a composite.
func backupPods(kind, name string) string {
	label := chroma.LabelChroma
	if kind == valdv1.Kind {
		label = valdv1.LabelOperatorRelease
	}
	return label + "=" + name + ",app.kubernetes.io/component=" + chroma.ComponentBackup
}
