package finding

import (
	"fmt"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// lossEntry has the commands for each kind of backup. The facts of OfLoss choose among them. The server is in use, so
// the commands that keep its later writes come before --replace.
func lossEntry() Entry {
	const (
		files   = "kubectl chroma restore <larger>"
		steps   = "kubectl chroma restore <larger> --at <before-loss>"
		confirm = "kubectl chroma backup create <target> -n <namespace> --confirm-loss <larger>"
		replace = " --into <name> -n <namespace> --replace"
		andCopy = " --of <name> --name <restored> -n <namespace> --wait && " +
			"kubectl chroma copy <restored> <name> -n <namespace> --all-tenants --only-missing && " + confirm
		viaCopy = " and keep all later writes, copy them from a new Chroma. Afterwards, you can delete it and its PVC"
	)
	return problem(BackupShrank, on(BackupReady), "The last backup succeeded, but records seem to be lost.",
		do("To restore the missing records from a backup with the method API",
			"kubectl chroma restore <larger> --into <target> -n <namespace> --only-missing").when(BackupOfRecords),
		do("To restore the missing records from a backup of files"+viaCopy, files+andCopy).when(BackupOfFiles),
		do("To restore the missing records from a continuous backup"+viaCopy, steps+andCopy),
		do("To go back to that backup instead, and give up all later writes", files+replace).when(BackupOfFiles),
		do("To go back to that time instead, and give up all later writes", steps+replace),
		do("To end the warning, if you do not need the records", confirm)).
		because("A backup had less than half the records of the one before, or an agent of Vald lost its index. " +
			"The warning ends when you restore that backup or confirm the loss, or after a week. " +
			"After a deletion, it also ends with the first full backup that has nine tenths of the missing records again.")
}

// OfLoss describes a backup that has a loss. It assumes that the larger backup has the same method. If not, the restore
// either works too, or prints the right commands.
func OfLoss(last *chroma.BackupStatus) Finding {
	id := fmt.Sprintf("%.8s", last.Loss.Snapshot)
	facts := Facts{"larger": id, "restored": "restored-" + id}
	switch {
	case last.Loss.At != nil:
		facts["before-loss"] = last.Loss.At.UTC().Format(time.RFC3339)
	case last.Method == chroma.BackupThroughAPI:
		facts.Set(BackupOfRecords, true)
	default:
		facts.Set(BackupOfFiles, true)
	}
	return Finding{Reason: BackupShrank, Detail: last.Warnings(), Facts: facts}
}
