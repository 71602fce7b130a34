package restore

import (
	"cmp"

	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A Volume is what a restore knows about the PVC of a single node, and about the Pod on it.
type Volume struct {
	// UID is that of the PVC with the data, also if it is lost. Empty: the function is about to create one.
	UID types.UID
	// Renewed says that this reconciliation has given up another PVC.
	Renewed bool
	// Usable says that the PVC exists, and is not being deleted.
	Usable bool
	// Emptied says that the agent in the Pod has not found the data.
	Emptied bool
	// Inherited says that the PVC has data which this Chroma has not put there.
	Inherited bool
	// StoredResult is status.restored, which a status can have without status.restore.
	StoredResult string

	// PodID is the Pod's annotation restore-id, and Result the message with which its container restore has succeeded.
	PodID, Result string
	// Failure is the message with which that container has failed.
	Failure string
	Ready   bool
}

// A Fill is the work for the container restore in the server's Pod.
type Fill struct {
	// ID is that under which the volume remembers the restore, and PodID the value of the Pod's annotation.
	ID, PodID string
	// OnCreate lets the server start empty if the repository has no backup.
	OnCreate bool
	Source   chroma.BackupSource
	// Origin is the fingerprint of a source from which the backup must descend. Empty: any backup may fill the volume.
	Origin string
	// Status is for the annotation restore-status. Empty: the spec would start the same restore again.
	Status string
	// Result is the agent's first message of success. With it, the Pod no longer needs the repository.
	Result string
}

const keptVolume = "If the volume lacks records, restore the backup as a new Chroma with kubectl chroma restore " +
	"--name, and add them with kubectl chroma copy --only-missing."

// Fill returns what the next Pod must restore before its server starts, or nil.
func (r Restore) Fill(v Volume) *Fill {
	if r.status.Phase != chroma.RestoreFilling || r.keepsVolume(v) || r.AwaitsPVCDeletion(v.UID) {
		return nil
	}
	request := r.request()
	fill := &Fill{ID: r.fillID(), PodID: r.idOfFilling(), Result: r.status.Message, Source: chroma.BackupSource{
		Of: request.Of, Snapshot: request.Snapshot, At: request.At,
		RepositorySecret:   chroma.SecretReference{Name: request.RepositorySecret},
		ServiceAccountName: request.ServiceAccountName, PodMetadata: request.PodMetadata,
	}}
	if r.status.ID == chroma.RestoreFromSource && r.Source != nil {
		fill.Source.Before, fill.Source.At = r.Source.Before, r.Source.At
		fill.PodID = "" // The Pod for a source has no ID. With one, a running Pod would no longer match its restore.
	}
	if r.defersSource() {
		fill.Origin = backup.OriginOf(*r.Source).String()
	}
	fill.OnCreate = r.status.ID == chroma.RestoreOnCreate && fill.Origin == "" // With an origin, a missing backup leads to the source.
	if r.status.Request != "" || r.status.ID == chroma.RestoreEmptied {
		fill.Status = r.statusCopy()
	}
	return fill
}

// idOfFilling differs for each loss, because the volume can still have the agent's choice for an earlier one.
func (r Restore) idOfFilling() string {
	if r.status.ID == chroma.RestoreEmptied {
		return r.status.ID + "-" + shortHash(r.status.Time)
	}
	return r.status.ID
}

// keepsVolume says whether the restore leaves the volume as it is, and ends when a server is ready on it.
func (r Restore) keepsVolume(v Volume) bool {
	return v.Inherited && r.mark == nil && !r.IsEmptied(v.UID) || r.awaitsUser()
}

// fill follows the container restore. Restored files count as verified when a server is ready on them.
func (r Restore) fill(v Volume) Restore {
	switch {
	case r.status.Phase != chroma.RestoreFilling:
		return r
	case r.AwaitsPVCDeletion(v.UID):
		return r.awaitPVCDeletion(v)
	case r.keepsVolume(v) && v.Ready:
		return r.release(chroma.RestoreKeptData, keptVolume)
	}
	r.status.Data = chroma.DataNew
	if v.Renewed || v.UID == "" || v.Emptied {
		r.status.Message = "" // It was about data that is gone.
		return r
	}
	if r.keepsVolume(v) || v.PodID != r.Fill(v).PodID {
		return r
	}
	result := report.ReadRestore(v.Result)
	if result.Found == report.FoundRecords {
		r.status.Snapshot = result.Snapshot
		return r.enter(chroma.RestoreWriting, "")
	}
	r = r.keepAlarm(result.Alarm)
	if r.status.Message = cmp.Or(r.status.Message, result.Message); !v.Ready {
		return r
	}
	return r.endFill(result)
}

func (r Restore) endFill(result report.Restore) Restore {
	switch message := r.status.Message; {
	case result.Found == report.FoundNoBackup:
		return r.release(chroma.RestoreStartedEmpty, message)
	case result.Found != report.FoundData && message != "":
		return r.release(chroma.RestoreSucceeded, message)
	case r.status.Request != "" && r.request().LostPVC == "": // The restore before this one has left the data.
		return r.enter(chroma.RestoreRefused, message)
	}
	return r.release(chroma.RestoreKeptData, keptVolume)
}

// HasRestoredFiles says whether a result of the container restore is about a backup of files.
func HasRestoredFiles(message string) bool { return report.ReadRestore(message).Found == "" }
