package finding

import (
	"fmt"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// lossEntry has the commands for each kind of backup. The facts of OfLoss choose among them.
func lossEntry() Entry {
	const beside = " --of <name> --name <restored> -n <namespace> --wait"
	return problem(BackupShrank, on(BackupReady), "The last backup succeeded, but records seem to be lost.",
		do("To restore the missing records from a backup with the method API",
			"kubectl chroma restore <larger-records> --into <target> -n <namespace> --only-missing"),
		do("To copy the missing records from a backup of files, first restore it as a new Chroma",
			"kubectl chroma restore <larger-files>"+beside),
		do("To copy the missing records from a continuous backup, first restore a time before the loss as a new Chroma",
			"kubectl chroma restore <larger-steps> --at <before-loss>"+beside),
		do("Then copy the records. Afterwards, you can delete the new Chroma and its PVC",
			"kubectl chroma copy <restored> <name> -n <namespace> --all-tenants --only-missing"),
		do("To end the warning, if you have copied the records or do not need them",
			"kubectl chroma backup create <target> -n <namespace> --confirm-loss <larger>")).
		because("A backup had less than half the records of the one before, or an agent of Vald lost its index. " +
			"The warning ends when you restore the records or confirm the loss, or after a week. New records do not end it.")
}

// OfLoss describes a backup that has a loss. It assumes that the larger backup has the same method. If not, the restore
// either works too, or prints the right commands.
func OfLoss(last *chroma.BackupStatus) Finding {
	id := fmt.Sprintf("%.8s", last.Loss.Snapshot)
	facts := Facts{"larger": id}
	switch {
	case last.Loss.At != nil:
		facts["larger-steps"], facts["restored"] = id, "restored-"+id
		facts["before-loss"] = last.Loss.At.UTC().Format(time.RFC3339)
	case last.Method == chroma.BackupThroughAPI:
		facts["larger-records"] = id
	default:
		facts["larger-files"], facts["restored"] = id, "restored-"+id
	}
	return Finding{Reason: BackupShrank, Detail: last.Warnings(), Facts: facts}
}
